namespace Raft.Benchmarks.Counters;

/// <summary>Measures counters on Orleans and on replicated actors, in turn, and prints the medians side by side.</summary>
/// <param name="actors">Numbers of counters.</param>
/// <param name="callers">Numbers of callers.</param>
/// <param name="rounds">The number of times that each system is measured.</param>
/// <param name="seconds">The length of each load.</param>
/// <param name="groups">The number of Raft groups.</param>
internal sealed class CounterComparison(
    IReadOnlyList<int> actors, IReadOnlyList<int> callers, int rounds, int seconds, int groups)
{
    private readonly CounterReport _report = new();

    /// <summary>Runs the comparison.</summary>
    /// <exception cref="InvalidOperationException">A node failed.</exception>
    /// <exception cref="TimeoutException">A node does not answer.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var round = 1; round <= rounds; round++)
        {
            await Console.Error.WriteLineAsync($"round {round}");
            await MeasureOrleansAsync(cancellationToken);
            await MeasureReplicatedAsync(cancellationToken);
        }

        Console.WriteLine(Machine.Description);
        Console.WriteLine($"Calls per second, and microseconds of processor time per call; medians of {rounds} rounds:");
        _report.Print(OrleansCounters.Name, ReplicatedCounters.Name);
    }

    private async Task MeasureOrleansAsync(CancellationToken cancellationToken)
    {
        // Each silo keeps up to 100 connections, and the server's default is 100 in all.
        await using var server = await PostgresServer.StartAsync("max_connections=320");
        var database = await server.CreateDatabaseAsync();
        await OrleansTables.CreateAsync(database, cancellationToken);
        await MeasureAsync(OrleansCounters.Name, database, [server.ProcessId], cancellationToken);
    }

    /// <summary>The journals are in the temporary folder, as PostgreSQL's data is.</summary>
    private async Task MeasureReplicatedAsync(CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("raft-benchmarks-");
        try
        {
            await MeasureAsync(ReplicatedCounters.Name, folder.FullName, [], cancellationToken);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task MeasureAsync(string system, string data, int[] servers, CancellationToken cancellationToken)
    {
        await using var cluster = await CounterCluster.StartAsync(system, data, groups, servers, cancellationToken);
        await cluster.CreateAsync(actors.Max(), cancellationToken);
        var warming = await cluster.WarmAsync(actors.Max(), cancellationToken);
        await Console.Error.WriteLineAsync($"{system,-9} is warm after {(int)warming.TotalSeconds} s");
        foreach (var count in actors)
        {
            foreach (var n in callers)
                _report.Add(system, count, n, await cluster.MeasureAsync(count, n, seconds, cancellationToken));
        }

        _report.Add(system, await cluster.KillOwnerAsync(cancellationToken));
    }
}
