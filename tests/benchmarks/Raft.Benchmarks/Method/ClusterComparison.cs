using System.Diagnostics;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Method;

/// <summary>Starts a cluster in a new folder, and returns when it serves.</summary>
internal delegate Task<T> Start<T>(string data, CancellationToken cancellationToken);

/// <summary>
/// The method of all benchmarks of throughput. Each cluster is measured just after its starts. The processes of the last start
/// then warm up and stay: a machine's speed drifts within a minute, so the clusters take turns at each load.
/// </summary>
/// <param name="options">What the command line says.</param>
/// <param name="loads">What is measured.</param>
internal sealed class ClusterComparison<T>(ComparisonOptions options, IReadOnlyList<Load> loads)
    where T : IBenchmarkedCluster
{
    /// <summary>Into about how many slices the cold time is cut, so that each load gets early and late ones.</summary>
    private const int ColdSlices = 16;

    private readonly Report _report = new();
    private readonly List<T> _running = [];

    /// <summary>The loads that are measured after a start; null for all.</summary>
    public IReadOnlyList<Load>? ColdLoads { get; init; }

    /// <summary>Whether the table has the packets of a request.</summary>
    public bool ShowsPackets { get; init; }

    /// <summary>Measures something else on clusters that are about to be killed.</summary>
    public Func<IReadOnlyList<T>, Report, CancellationToken, Task>? AtTheEnd { get; init; }

    /// <summary>Runs the comparison and prints the figures.</summary>
    /// <param name="starts">The clusters. The ratios compare with the first.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="InvalidOperationException">A cluster failed.</exception>
    /// <exception cref="TimeoutException">A cluster does not answer.</exception>
    public async Task RunAsync(IReadOnlyList<Start<T>> starts, CancellationToken cancellationToken)
    {
        try
        {
            for (var round = 1; round < options.ColdRounds; round++)
            {
                foreach (var start in starts)
                {
                    await StartAsync(start, round, cancellationToken);
                    await (AtTheEnd?.Invoke(_running, _report, cancellationToken) ?? Task.CompletedTask);
                    await KillAsync();
                }
            }

            foreach (var start in starts) await StartAsync(start, options.ColdRounds, cancellationToken);
            foreach (var cluster in _running) await WarmAsync(cluster, cancellationToken);
            for (var round = 0; round < options.Rounds; round++)
            {
                foreach (var load in loads)
                {
                    foreach (var cluster in _running) await TakeTurnAsync(cluster, load, cancellationToken);
                }
            }

            await (AtTheEnd?.Invoke(_running, _report, cancellationToken) ?? Task.CompletedTask);
        }
        finally
        {
            await KillAsync();
        }

        _report.Print(options, ShowsPackets);
    }

    private async Task StartAsync(Start<T> start, int coldRound, CancellationToken cancellationToken)
    {
        var floor = Floor.Measure(options.Data);
        var cluster = await start(Path.GetFullPath(Path.Combine(options.Data, $"{Guid.NewGuid():N}")), cancellationToken);
        _running.Add(cluster);
        if (coldRound > 0) await MeasureColdAsync(cluster, coldRound, floor, cancellationToken);
        await cluster.EndTurnAsync(cancellationToken);
    }

    /// <summary>The first slice is by far the coldest, so each round gives it to another load.</summary>
    private async Task MeasureColdAsync(T cluster, int round, TimeSpan floor, CancellationToken cancellationToken)
    {
        var cold = ColdLoads ?? loads;
        var slices = cold.Count == 1 ? 1 : cold.Count * Math.Max(1, ColdSlices / cold.Count);
        var figures = cold.ToDictionary(load => load, _ => new List<Figure>());
        var clock = Stopwatch.StartNew();
        for (var slice = 0; slice < slices; slice++)
        {
            var load = cold[(round + slice) % cold.Count];
            var time = (options.ColdTime - clock.Elapsed) / (slices - slice);
            figures[load].Add(await MeasureAsync(cluster, load, time, floor, cancellationToken));
        }

        foreach (var load in cold) _report.Add(cluster.Name, load, isWarm: false, Figure.Sum(figures[load]));
    }

    private async Task WarmAsync(T cluster, CancellationToken cancellationToken)
    {
        await cluster.BeginTurnAsync(cancellationToken);
        var warmup = await Warmup.RunAsync(StepAsync, () => cluster.CompiledAsync(cancellationToken), options.WarmupLimit);
        if (warmup.IsQuiet) await Console.Error.WriteLineAsync($"{cluster.Name}: {warmup}", CancellationToken.None);
        else _report.Note($"{cluster.Name}: {warmup} of warm-up");
        await cluster.EndTurnAsync(cancellationToken);

        async Task<TimeSpan> StepAsync()
        {
            var begun = Stopwatch.GetTimestamp();
            foreach (var load in loads) await RunAsync(cluster, load, Warmup.Step / loads.Count, cancellationToken);
            return Stopwatch.GetElapsedTime(begun);
        }
    }

    private async Task TakeTurnAsync(T cluster, Load load, CancellationToken cancellationToken)
    {
        var floor = Floor.Measure(options.Data);
        await cluster.BeginTurnAsync(cancellationToken);
        var figure = await MeasureAsync(cluster, load, options.RoundTime, floor, cancellationToken);
        _report.Add(cluster.Name, load, isWarm: true, figure);
        await cluster.EndTurnAsync(cancellationToken);
    }

    private static async Task<Figure> MeasureAsync(T cluster, Load load, TimeSpan time, TimeSpan floor, CancellationToken token)
    {
        var (used, sent) = (ProcessorTime.Of(cluster.Processes), Packets.Sent());
        var result = await RunAsync(cluster, load, time, token);
        return new Figure(result.Latencies, result.Errors, result.Elapsed, ProcessorTime.Of(cluster.Processes) - used, floor)
        {
            Packets = Packets.Sent() - sent,
        };
    }

    /// <summary>A few failures belong to the figures; a cluster that serves nothing has none.</summary>
    private static async Task<LoadResult> RunAsync(T cluster, Load load, TimeSpan time, CancellationToken cancellationToken)
    {
        var result = await cluster.RunAsync(load, time, cancellationToken);
        if (result.FirstError is { } error) await Console.Error.WriteLineAsync(
            $"{cluster.Name}: {error.Message}", CancellationToken.None);
        return result.Errors < result.Latencies.Count
            ? result
            : throw new InvalidOperationException($"{cluster.Name}: all {result.Errors} requests of a load failed.");
    }

    private async Task KillAsync()
    {
        foreach (var cluster in _running) await cluster.DisposeAsync();
        _running.Clear();
    }
}
