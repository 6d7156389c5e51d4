# The programs as images: target "node" is raft (node, gateway, dev, and the command line), target "lighthouse" the seed node.
#
#   docker build --target node -t raft .
#   docker build --target lighthouse -t raft-lighthouse .

# ./dev images pins the base images by digest, and sets the version and the commit.
ARG SDK=mcr.microsoft.com/dotnet/sdk:11.0
ARG ASPNET=mcr.microsoft.com/dotnet/aspnet:11.0
ARG RUNTIME=mcr.microsoft.com/dotnet/runtime:11.0
ARG VERSION=0.1.0-alpha.0
ARG REVISION

FROM $SDK AS build
WORKDIR /source
ENV DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

# What is restored depends on these files alone, so that other changes leave this layer as it is.
COPY Directory.Build.props Directory.Packages.props global.json ./
COPY src/Directory.Build.props src/Directory.Build.targets src/
COPY src/Raft.Actors/Raft.Actors.csproj src/Raft.Actors/packages.lock.json src/Raft.Actors/
COPY src/Raft.Analyzers/Raft.Analyzers.csproj src/Raft.Analyzers/packages.lock.json src/Raft.Analyzers/
COPY src/Raft.Actors.AspNetCore/Raft.Actors.AspNetCore.csproj src/Raft.Actors.AspNetCore/packages.lock.json src/Raft.Actors.AspNetCore/
COPY src/Raft.Actors.Lease/Raft.Actors.Lease.csproj src/Raft.Actors.Lease/packages.lock.json src/Raft.Actors.Lease/
COPY src/Raft.Actors.Remote/Raft.Actors.Remote.csproj src/Raft.Actors.Remote/packages.lock.json src/Raft.Actors.Remote/
COPY src/Raft.Actors.RocksDb/Raft.Actors.RocksDb.csproj src/Raft.Actors.RocksDb/packages.lock.json src/Raft.Actors.RocksDb/
COPY src/Raft.Actors.Sql/Raft.Actors.Sql.csproj src/Raft.Actors.Sql/packages.lock.json src/Raft.Actors.Sql/
COPY src/Raft.Actors.Sql/buildTransitive src/Raft.Actors.Sql/buildTransitive
COPY src/Raft.Actors.Sqlite/Raft.Actors.Sqlite.csproj src/Raft.Actors.Sqlite/packages.lock.json src/Raft.Actors.Sqlite/
COPY src/Raft.Actors.Postgres/Raft.Actors.Postgres.csproj src/Raft.Actors.Postgres/packages.lock.json src/Raft.Actors.Postgres/
COPY src/Raft.Actors.AzureBlobs/Raft.Actors.AzureBlobs.csproj src/Raft.Actors.AzureBlobs/packages.lock.json src/Raft.Actors.AzureBlobs/
COPY src/Raft.Actors.S3/Raft.Actors.S3.csproj src/Raft.Actors.S3/packages.lock.json src/Raft.Actors.S3/
COPY src/Raft.ReplicatedActors/Raft.ReplicatedActors.csproj src/Raft.ReplicatedActors/packages.lock.json src/Raft.ReplicatedActors/
COPY src/Raft.Simulation/Raft.Simulation.csproj src/Raft.Simulation/packages.lock.json src/Raft.Simulation/
COPY src/Raft.Coordination/Raft.Coordination.csproj src/Raft.Coordination/packages.lock.json src/Raft.Coordination/
COPY src/Raft.Client/Raft.Client.csproj src/Raft.Client/packages.lock.json src/Raft.Client/
COPY src/Raft.Programs/Raft.Programs.csproj src/Raft.Programs/packages.lock.json src/Raft.Programs/
COPY src/Raft.Lighthouse/Raft.Lighthouse.csproj src/Raft.Lighthouse/packages.lock.json src/Raft.Lighthouse/
COPY src/Raft.Host/Raft.Host.csproj src/Raft.Host/packages.lock.json src/Raft.Host/
# --build-arg WITH_PBM=true adds Petabridge.Cmd.
ARG WITH_PBM
# The first restores check the hashes of the packages; the others add the compiler for this processor.
RUN dotnet restore src/Raft.Host --locked-mode && dotnet restore src/Raft.Lighthouse --locked-mode \
 && dotnet restore src/Raft.Host --use-current-runtime -p:WithPbm="$WITH_PBM" \
 && dotnet restore src/Raft.Lighthouse --use-current-runtime -p:WithPbm="$WITH_PBM"

ARG VERSION
COPY .config .config
RUN sbom() { dotnet tool exec --yes cyclonedx -- "src/$1/$1.csproj" --disable-package-restore --exclude-dev --no-serial-number \
      --set-version "$VERSION" -o "$2" -fn sbom.cdx.json; } \
 && sbom Raft.Host /out/node \
 && sbom Raft.Lighthouse /out/lighthouse

# Neither symbols nor documentation, and native libraries for this processor only.
COPY .editorconfig BannedSymbols.txt ./
COPY docs/learn.md docs/
COPY hocon hocon
COPY src src
ARG REVISION
RUN publish() { dotnet publish "src/$1" -c Release -o "$2" --no-restore --use-current-runtime --no-self-contained \
      -p:MinVerVersionOverride="$VERSION" -p:SourceRevisionId="$REVISION" -p:WithPbm="$WITH_PBM" \
      -p:DebugType=none -p:PublishDocumentationFiles=false -p:PublishReferencesDocumentationFiles=false; } \
 && publish Raft.Host /out/node \
 && publish Raft.Lighthouse /out/lighthouse \
 && mkdir -p /out/data /out/issued/node /out/issued/gateway /out/issued/lighthouse


FROM $ASPNET AS node
ARG ASPNET VERSION REVISION
LABEL org.opencontainers.image.title="raft" \
      org.opencontainers.image.description="Raft consensus on Akka.NET: a replicated key-value store" \
      org.opencontainers.image.licenses="MIT" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION" \
      org.opencontainers.image.base.name="$ASPNET"
COPY --from=build /out/node /app
# A named volume takes its first content and its owner from here.
COPY --from=build --chown=$APP_UID:$APP_UID /out/data /data
COPY --from=build --chown=$APP_UID:$APP_UID /out/data /certs
COPY --from=build --chown=$APP_UID:$APP_UID /out/issued /issued
COPY docker/health /usr/local/bin/
RUN ln -s /app/raft /usr/local/bin/raft
ENV RAFT_DATA=/data RAFT_HTTP=0.0.0.0:8080 RAFT_HTTP_MONITORING=127.0.0.1:8079
WORKDIR /data
VOLUME /data
EXPOSE 8080 4053
USER $APP_UID
STOPSIGNAL SIGTERM
# Alive, not ready: engines replace what is unhealthy, and waiting for a majority is no reason to be replaced.
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s CMD ["health", "/health/live"]
ENTRYPOINT ["raft"]
CMD ["node"]


FROM $RUNTIME AS lighthouse
ARG RUNTIME VERSION REVISION
LABEL org.opencontainers.image.title="raft-lighthouse" \
      org.opencontainers.image.description="Seed node: the processes of a cluster find each other through it" \
      org.opencontainers.image.licenses="MIT" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION" \
      org.opencontainers.image.base.name="$RUNTIME"
COPY --from=build /out/lighthouse /app
COPY --from=build --chown=$APP_UID:$APP_UID /out/data /certs
EXPOSE 4053
USER $APP_UID
STOPSIGNAL SIGTERM
# Whether it listens on its port (0FD5 is 4053): a connection would only make it log a stranger.
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s CMD \
  ["/bin/bash", "-c", "grep -qE ':0FD5 [0:]+ 0A ' /proc/net/tcp /proc/net/tcp6"]
ENTRYPOINT ["/app/raft-lighthouse"]
