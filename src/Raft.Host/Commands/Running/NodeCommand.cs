using System.CommandLine;
using System.Net.Sockets;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Inspection;
using Raft.Host.Telemetry;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;

namespace Raft.Host.Commands.Running;

/// <summary><c>raft node</c>: runs one node, configured by environment variables.</summary>
internal static class NodeCommand
{
    public const string Name = "node";

    /// <summary>The time for a stop, besides that for the leader's work. By default both fit into the 10 s of Docker.</summary>
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(6.5);

    /// <param name="environment">Returns the value of a variable; null if it is not set.</param>
    public static Command Create(Func<string, string?> environment)
    {
        var command = new Command(
            Name,
            """
            Run one node, configured by environment variables:
            either
              RAFT_MEMBERS                all members: n1=host:port,n2=host:port,...
            or
              RAFT_BOOTSTRAP_EXPECT       number of new nodes that bootstrap the cluster, 1 to 9, and
              RAFT_SEED_NODES             host:port,... of the lighthouses through which the nodes find each other
            and
              RAFT_NODE_ID                name of this node; default: the name stored in RAFT_DATA, else the host name
              RAFT_DATA                   data folder; required
              RAFT_JOURNAL                sqlite, for a file in the data folder, or postgres; default: sqlite
              RAFT_JOURNAL_CONNECTION     the PostgreSQL database: Host=...;Database=...;Username=...;Password=...
              RAFT_BACKUP_TO              where automatic backups go: a folder, s3://BUCKET/PREFIX or azblob://CONTAINER/PREFIX
              RAFT_BACKUP_KEY, RAFT_BACKUP_OLD_KEY, RAFT_BACKUP_EVERY, RAFT_BACKUP_KEEP, RAFT_BACKUP_RESTORE_IF_EMPTY
                                          their encryption, schedule (1d) and retention (7d), and a restore at the start
              RAFT_HTTP                   host:port for HTTP, with HTTPS unless it is loopback; default: 0.0.0.0:8080
              RAFT_REQUIRE_TOKENS         0 opens the API to everybody who reaches it; default: 1
              RAFT_ROOT_TOKEN_FILE        the administrator's token, created if it is missing; default: root-token in
                                          RAFT_CERTS if it is there, else in RAFT_DATA
              RAFT_HTTP_MONITORING        host:port of a second listener, for metrics and health without a token
              RAFT_HTTP_HOSTS             host names to accept besides localhost and IP addresses: a,*.b.example
              RAFT_HTTP_PUBLISHED         port or host:port at which browsers reach RAFT_HTTP, for the links that are printed
              RAFT_STATUS_VIEW            1 shows roles, terms and members to anybody, over plain HTTP on the port with HTTPS
              RAFT_REMOTE                 host:port that peers connect to; default: this node's address in RAFT_MEMBERS, else the
                                          address of the interface that reaches the seed nodes, with port 4053
              RAFT_REMOTE_BIND            host:port to listen on for peers; default: that of RAFT_REMOTE
              RAFT_CERTS                  folder with the files of raft cert; required unless all listeners are on loopback
              RAFT_INSECURE               1 allows listeners without TLS or tokens on a network that you trust
              RAFT_SIGN_LOG               1 signs the log of a new cluster, so that tampering is detected; the same on all nodes
              RAFT_CLUSTER                name of the ActorSystem, the same in all processes; default: raft
              RAFT_ELECTION_TIMEOUT_MIN, RAFT_ELECTION_TIMEOUT_MAX, RAFT_HEARTBEAT_INTERVAL
                                          timing, such as 150ms or 1s; defaults: 500ms, 1s, 100ms
              RAFT_LEADERSHIP_PREFERENCE  whether this node should lead: neutral, prefer or avoid; default: neutral
              RAFT_ON_LEADER, RAFT_ON_FOLLOWER
                                          scripts to run when the node enters that role; killed after RAFT_HOOK_TIMEOUT (30s)
              RAFT_API_TITLE, RAFT_API_PREFIX, RAFT_API_BASE_PATH, ...
                                          title, path and description of the API
              RAFT_LOG_LEVEL              debug, info, warning or error; default: info
              RAFT_LOG_FORMAT             text or json; default: text
              OTEL_EXPORTER_OTLP_ENDPOINT and other OpenTelemetry variables
                                          where to send traces, metrics and logs; default: nowhere
              RAFT_...                    any other setting: RAFT_LEASE_READS sets raft.lease-reads. See docs/configure.md
            SIGTERM, SIGHUP, SIGQUIT and Ctrl-C stop it.
            """);
        AddAction(command, environment);
        return command;
    }

    private static void AddAction(Command command, Func<string, string?> environment)
    {
        var mayBeLate = new Option<bool>("--network-may-be-late")
        {
            Description = "Exit with 5, not 2, if an address is missing, in use or does not resolve, so that a service manager "
                + "can tell that from an invalid configuration.",
        };
        command.Add(mayBeLate);
        command.SetServerAction(async (parsed, cancellationToken) =>
        {
            try
            {
                return await RunAsync(environment, cancellationToken);
            }
            catch (StartupException e) when (
                parsed.GetValue(mayBeLate) && AddressException.CauseOf(e) is { SocketErrorCode: not SocketError.AccessDenied })
            {
                await parsed.InvocationConfiguration.Error.WriteLineAsync($"raft: {e.Message}", CancellationToken.None);
                return ExitCode.NotNow;
            }
        });
    }

    private static async Task<int> RunAsync(Func<string, string?> environment, CancellationToken cancellationToken)
    {
        NodePreloading.Begin(usesTls: !string.IsNullOrEmpty(environment("RAFT_CERTS")));
        KnownVariables.RefuseOthers();
        var options = NodeEnvironment.Read(environment);
        using var telemetry = OtlpExport.Start(environment, options.Api.IsKeyValuePath);
        if (options.Remote.Choice is { } choice) ProgramLog.Print(choice);
        var workTime = TimeSpan.Zero;
        var running = RestartLoop.RunAsync(
            async former =>
            {
                var node = await RunningNode.StartAsync(options, former, RaftTools.Start);
                (options, workTime) = (node.Options, node.LeaderWorkTimeout);
                return node;
            },
            cancellationToken);
        await running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (await Task.WhenAny(running, Task.Delay(workTime + StopTime, CancellationToken.None)) != running)
            throw new ProcessEndException($"The node has not stopped within {(workTime + StopTime).TotalSeconds} s.");
        await running;
        return 0;
    }
}
