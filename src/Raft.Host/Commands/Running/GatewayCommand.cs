using System.CommandLine;
using Raft.Actors.AspNetCore.Access;
using Raft.Host.Hosting;
using Raft.Host.Inspection;
using Raft.Host.Telemetry;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;

namespace Raft.Host.Commands.Running;

/// <summary><c>raft gateway</c>: serves API and dashboard in front of a cluster, configured by environment variables.</summary>
internal static class GatewayCommand
{
    /// <param name="environment">Returns the value of a variable; null if it is not set.</param>
    public static Command Create(Func<string, string?> environment)
    {
        var command = new Command(
            "gateway",
            """
            Run a gateway: API and dashboard in front of a cluster, not a member, without data. Environment variables:
              RAFT_SEED_NODES             host:port,... of lighthouses or nodes; required
              RAFT_HTTP                   host:port for HTTP, with HTTPS unless it is loopback; default: 0.0.0.0:8080
              RAFT_REQUIRE_TOKENS         0 opens the API to everybody who reaches it; default: 1
              RAFT_ROOT_TOKEN_FILE        the administrator's token, created if it is missing; default: root-token in
                                          RAFT_CERTS, or without that variable in RAFT_DATA (data)
              RAFT_HTTP_MONITORING        host:port of a second listener, for metrics and health without a token
              RAFT_HTTP_HOSTS             host names to accept besides localhost and IP addresses: a,*.b.example
              RAFT_HTTP_PUBLISHED         port or host:port at which browsers reach RAFT_HTTP, for the links that are printed
              RAFT_STATUS_VIEW            1 shows roles, terms and members to anybody, over plain HTTP on the port with HTTPS
              RAFT_REMOTE                 host:port that the nodes connect to; default: the address of the interface that
                                          reaches the seed nodes, with port 4053
              RAFT_REMOTE_BIND            host:port to listen on for the nodes; default: that of RAFT_REMOTE
              RAFT_CERTS                  folder with the files of raft cert; required unless all listeners are on loopback
              RAFT_INSECURE               1 allows listeners without TLS or tokens on a network that you trust
              RAFT_CLUSTER                name of the ActorSystem, the same in all processes; default: raft
              RAFT_CLUSTER_ID             id of the cluster; default: learned from the leader and the members
              RAFT_API_TITLE, RAFT_API_PREFIX, RAFT_API_BASE_PATH, ...
                                          title, path and description of the API
              RAFT_CLIENT_REQUEST_TIMEOUT, ...
                                          settings of raft.client; see docs/configure.md
              RAFT_LOG_LEVEL              debug, info, warning or error; default: info
              RAFT_LOG_FORMAT             text or json; default: text
              OTEL_EXPORTER_OTLP_ENDPOINT and other OpenTelemetry variables
                                          where to send traces, metrics and logs; default: nowhere
            SIGTERM, SIGHUP, SIGQUIT and Ctrl-C stop it.
            """);
        command.SetServerAction((_, cancellationToken) => RunAsync(environment, cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(Func<string, string?> environment, CancellationToken cancellationToken)
    {
        KnownVariables.RefuseOthers();
        var options = GatewayOptions.Read(environment);
        options = options with { Api = options.Api with { Logins = new Logins(TimeProvider.System) } };
        using var telemetry = OtlpExport.Start(environment, options.Api.IsKeyValuePath);
        GatewayHost? last = null;
        if (options.Remote.Choice is { } choice) ProgramLog.Print(choice);
        await RestartLoop.RunAsync(
            async former =>
            {
                var gateway = await GatewayHost.StartAsync(last?.Options ?? options, former, RaftTools.Start);
                ProgramLog.Print($"The gateway listens on {gateway.Url}");
                if (last is null) Greeting.Print(options.Api, options.Http, gateway.Url);
                return last = gateway;
            },
            cancellationToken);
        return 0;
    }
}
