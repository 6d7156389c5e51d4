using System.Collections.Concurrent;

namespace Raft.Actors.Telemetry;

/// <summary>
/// Keeps an instrument within the 2,000 series that OpenTelemetry's SDK exports by default, however many groups there are. The
/// SDK never frees a cumulative series, so those of groups that have left still count. Thread-safe.
/// </summary>
internal sealed class SeriesLimit
{
    /// <summary>The number of series that name a group. The other half is for those of <see cref="Others"/>.</summary>
    public const int MaxNamed = 1000;

    /// <summary>Stands for all further groups. No group can have this name.</summary>
    public const string Others = "(others)";

    private readonly ConcurrentDictionary<Series, bool> _named = new();
    private readonly Lock _lock = new();
    private volatile bool _isFull;

    /// <summary>Returns the series in which a measurement is exported. The answer for a series never changes.</summary>
    public Series Fit(Series series)
    {
        var wasFull = _isFull;
        return series.Group is null || _named.ContainsKey(series) || (!wasFull && TryName(series))
            ? series
            : series with { Group = Others };
    }

    private bool TryName(Series series)
    {
        lock (_lock)
        {
            if (_isFull) return _named.ContainsKey(series);
            _named[series] = true;
            _isFull = _named.Count == MaxNamed;
            return true;
        }
    }
}
