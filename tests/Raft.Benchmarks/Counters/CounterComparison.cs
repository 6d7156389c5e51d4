namespace Raft.Benchmarks.Counters;

/// <summary>Measures counters on Orleans and on replicated actors, in turn, and prints the medians side by side.</summary>
/// <param name="actors">Numbers of counters.</param>
/// <param name="callers">Numbers of callers.</param>
/// <param name="rounds">The number of times that each system is measured.</param>
/// <param name="seconds">The length of each warm load.</param>
/// <param name="groups">The number of Raft groups.</param>
internal sealed class CounterComparison(
    IReadOnlyList<int> actors, IReadOnlyList<int> callers, int rounds, int seconds, int groups)
{
    private const int ColdSeconds = 10;
    private static readonly string[] Names = [OrleansCounters.Name, ReplicatedCounters.Name];

    private readonly CounterReport _report = new(peer: Names[0], own: Names[1]);

    /// <summary>Runs the comparison.</summary>
    /// <exception cref="InvalidOperationException">A node failed.</exception>
    /// <exception cref="TimeoutException">A node does not answer.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await MeasureWarmAsync(cancellationToken);
        for (var round = 0; round < rounds; round++)
        {
            foreach (var name in Names) await MeasureColdAsync(name, cancellationToken);
        }

        Console.WriteLine(Machine.Description);
        Console.WriteLine($"Calls per second, their ratio, and processor time per call; medians of {rounds} rounds:");
        _report.Print();
    }

    /// <summary>A machine's speed drifts within a minute, so both systems stay up and take turns at each load.</summary>
    private async Task MeasureWarmAsync(CancellationToken cancellationToken)
    {
        await using var peer = await CounterSystem.StartAsync(Names[0], actors.Max(), groups, cancellationToken);
        await using var own = await CounterSystem.StartAsync(Names[1], actors.Max(), groups, cancellationToken);
        CounterSystem[] systems = [peer, own];
        foreach (var system in systems)
        {
            var warming = await system.Cluster.WarmAsync(actors.Max(), cancellationToken);
            await Console.Error.WriteLineAsync($"{system.Name,-9} is warm after {(int)warming.TotalSeconds} s");
        }

        CounterCase[] cases = [.. actors.SelectMany(count => callers.Select(n => new CounterCase(count, n, IsWarm: true)))];
        for (var round = 0; round < rounds; round++)
        {
            foreach (var load in cases)
            {
                foreach (var system in systems) await MeasureAsync(system, load, seconds, cancellationToken);
            }
        }
    }

    private async Task MeasureColdAsync(string name, CancellationToken cancellationToken)
    {
        await using var system = await CounterSystem.StartAsync(name, actors.Max(), groups, cancellationToken);
        await MeasureAsync(system, new CounterCase(actors.Max(), callers.Max(), IsWarm: false), ColdSeconds, cancellationToken);
        _report.Add(name, await system.Cluster.KillOwnerAsync(cancellationToken));
    }

    private async Task MeasureAsync(CounterSystem system, CounterCase load, int length, CancellationToken cancellationToken) =>
        _report.Add(system.Name, load, await system.Cluster.MeasureAsync(load.Actors, load.Callers, length, cancellationToken));
}
