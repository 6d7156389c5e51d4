using Raft.Actors.Telemetry;

namespace Raft.Host.Commands.Testing;

/// <summary>The times that requests took, accurate to one percent, and the longest one. Thread-safe.</summary>
internal sealed class Latencies
{
    private readonly DurationHistogram _times = new(bits: 7);
    private long _maxTicks;

    /// <summary>The number of requests.</summary>
    public long Count => _times.Counts.Sum();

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
            for (var i = 1; i < numbers.Length; i++) all._times.Counts[i - 1] += numbers[i];
        }

        return all;
    }

    /// <summary>Counts a request.</summary>
    public void Add(TimeSpan time)
    {
        _times.Add(time);
        for (var max = Volatile.Read(ref _maxTicks); time.Ticks > max;)
            max = Interlocked.CompareExchange(ref _maxTicks, time.Ticks, max);
    }

    /// <summary>Returns the milliseconds that a share of the requests did not exceed.</summary>
    /// <param name="share">From 0 to 1, such as 0.5 for the median.</param>
    public double PercentileMs(double share) => Math.Min(_times.Quantile(share).TotalMilliseconds, MaxMs);

    /// <summary>Returns the histogram in a form that another process can read.</summary>
    public long[] ToNumbers() => [_maxTicks, .. _times.Counts];
}
