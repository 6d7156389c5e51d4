using System.Collections.Immutable;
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

    /// <summary>Shows the limits as metrics. Groups that share a series show the fullest of them.</summary>
    /// <param name="source">The owner's part of the metrics.</param>
    /// <param name="own">Labels of every measurement.</param>
    public LimitGauges Publish(MetricSource source, Series own)
    {
        void Observe(string name, string description, Func<LimitUse, long> value) => source.Join(
            source.Process.Observable(name, unit: null, description, Combined.HighestGauge, family: "raft.limit"),
            () => Fullest(All).Select(one => new Reading(value(one), own.With("raft.limit", one.Name)) { Rank = one.Share }));
        Observe("raft.limit.used", "The used part of a limit.", limit => limit.Used);
        Observe("raft.limit.max", "The use at which it is full.", limit => limit.Max);
        return this;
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
