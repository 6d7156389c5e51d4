using System.Globalization;
using Raft.Host.Commands;
using Raft.Host.Rendering;

namespace Raft.Benchmarks;

/// <summary>Measures clusters with the same loads, in turn, and prints their medians side by side.</summary>
/// <param name="options">What the command line says.</param>
internal sealed class Comparison(ComparisonOptions options)
{
    private const int WarmupClients = 64;

    /// <summary>A load that takes longer ends with an error: a cluster is stalled.</summary>
    private static readonly TimeSpan LoadTimeout = TimeSpan.FromMinutes(5);

    private readonly Dictionary<(string Load, string Cluster, int Clients), List<LoadResult>> _results = [];

    /// <summary>Runs the comparison.</summary>
    /// <param name="starts">Functions that start each cluster in its own folder.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(
        IReadOnlyList<Func<string, CancellationToken, Task<IBenchmarkedCluster>>> starts, CancellationToken cancellationToken)
    {
        if (Directory.Exists(options.Data))
        {
            await Console.Error.WriteLineAsync(
                $"{Path.GetFullPath(options.Data)} exists. Name a new folder: it is deleted afterwards.");
            return 1;
        }

        try
        {
            for (var round = 1; round <= options.Rounds; round++)
            {
                foreach (var start in starts)
                    await MeasureAsync(
                        start, Path.Combine(options.Data, Guid.NewGuid().ToString("N")), round, cancellationToken);
            }

            Print();
            return 0;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return 1;
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException)
        {
            await Console.Error.WriteLineAsync(e.Message);
            return 1;
        }
        finally
        {
            if (Directory.Exists(options.Data)) Directory.Delete(options.Data, recursive: true);
        }
    }

    private async Task MeasureAsync(
        Func<string, CancellationToken, Task<IBenchmarkedCluster>> start,
        string folder,
        int round,
        CancellationToken cancellationToken)
    {
        await using var cluster = await start(folder, cancellationToken);
        foreach (var load in cluster.Loads)
            await RunAsync(cluster, load, Math.Min(WarmupClients, options.Clients.Max()), options.Warmup, cancellationToken);
        foreach (var load in cluster.Loads)
        {
            foreach (var n in options.Clients)
            {
                var result = await RunAsync(cluster, load, n, options.Count ?? Requests(n), cancellationToken);
                var key = (load.Name, cluster.Name, n);
                if (!_results.TryGetValue(key, out var list)) _results[key] = list = [];
                list.Add(result);
                await Console.Error.WriteLineAsync(string.Create(
                    CultureInfo.InvariantCulture,
                    $"round {round}  {cluster.Name,-11} {load.Name,-6} {n,4} clients {result.OpsPerSecond,9:#,0} op/s  "
                    + $"p50 {result.P50Ms:0.00} ms  p99 {result.P99Ms:0.00} ms  slowest {result.MaxMs:0} ms"));
            }
        }
    }

    private static async Task<LoadResult> RunAsync(
        IBenchmarkedCluster cluster, Load load, int clients, int count, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(LoadTimeout);
        try
        {
            var result = await LoadGenerator.RunAsync(
                clients,
                count,
                (client, number) => load.SendAsync(client, number, timeout.Token),
                cancellationToken: timeout.Token);
            return result.FirstError is { } error
                ? throw new InvalidOperationException($"{cluster.Name}: {result.Errors} {load.Name} failed: {error.Message}")
                : result;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"{cluster.Name}: {count} {load.Name} took more than {LoadTimeout.TotalMinutes} minutes.");
        }
    }

    /// <summary>Returns the number of requests for a few seconds of each load.</summary>
    private static int Requests(int clients) => clients switch
    {
        <= 4 => 3_000,
        <= 64 => 20_000,
        <= 256 => 100_000,
        _ => 200_000,
    };

    private void Print()
    {
        var names = _results.Keys.Select(k => k.Cluster).Distinct().ToArray();
        Console.WriteLine(Machine.Description);
        Console.WriteLine($"Operations per second, medians of {options.Rounds} rounds:");
        Terminal.WriteTable(
            Console.Out,
            ["", "#clients", .. names.Select(name => $"#{name}")],
            from load in _results.Keys.Select(k => k.Load).Distinct()
            from n in options.Clients
            let medians = names.Select(name => Median(load, name, n).ToString("#,0", CultureInfo.InvariantCulture))
            select new TableRow(Tone.Plain, [load, $"{n}", .. medians]));
    }

    private double Median(string load, string cluster, int n)
    {
        var sorted = _results[(load, cluster, n)].Select(r => r.OpsPerSecond).Order().ToArray();
        return sorted[sorted.Length / 2];
    }
}
