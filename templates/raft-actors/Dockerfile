# Run "dotnet publish Service --os linux -o publish" first: your machine knows your package sources, and a container does not.
FROM mcr.microsoft.com/dotnet/aspnet:11.0
WORKDIR /app
COPY publish .
RUN mkdir -p /data /certs && chown -R $APP_UID /data /certs
USER $APP_UID
ENV Raft__Data=/data
VOLUME /data
ENTRYPOINT ["dotnet", "Service.dll"]
