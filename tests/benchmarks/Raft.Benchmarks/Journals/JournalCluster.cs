using System.CommandLine;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Journals;

/// <summary>Three processes with persistent actors, and the commands that measure them.</summary>
internal sealed class JournalCluster(string name, IEnumerable<WorkerProcess> nodes) : WorkerCluster(name, nodes)
{
    private const string OnRaft = "Raft.Akka";
    private const int MiB = 1024 * 1024;

    public static Command Throughput()
    {
        var actors = NumbersOption.Create("--actors", "Numbers of persistent actors", 1000, 1, 128);
        var command = new Command("persistence", "Persistent actors on Akka.Persistence.Sql with PostgreSQL, and on Raft.")
        {
            actors,
        };
        return ComparisonOptions.AddTo(
            command,
            (options, parsed, token) =>
                new ClusterComparison<JournalCluster>(options, Load.Of("events", parsed.GetValue(actors)!))
                    .RunAsync([Of(JournalNode.OnPostgres), Of(OnRaft)], token),
            coldRounds: 0,
            warmupSeconds: 60,
            parent: Path.GetTempPath());
    }

    public static Command Replay()
    {
        var events = NumbersOption.Create("--events", "Numbers of events", 10_000_000, 100_000, 1_000_000);
        var data = DataFolder.Option();
        var command = new Command("replay", "Memory and recovery of one persistent actor with many events.") { events, data };
        command.SetAction((parsed, token) => DataFolder.RunAsync(
            parsed.GetValue(data)!, () => ReplayAsync(parsed.GetValue(data)!, parsed.GetValue(events)!, token), token));
        return command;
    }

    private static async Task ReplayAsync(string data, int[] counts, CancellationToken token)
    {
        await using var cluster = await Of(OnRaft)(Path.GetFullPath(Path.Combine(data, "nodes")), token);
        Console.WriteLine(Machine.Description);
        foreach (var count in counts.Order())
        {
            await cluster.Workers[0].AskAsync(JournalNode.Fill, [count], token);
            var heap = (await cluster.Workers[1].AskAsync(JournalNode.Fill, [0], token))[0] / MiB;
            var resident = cluster.Workers[1].Memory / MiB;
            var replay = await cluster.Workers[0].AskAsync(JournalNode.Replay, [], token);
            var snapshot = (await cluster.Workers[1].AskAsync(JournalNode.Snapshot, [], token))[0];
            Console.WriteLine(
                $"{replay[0]} events: replayed in {replay[1]} ms; live heap {heap} MiB, resident {resident} MiB; "
                + $"a snapshot takes {snapshot} ms");
        }
    }

    /// <summary>The nodes on PostgreSQL begin one after the other, because each would create the tables.</summary>
    private static Start<JournalCluster> Of(string system) => async (data, token) =>
    {
        var server = system == OnRaft ? null : await StartServerAsync("max_connections=320");
        var store = server is null ? data : await server.CreateDatabaseAsync();
        var (port, program) = (RaftProcess.FreePorts(ServiceHost.Count), Build.Own.Benchmark(data));
        var nodes = Enumerable.Range(0, ServiceHost.Count)
            .Select(i => WorkerProcess.AsService(program, JournalNode.Name, system, $"{i}", $"{port}", store));
        var cluster = new JournalCluster(system, nodes) { Server = server };
        foreach (var node in cluster.Workers) await cluster.OrKillAsync(node.AskAsync(JournalNode.Replay, [], token));
        return cluster;
    };
}
