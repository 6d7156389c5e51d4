# Run "dotnet publish Service --os linux -o publish" first: your machine knows your package sources, and a container does not.
FROM mcr.microsoft.com/dotnet/aspnet:10.0
COPY publish /app
RUN mkdir -p /data /certs/n1 /certs/n2 /certs/n3 && chown -R $APP_UID /data /certs
USER $APP_UID
ENTRYPOINT ["dotnet", "/app/Service.dll", "--Data", "/data", "--urls", "http://*:8080"]
