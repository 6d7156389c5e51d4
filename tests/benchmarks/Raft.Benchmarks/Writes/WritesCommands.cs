using System.CommandLine;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Writes;

/// <summary>The commands that compare writes of 256 bytes to three nodes in one process.</summary>
internal static class WritesCommands
{
    private const string Writes = "Writes of 256 bytes to three nodes in one process";

    /// <summary>Creates the root command: Raft.Akka beside DotNext.</summary>
    public static Command Root() => Complete(
        new RootCommand($"{Writes}, on DotNext.Net.Cluster and on Raft.Akka, in turn."),
        ComparisonOptions.Clients(1, 16, 128, 512),
        coldRounds: 5,
        peer: EmbeddedWorker.Of("DotNext", EmbeddedKind.DotNext, Build.Own),
        ("Raft.Akka", EmbeddedKind.Plain));

    /// <summary>Creates <c>postgres</c>: journals in SQLite beside journals in PostgreSQL.</summary>
    public static Command Postgres() => Complete(
        new Command(
            "postgres",
            $"{Writes}, with journals in SQLite files and in a PostgreSQL server that the command starts, in turn. PostgreSQL "
            + "must be installed."),
        ComparisonOptions.Clients(1, 128),
        coldRounds: 1,
        peer: null,
        ("SQLite", EmbeddedKind.Plain),
        ("PostgreSQL", EmbeddedKind.Postgres));

    /// <summary>Creates <c>security</c>: what TLS between the nodes and a signed log cost.</summary>
    public static Command Security() => Complete(
        new Command("security", $"{Writes}: plain, with TLS, and with a signed log, in turn."),
        ComparisonOptions.Clients(1, 128),
        coldRounds: 1,
        peer: null,
        ("plain", EmbeddedKind.Plain),
        ("TLS", EmbeddedKind.Tls),
        ("TLS, signed", EmbeddedKind.SignedLog));

    private static Command Complete(
        Command command, Option<int[]> clients, int coldRounds, Start<WorkerCluster>? peer, params (string, EmbeddedKind)[] own)
    {
        var builds = Build.Option();
        command.Options.Add(clients);
        command.Options.Add(builds);
        return ComparisonOptions.AddTo(
            command,
            (options, parsed, cancellationToken) =>
            {
                List<Start<WorkerCluster>> starts = peer is null ? [] : [peer];
                foreach (var build in parsed.GetValue(builds)!)
                {
                    foreach (var (name, kind) in own) starts.Add(EmbeddedWorker.Of(name, kind, build));
                }

                return new ClusterComparison<WorkerCluster>(options, Load.Of(Load.Writes, parsed.GetValue(clients)!))
                    .RunAsync(starts, cancellationToken);
            },
            coldRounds);
    }
}
