namespace Raft.Actors.Telemetry;

/// <summary>
/// What a replica, or another part of a process, adds to the gauges and counters of the process. Its functions are called on the
/// thread of a reader. A counter that is read in this way is there at zero, also for a reader that starts later, so that a query
/// of its rate sees the first event. Thread-safe.
/// </summary>
/// <param name="process">The metrics of the process.</param>
internal sealed class MetricSource(ProcessMetrics process) : IDisposable
{
    private readonly List<SharedObservable> _joined = [];

    public ProcessMetrics Process => process;

    public SharedObservable Gauge(string name, string? unit, string description, Func<IEnumerable<Reading>> read) =>
        Join(process.Observable(name, unit, description, Combined.HighestGauge), read);

    public void Counter(string name, string? unit, string description, Func<IEnumerable<Reading>> read) =>
        Join(process.Observable(name, unit, description, Combined.Sum), read);

    public SharedObservable Join(SharedObservable instrument, Func<IEnumerable<Reading>> read)
    {
        if (process == ProcessMetrics.None) return instrument;
        instrument.Add(this, read);
        lock (_joined) _joined.Add(instrument);
        return instrument;
    }

    /// <summary>Ends its series, and no others.</summary>
    public void Dispose()
    {
        lock (_joined)
        {
            foreach (var instrument in _joined) instrument.Remove(this);
            _joined.Clear();
        }
    }
}
