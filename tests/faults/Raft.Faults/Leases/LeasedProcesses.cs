using System.Diagnostics;
using Raft.Faults.Cluster;
using Raft.Faults.Network;

namespace Raft.Faults.Leases;

/// <summary>The processes of a <see cref="LeasedService"/>, each in its own network namespace.</summary>
/// <param name="network">The network.</param>
/// <param name="folder">Folder of the journals and of what the processes print.</param>
/// <param name="settings">The service's settings.</param>
internal sealed class LeasedProcesses(FaultNetwork network, string folder, ServiceSettings settings) : IAsyncDisposable
{
    private readonly List<Incarnation> _all = [];

    /// <summary>All runs of the singleton and the shards so far.</summary>
    public IEnumerable<Lifetime> Lifetimes => _all.SelectMany(one => one.Lifetimes);

    /// <summary>Starts processes that join through seed nodes, and waits until each has a lease of the store.</summary>
    public async Task StartAsync(int[] nodes, params int[] seeds)
    {
        var starts = nodes.Select(async node =>
        {
            var process = await RaftProcess.StartAsync(
                "Application started",
                LeasedService.ArgumentsOf(settings, node, seeds, folder),
                new() { ["DOTNET_TC_CallCountingDelayMs"] = "FFFFFF" },
                network.EnterNode(node),
                "Raft.Faults.dll");
            lock (_all) _all.Add(new Incarnation(node, process));
        });
        await Task.WhenAll(starts);
        await Eventually.TrueAsync(
            () => nodes.All(node => Latest(node).Sightings.Any(s => s.What == Sighting.Ready)), "all processes to be ready");
    }

    /// <summary>Waits until these processes are one Akka cluster, and run the singleton and all shards.</summary>
    public Task ServedByAsync(params int[] nodes)
    {
        var members = string.Join(',', nodes.Order().Select(FaultNetwork.AddressOf));
        bool IsServed() => nodes.All(node => Latest(node) is { HasEnded: false } process && process.Members == members)
            && nodes.SelectMany(ActorsOf).Distinct().Count() == LeasedService.Shards + 1;
        return Eventually.TrueAsync(IsServed, $"{NamesOf(nodes)} to be one cluster that runs all actors");
    }

    /// <summary>Waits until these processes have ended by themselves.</summary>
    public Task EndedAsync(params int[] nodes) =>
        Eventually.TrueAsync(() => nodes.All(node => Latest(node).HasEnded), $"{NamesOf(nodes)} to end");

    /// <summary>Stops a process with SIGTERM.</summary>
    public Task StopAsync(int node) => Latest(node).Process.SignalAsync("TERM");

    /// <summary>Returns the actors that a process runs now.</summary>
    public IReadOnlyList<string> ActorsOf(int node) =>
        [.. Latest(node).Lifetimes.Where(lifetime => lifetime.To == long.MaxValue).Select(lifetime => lifetime.Actor)];

    /// <summary>Drops all packets between two sets of places.</summary>
    public Task PartitionAsync(int[] some, int[] others) =>
        network.AddAsync(FaultNetwork.Drop, FaultNetwork.Between(some, others));

    public Task HealAsync() => network.HealAsync(FaultCluster.Places);

    public async ValueTask DisposeAsync()
    {
        foreach (var one in _all)
        {
            await one.Process.DisposeAsync();
            var log = Path.Combine(folder, $"shop-{NamesOf(one.Node)}.log");
            await File.AppendAllTextAsync(log, $"{one.Process.Output}-- ended\n");
        }

        await HealAsync();
    }

    private static string NamesOf(params int[] nodes) => string.Join(", ", nodes.Select(FaultCluster.NameOf));

    private Incarnation Latest(int node) => _all.Last(one => one.Node == node);

    private sealed class Incarnation(int node, RaftProcess process)
    {
        private readonly Task<long> _ended = EndOfAsync(process);

        public int Node => node;

        public RaftProcess Process => process;

        public bool HasEnded => _ended.IsCompleted;

        public IReadOnlyList<Sighting> Sightings => [.. Sighting.In(process.Output)];

        public string? Members => Sightings.LastOrDefault(s => s.What == Sighting.Members)?.Detail;

        public IEnumerable<Lifetime> Lifetimes => Lifetime.Of(node, Sightings, HasEnded ? _ended.Result : long.MaxValue);

        private static async Task<long> EndOfAsync(RaftProcess process)
        {
            await process.WaitForExitAsync();
            return Stopwatch.GetTimestamp();
        }
    }
}
