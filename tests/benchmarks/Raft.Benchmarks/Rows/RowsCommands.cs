using System.CommandLine;
using Raft.Benchmarks.Method;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Rows;

/// <summary>The benchmarks of indexes, projections, stored collections, and writes with automatic backups.</summary>
internal static class RowsCommands
{
    private const int MaxSize = 10_000_000;

    /// <summary>Creates <c>index-top</c>.</summary>
    public static Command Top()
    {
        var actors = NumbersOption.Create("--actors", "Numbers of actors", MaxSize, 1_000_000, 10_000);
        return Compare(
            new Command("index-top", "The top 20 by an index, with their states, beside jsonb in PostgreSQL.") { actors },
            warmupSeconds: 15,
            _ => [new(Load.Reads, 1)],
            parsed => parsed.GetValue(actors)!.SelectMany(size => (Start<RowsCluster>[])
            [
                RowsCluster.Of($"Raft.Akka, {size:#,0}", RowsKind.Top, size),
                RowsCluster.Of($"PostgreSQL, {size:#,0}", RowsKind.PostgresTop, size),
            ]));
    }

    /// <summary>Creates <c>index-writes</c>.</summary>
    public static Command Writes()
    {
        var actors = NumberOption.Create("--actors", "The number of actors.", 10_000, 1, MaxSize);
        var nodes = NumberOption.Create("--nodes", "The number of nodes of each system.", 3, 1, 5);
        var clients = ComparisonOptions.Clients(1, 128);
        (string Name, RowsKind Kind)[] systems =
        [
            ("no index", RowsKind.PlainWrites), ("two indexes", RowsKind.IndexedWrites), ("projection", RowsKind.ProjectedWrites),
        ];
        return Compare(
            new Command("index-writes", "Commands with no index, with two, and with a projection.") { actors, nodes, clients },
            warmupSeconds: 35,
            parsed => Load.Of(Load.Writes, parsed.GetValue(clients)!),
            parsed => systems.Select(one => RowsCluster.Of(one.Name, one.Kind, parsed.GetValue(actors), parsed.GetValue(nodes))));
    }

    /// <summary>Creates <c>stored-list</c>.</summary>
    public static Command List()
    {
        var elements = NumbersOption.Create("--elements", "Lengths of the list", MaxSize, 1_000_000, 100);
        var memory = NumberOption.Create(
            "--memory", "The limit of each process in MiB, which needs root; 0 for none.", 512, 0, 1_000_000);
        return Compare(
            new Command("stored-list", "Appends to a StoredList, and reads of its last element.") { elements, memory },
            warmupSeconds: 30,
            _ => [new("appends", 1), new(Load.Reads, 1)],
            parsed => parsed.GetValue(elements)!.Select(
                size => RowsCluster.Of($"{size:#,0} elements", RowsKind.List, size, memory: parsed.GetValue(memory))));
    }

    /// <summary>Creates <c>list-page</c>.</summary>
    public static Command Page()
    {
        var sizes = NumbersOption.Create("--sizes", "Numbers of elements or actors", MaxSize, 1_000_000, 10_000);
        (string Name, RowsKind Kind)[] systems =
            [("list", RowsKind.Newest), ("dictionary", RowsKind.NewestByKey), ("two values", RowsKind.TwoValues)];
        return Compare(
            new Command("list-page", "The newest 20 of a list and a dictionary, and 20 actors with one of two values.") { sizes },
            warmupSeconds: 10,
            _ => [new(Load.Reads, 1)],
            parsed => systems.SelectMany(
                _ => parsed.GetValue(sizes)!, (one, size) => RowsCluster.Of($"{one.Name}, {size:#,0}", one.Kind, size)));
    }

    /// <summary>Creates <c>limits</c>.</summary>
    public static Command Limits()
    {
        var memory = NumberOption.Create("--memory", "The limit of the process in MiB, which needs root.", 512, 0, 1_000_000);
        return Compare(
            new Command("limits", "Loads at the limits of actors. It fails if the node runs out of memory.") { memory },
            warmupSeconds: 1,
            _ => [new(Load.Reads, 1)],
            parsed => [RowsCluster.Of("after the loads", RowsKind.Limits, size: 0, memory: parsed.GetValue(memory))],
            rounds: 1);
    }

    /// <summary>Creates <c>archive-writes</c>.</summary>
    public static Command ArchiveWrites()
    {
        var actors = NumberOption.Create("--actors", "The number of actors.", 10_000, 1, MaxSize);
        var nodes = NumberOption.Create("--nodes", "The number of nodes of each system.", 1, 1, 5);
        var clients = ComparisonOptions.Clients(1, 128);
        (string Name, RowsKind Kind)[] systems = [("no backups", RowsKind.Counters), ("backups", RowsKind.ArchivedCounters)];
        return Compare(
            new Command("archive-writes", "Commands without and with automatic backups to a folder.") { actors, nodes, clients },
            warmupSeconds: 20,
            parsed => Load.Of(Load.Writes, parsed.GetValue(clients)!),
            parsed => systems.Select(one => RowsCluster.Of(one.Name, one.Kind, parsed.GetValue(actors), parsed.GetValue(nodes))),
            rounds: 3,
            roundSeconds: 6);
    }

    private static Command Compare(
        Command command,
        int warmupSeconds,
        Func<ParseResult, Load[]> loads,
        Func<ParseResult, IEnumerable<Start<RowsCluster>>> starts,
        int rounds = 5,
        int roundSeconds = 1) => ComparisonOptions.AddTo(
        command,
        (options, parsed, token) => new ClusterComparison<RowsCluster>(options, loads(parsed)) { AtTheEnd = FinishAsync }
            .RunAsync([.. starts(parsed)], token),
        coldRounds: 0,
        warmupSeconds,
        warmRounds: rounds,
        roundSeconds: roundSeconds);

    private static async Task FinishAsync(IReadOnlyList<RowsCluster> clusters, Report report, CancellationToken token)
    {
        foreach (var cluster in clusters) await cluster.FinishAsync(report, token);
    }
}
