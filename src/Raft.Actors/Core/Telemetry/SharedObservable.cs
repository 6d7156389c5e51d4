using System.Diagnostics.Metrics;

namespace Raft.Actors.Telemetry;

/// <summary>A gauge or a counter of a process, which asks its sources when a reader collects. Thread-safe.</summary>
internal sealed class SharedObservable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<MetricSource, Source> _sources = [];

    /// <summary>What a counter has counted in each series of further groups. It must not fall when one of them leaves.</summary>
    private readonly Dictionary<Series, long> _totals = [];
    private readonly Instrument _instrument;
    private readonly Combined _combined;
    private readonly SeriesLimit _limit;

    public SharedObservable(Meter meter, string name, string? unit, string description, Combined combined, SeriesLimit limit)
    {
        (_combined, _limit) = (combined, limit);
        _instrument = combined == Combined.HighestGauge
            ? meter.CreateObservableGauge(name, Collect, unit, description)
            : meter.CreateObservableCounter(name, Collect, unit, description);
    }

    /// <summary>Whether anything listens.</summary>
    public bool Enabled => _instrument.Enabled;

    public void Add(MetricSource owner, Func<IEnumerable<Reading>> read)
    {
        lock (_lock) _sources[owner] = new Source(read);
    }

    public void Remove(MetricSource owner)
    {
        lock (_lock) _sources.Remove(owner);
    }

    private IEnumerable<Measurement<long>> Collect()
    {
        Source[] sources;
        lock (_lock) sources = [.. _sources.Values];

        // A source may take locks of its own, under which others add and remove sources.
        var readings = sources.SelectMany(source => source.Read(), (source, reading) => (source, reading)).ToArray();
        var shown = new Dictionary<Series, Reading>();
        foreach (var (source, reading) in readings)
        {
            var series = _limit.Fit(reading.Series);
            var isFirst = !shown.TryGetValue(series, out var former);
            shown[series] = _combined != Combined.Sum ? (isFirst || reading.Rank > former.Rank ? reading : former)
                : new Reading(series == reading.Series ? former.Value + reading.Value : Count(source, reading, series), series);
        }

        return [.. shown.Select(one => new Measurement<long>(one.Value.Value, one.Key.ToTags()))];
    }

    /// <summary>Adds what a source has counted since its last reading. A lower value means that it has begun again.</summary>
    private long Count(Source source, Reading reading, Series shared)
    {
        lock (_lock)
        {
            var before = source.Counted.GetValueOrDefault(reading.Series);
            source.Counted[reading.Series] = reading.Value;
            return _totals[shared] = _totals.GetValueOrDefault(shared) + reading.Value - (reading.Value < before ? 0 : before);
        }
    }

    private sealed record Source(Func<IEnumerable<Reading>> Read)
    {
        public Dictionary<Series, long> Counted => field ??= [];
    }
}

/// <summary>What an instrument shows in a series that several readings share.</summary>
internal enum Combined
{
    /// <summary>A gauge shows the one with the highest rank.</summary>
    HighestGauge,

    /// <summary>A counter adds them up.</summary>
    Sum,

    /// <summary>A counter shows the highest, because all groups report the same events of their process.</summary>
    HighestCounter,
}
