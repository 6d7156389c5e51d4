using System.Numerics;

namespace Raft.Actors.Telemetry;

/// <summary>
/// Counts durations of up to an hour in buckets. Any number of threads may add. The package HdrHistogram would take six times as
/// long for each commit, and almost four times the memory in each replica.
/// </summary>
/// <param name="bits">The precision: a quantile is at most 2^-bits too high.</param>
internal sealed class DurationHistogram(int bits = 3)
{
    /// <summary>The ticks of an hour need so many bits.</summary>
    private const int TickBits = 36;

    /// <summary>The number of durations in each bucket.</summary>
    public long[] Counts { get; } = new long[(TickBits + 1 - bits) << bits];

    /// <summary>Returns the durations that a histogram of the default precision has counted between two readings.</summary>
    /// <param name="earlier">What <see cref="Read"/> returned first.</param>
    /// <param name="later">What it returned later.</param>
    public static DurationHistogram Between(IReadOnlyList<long> earlier, IReadOnlyList<long> later)
    {
        var between = new DurationHistogram();
        for (var i = 0; i < Math.Min(later.Count, between.Counts.Length); i++)
            between.Counts[i] = Math.Max(later[i] - earlier.ElementAtOrDefault(i), 0);
        return between;
    }

    /// <summary>Counts a duration.</summary>
    public void Add(TimeSpan duration)
    {
        var ticks = Math.Max(duration.Ticks, 0);
        var shift = Math.Max(BitOperations.Log2((ulong)ticks) - bits, 0);
        Interlocked.Increment(ref Counts[Math.Min((shift << bits) + (int)(ticks >> shift), Counts.Length - 1)]);
    }

    /// <summary>Returns the time that a share of the durations did not exceed.</summary>
    /// <param name="share">From 0 to 1, such as 0.5 for the median.</param>
    public TimeSpan Quantile(double share)
    {
        var (left, bucket) = (Math.Max(1, (long)Math.Ceiling((decimal)share * Counts.Sum())), 0);
        while (bucket < Counts.Length - 1 && (left -= Counts[bucket]) > 0) bucket++;
        var shift = Math.Max((bucket >> bits) - 1, 0);
        return TimeSpan.FromTicks(((bucket - (shift << bits) + 1L) << shift) - 1);
    }

    /// <summary>Copies the counts, without the empty buckets at the end. It has at least one bucket.</summary>
    public long[] Read() => Counts[..(Math.Max(Counts.AsSpan().LastIndexOfAnyExcept(0L), 0) + 1)];
}
