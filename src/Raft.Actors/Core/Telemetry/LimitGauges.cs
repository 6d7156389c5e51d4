using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Raft.Actors.Protocol;

namespace Raft.Actors.Telemetry;

/// <summary>
/// Collects the limits of a node or a server, for the metrics and the doctor. Their owners are asked on the reader's thread, so
/// they must read only plain numbers, and need not publish anything when they work. Thread-safe.
/// </summary>
internal sealed class LimitGauges
{
    private ImmutableDictionary<object, Func<IEnumerable<LimitUse>>> _owners =
        ImmutableDictionary<object, Func<IEnumerable<LimitUse>>>.Empty;

    /// <param name="meter">The Meter; null for no metrics.</param>
    /// <param name="own">Tags of every measurement.</param>
    public LimitGauges(Meter? meter, params KeyValuePair<string, object?>[] own)
    {
        IEnumerable<Measurement<long>> Measure(Func<LimitUse, long> value) =>
            Fullest(All).Select(limit => new Measurement<long>(value(limit), [.. own, new("raft.limit", limit.Name)]));
        meter?.CreateObservableGauge("raft.limit.used", () => Measure(limit => limit.Used), null, "The used part of a limit.");
        meter?.CreateObservableGauge("raft.limit.max", () => Measure(limit => limit.Max), null, "The use at which it is full.");
    }

    public IEnumerable<LimitUse> All =>
        Volatile.Read(ref _owners).Values.SelectMany(read => read()).Where(limit => limit.Max > 0);

    public IReadOnlyList<LimitUse> NearlyFull() => Fullest(All.Where(limit => limit.IsNearlyFull)).ToArray();

    public void Add(object owner, Func<IEnumerable<LimitUse>> read) => ImmutableInterlocked.TryAdd(ref _owners, owner, read);

    public void Remove(object owner) => ImmutableInterlocked.TryRemove(ref _owners, owner, out _);

    public void Clear() => ImmutableInterlocked.Update(ref _owners, owners => owners.Clear());

    /// <summary>One setting can limit several queues.</summary>
    private static IEnumerable<LimitUse> Fullest(IEnumerable<LimitUse> limits) => limits
        .OrderBy(limit => limit.Name, StringComparer.Ordinal).ThenByDescending(limit => limit.Share)
        .DistinctBy(limit => limit.Name);
}
