using System.CommandLine;
using Raft.Benchmarks.Etcd;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.State;

/// <summary><c>state-rates</c>: random reads and writes of a large state, beside a peer or another build.</summary>
internal static class RatesCommand
{
    public static Command Create()
    {
        var size = NumberOption.Create("--megabytes", "The size of the state.", 500, 10, 1_000_000);
        var memory = NumberOption.Create("--memory", "The limit of each system in MiB.", 512, 128, 1_000_000);
        var kind = ChoiceOption.Create("--kind", "What is stored.", StoredItems.Kinds);
        var builds = Build.Option();
        var command = new Command(
            "state-rates",
            "Random reads and writes of a sole node with a large state: events beside Akka.Persistence.Sql and actors beside "
            + "Orleans, both on PostgreSQL, and keys beside etcd. Several builds are compared with each other instead. "
            + "Needs root.")
        {
            size, memory, kind, builds,
        };
        return ComparisonOptions.AddTo(
            command,
            (options, parsed, token) =>
            {
                var (of, megabytes, limit) = (parsed.GetValue(kind)!, parsed.GetValue(size), parsed.GetValue(memory));
                var starts = parsed.GetValue(builds)!.Select(build => Own(of, build, megabytes, limit)).ToList();
                if (starts.Count == 1) starts.Insert(0, Peer(of, megabytes, limit));
                Load[] loads = [new(Load.Reads, StateNode.Clients), new(Load.Writes, StateNode.Clients)];
                return new ClusterComparison<IBenchmarkedCluster>(options, loads).RunAsync(starts, token);
            },
            coldRounds: 0,
            parent: Path.GetTempPath());
    }

    private static Start<IBenchmarkedCluster> Own(string kind, Build build, int megabytes, int memory) => kind == "keys"
        ? FilledKeys.Of(
            launcher => RaftNodeCluster.Of(new("Raft.Akka", build, StateNode.Clients) { Nodes = 1, Launcher = launcher }),
            megabytes,
            memory)
        : FilledService.Of(kind, build, megabytes, memory);

    private static Start<IBenchmarkedCluster> Peer(string kind, int megabytes, int memory) => kind == "keys"
        ? FilledKeys.Of<EtcdCluster>(
            launcher => (data, token) => EtcdCluster.StartAsync(data, StateNode.Clients, Route.Leader, token, size: 1, launcher),
            megabytes,
            memory)
        : FilledService.Of(kind == "actors" ? NoteGrains.Name : StoredItems.SqlEvents, Build.Own, megabytes, memory);
}
