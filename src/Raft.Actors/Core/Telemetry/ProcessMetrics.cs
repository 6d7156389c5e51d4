using System.Diagnostics.Metrics;
using Akka.Actor;
using Raft.Actors.Configuration;

namespace Raft.Actors.Telemetry;

/// <summary>
/// The one Meter of a process, and its instruments. OpenTelemetry takes Meters with the same name and tags for one, and ends all
/// their streams when any of them is disposed of. So replicas have none of their own, and where a program runs several nodes, as
/// tests do, each further Meter has another tag. Thread-safe.
/// </summary>
internal sealed class ProcessMetrics : IExtension, IDisposable
{
    private const string InstanceTag = "raft.instance";

    private static readonly HashSet<int> Instances = [];

    private readonly Dictionary<string, object> _instruments = [];
    private readonly Dictionary<string, SeriesLimit> _limits = [];
    private int _instance;

    /// <param name="scope">The Meter's scope.</param>
    public ProcessMetrics(object? scope = null)
    {
        lock (Instances) _instance = Enumerable.Range(1, Instances.Count + 1).First(Instances.Add);
        Meter = new Meter(
            new MeterOptions(RaftTelemetry.Name) { Scope = scope, Tags = _instance == 1 ? null : [new(InstanceTag, _instance)] });
    }

    /// <summary>Nobody can listen to these: for simulated nodes, and for copies that belong to no process.</summary>
    public static ProcessMetrics None { get; } = Ended();

    public Meter Meter { get; }

    /// <summary>The metrics of an ActorSystem, which end with it.</summary>
    public static ProcessMetrics Of(ActorSystem system) => system.GetOrAdd(own =>
    {
        var metrics = new ProcessMetrics(ScopeOf(own));
        own.RegisterOnTermination(metrics.Dispose);
        return metrics;
    });

    /// <summary>The <c>Scope</c> of an ActorSystem's Meter. That of its successor at the same address is equal.</summary>
    public static Address ScopeOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    public SharedHistogram<T> Histogram<T>(string name, string unit, string description, InstrumentAdvice<T> advice)
        where T : struct
    {
        lock (_instruments)
        {
            if (!_instruments.TryGetValue(name, out var known))
                _instruments[name] = known = new SharedHistogram<T>(Meter.CreateHistogram(name, unit, description, null, advice));
            return (SharedHistogram<T>)known;
        }
    }

    /// <summary>Returns a gauge or a counter, which a <see cref="MetricSource"/> can join.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="unit">Its unit.</param>
    /// <param name="description">Its meaning.</param>
    /// <param name="combined">Its kind.</param>
    /// <param name="family">Instruments that queries combine have the same one, so that they name the same groups.</param>
    public SharedObservable Observable(string name, string? unit, string description, Combined combined, string? family = null)
    {
        lock (_instruments)
        {
            if (_instruments.TryGetValue(name, out var known)) return (SharedObservable)known;
            if (!_limits.TryGetValue(family ?? name, out var limit)) _limits[family ?? name] = limit = new SeriesLimit();
            return (SharedObservable)(_instruments[name] = new SharedObservable(Meter, name, unit, description, combined, limit));
        }
    }

    public void Dispose()
    {
        Meter.Dispose();
        lock (Instances) Instances.Remove(Interlocked.Exchange(ref _instance, 0));
    }

    private static ProcessMetrics Ended()
    {
        var metrics = new ProcessMetrics();
        metrics.Dispose();
        return metrics;
    }
}
