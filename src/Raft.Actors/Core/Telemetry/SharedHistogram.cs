using System.Diagnostics.Metrics;

namespace Raft.Actors.Telemetry;

/// <summary>A histogram in which all groups of a process record. Thread-safe.</summary>
/// <typeparam name="T">The type of its values.</typeparam>
internal sealed class SharedHistogram<T>(Histogram<T> histogram)
    where T : struct
{
    private readonly SeriesLimit _limit = new();

    /// <summary>Whether anything listens.</summary>
    public bool Enabled => histogram.Enabled;

    public void Record(T value, in Series series)
    {
        if (histogram.Enabled) histogram.Record(value, _limit.Fit(series).ToTags());
    }
}
