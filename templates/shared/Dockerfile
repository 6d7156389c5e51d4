# Run "dotnet publish Service -o publish" first: your machine knows your package sources, and a container does not.
FROM mcr.microsoft.com/dotnet/aspnet:10.0
COPY publish /app
RUN mkdir /data && chown $APP_UID /data
USER $APP_UID
ENTRYPOINT ["dotnet", "/app/Service.dll", "--Data", "/data", "--urls", "http://*:8080"]
