using System.Diagnostics;

namespace Raft.Benchmarks.Placement;

/// <summary>What the callers saw until a service had settled.</summary>
/// <param name="Moving">The calls that ended while something moved, or just afterwards.</param>
/// <param name="All">All calls, also those between two moves.</param>
/// <param name="Elapsed">The time until the last move ended.</param>
internal sealed record Growth(Calls Moving, Calls All, TimeSpan Elapsed)
{
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>Longer than <c>raft.balance-interval</c>, after which leaderships may still move.</summary>
    private static readonly TimeSpan Stillness = TimeSpan.FromSeconds(12);

    /// <summary>Watches a service until some processes have replicas, and nothing has moved for a while.</summary>
    /// <param name="cluster">The service.</param>
    /// <param name="processes">The number of processes.</param>
    /// <param name="joined">Completes when the last of them serves; then it gets its share of the calls.</param>
    /// <param name="cancellationToken">Stops watching.</param>
    /// <exception cref="TimeoutException">The service does not settle.</exception>
    public static async Task<Growth> WatchAsync(
        PlacedCluster cluster, int processes, Task joined, CancellationToken cancellationToken)
    {
        List<Calls> moving = [], all = [];
        var (clock, movedAt, wasStill, isPaced) = (Stopwatch.StartNew(), TimeSpan.Zero, false, false);
        while (!isPaced || clock.Elapsed - movedAt < Stillness)
        {
            if (clock.Elapsed > Patience) throw new TimeoutException($"{processes} processes did not settle in {Patience}.");
            await Task.Delay(Slice, cancellationToken);
            if (!isPaced && joined.IsCompleted)
            {
                await joined;
                await cluster.PaceAsync(calls: true, cancellationToken);
                isPaced = true;
            }

            all.Add(await cluster.TakeAsync(cancellationToken));
            var isStill = (await cluster.LookAsync(processes, cancellationToken)).IsStill;
            if (!isStill) movedAt = clock.Elapsed;
            if (!isStill || !wasStill) moving.Add(all[^1]);
            wasStill = isStill;
        }

        return new Growth(Calls.Sum(moving), Calls.Sum(all), movedAt);
    }
}
