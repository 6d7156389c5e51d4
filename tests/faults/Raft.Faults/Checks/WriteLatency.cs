using System.Globalization;
using Raft.Faults.Load;

namespace Raft.Faults.Checks;

/// <summary>The 99th percentile of the latency of acknowledged writes before and during a fault, and the other writes.</summary>
/// <param name="Before">The percentile before the fault.</param>
/// <param name="During">The percentile from the start of the fault until its end.</param>
/// <param name="Refused">The writes during the fault that were answered with 503 or 429.</param>
/// <param name="Failed">The writes during the fault whose outcome is unknown.</param>
internal sealed record WriteLatency(TimeSpan Before, TimeSpan During, int Refused, int Failed)
{
    /// <summary>How many times the latency before the fault the latency during it was.</summary>
    public double Factor => During / Before;

    /// <summary>Measures the writes. Those before the half of the time before the fault only warm up the nodes.</summary>
    /// <param name="writes">The writes of the round.</param>
    /// <param name="struckAt">The start of the fault.</param>
    /// <param name="overAt">Its end.</param>
    public static WriteLatency Of(IReadOnlyList<TimedWrite> writes, TimeSpan struckAt, TimeSpan overAt)
    {
        var before = writes.Where(write => write.Ended > struckAt / 2 && write.Ended <= struckAt);
        var during = writes.Where(write => write.Ended > struckAt && write.Begun <= overAt).ToArray();
        return new WriteLatency(
            Percentile(before),
            Percentile(during),
            during.Count(write => write.Fate == Fate.NotDone),
            during.Count(write => write.Fate == Fate.Unknown));
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"p99 of writes {Before.TotalMilliseconds:0} ms, then {During.TotalMilliseconds:0} ms, {Refused} refused, "
        + $"{Failed} failed");

    private static TimeSpan Percentile(IEnumerable<TimedWrite> writes)
    {
        var sorted = writes
            .Where(write => write.Fate == Fate.Answered).Select(write => write.Ended - write.Begun).Order().ToArray();
        return sorted.Length == 0 ? TimeSpan.Zero : sorted[(int)Math.Ceiling(0.99 * sorted.Length) - 1];
    }
}
