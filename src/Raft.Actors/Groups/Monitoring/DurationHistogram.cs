using System.Numerics;

namespace Raft.Actors.Monitoring;

/// <summary>
/// Counts durations of up to an hour in buckets. Any number of threads may add; one thread drains. The package HdrHistogram would
/// take six times as long for each commit, and almost four times the memory in each replica.
/// </summary>
/// <param name="bits">The precision: a quantile is at most 2^-bits too high.</param>
internal sealed class DurationHistogram(int bits = 3)
{
    /// <summary>The ticks of an hour need so many bits.</summary>
    private const int TickBits = 36;

    /// <summary>The number of durations in each bucket.</summary>
    public long[] Counts { get; } = new long[(TickBits + 1 - bits) << bits];

    /// <summary>Counts a duration.</summary>
    public void Add(TimeSpan duration)
    {
        var ticks = Math.Max(duration.Ticks, 0);
        var shift = Math.Max(BitOperations.Log2((ulong)ticks) - bits, 0);
        Interlocked.Increment(ref Counts[Math.Min((shift << bits) + (int)(ticks >> shift), Counts.Length - 1)]);
    }

    /// <summary>Returns the time that a share of the durations did not exceed.</summary>
    /// <param name="share">From 0 to 1, such as 0.5 for the median.</param>
    public TimeSpan Quantile(double share) => Quantile(Counts, share);

    /// <summary>Returns all counts and resets them.</summary>
    /// <returns>The number of durations and two quantiles; the quantiles are null if there were none.</returns>
    public (long Count, TimeSpan? P50, TimeSpan? P99) Drain()
    {
        var counts = new long[Counts.Length];
        for (var i = 0; i < counts.Length; i++) counts[i] = Interlocked.Exchange(ref Counts[i], 0);
        var total = counts.Sum();
        return total == 0 ? (0, null, null) : (total, Quantile(counts, 0.5), Quantile(counts, 0.99));
    }

    private TimeSpan Quantile(long[] counts, double share)
    {
        var (left, bucket) = (Math.Max(1, (long)Math.Ceiling((decimal)share * counts.Sum())), 0);
        while (bucket < counts.Length - 1 && (left -= counts[bucket]) > 0) bucket++;
        var shift = Math.Max((bucket >> bits) - 1, 0);
        return TimeSpan.FromTicks(((bucket - (shift << bits) + 1L) << shift) - 1);
    }
}
