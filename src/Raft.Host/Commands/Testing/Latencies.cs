namespace Raft.Host.Commands.Testing;

/// <summary>A histogram of the times that requests took, accurate to one percent. Thread-safe.</summary>
internal sealed class Latencies
{
    private const double ShortestMs = 0.001;
    private const double Growth = 1.01;

    /// <summary>Enough for twenty minutes. Longer times count as that, except in <see cref="MaxMs"/>.</summary>
    private const int Buckets = 2100;

    private static readonly double LogOfGrowth = Math.Log(Growth);

    private readonly long[] _counts = new long[Buckets];
    private long _maxTicks;

    /// <summary>The number of requests.</summary>
    public long Count => _counts.Sum();

    /// <summary>The longest time in milliseconds.</summary>
    public double MaxMs => TimeSpan.FromTicks(_maxTicks).TotalMilliseconds;

    /// <summary>Joins histograms.</summary>
    /// <param name="histograms">What <see cref="ToNumbers"/> returned for each.</param>
    public static Latencies Join(IEnumerable<long[]> histograms)
    {
        var all = new Latencies();
        foreach (var numbers in histograms)
        {
            all._maxTicks = Math.Max(all._maxTicks, numbers[0]);
            for (var i = 0; i < Buckets; i++) all._counts[i] += numbers[i + 1];
        }

        return all;
    }

    /// <summary>Counts a request.</summary>
    public void Add(TimeSpan time)
    {
        var bucket = Math.Ceiling(Math.Log(Math.Max(1, time.TotalMilliseconds / ShortestMs)) / LogOfGrowth);
        Interlocked.Increment(ref _counts[Math.Min((int)bucket, Buckets - 1)]);
        for (var max = Volatile.Read(ref _maxTicks); time.Ticks > max;)
            max = Interlocked.CompareExchange(ref _maxTicks, time.Ticks, max);
    }

    /// <summary>Returns the milliseconds that a share of the requests did not exceed.</summary>
    /// <param name="share">From 0 to 1, such as 0.5 for the median.</param>
    public double PercentileMs(double share)
    {
        var left = Math.Max(1, (long)Math.Ceiling(share * Count));
        var bucket = 0;
        while (bucket < Buckets - 1 && (left -= _counts[bucket]) > 0) bucket++;
        return Math.Min(ShortestMs * Math.Pow(Growth, bucket), MaxMs);
    }

    /// <summary>Returns the histogram in a form that another process can read.</summary>
    public long[] ToNumbers() => [_maxTicks, .. _counts];
}
