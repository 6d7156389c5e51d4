using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>The metrics of the failed messages in this process's replicas. Thread-safe.</summary>
internal sealed class InboxMeter : IDisposable
{
    private const string KindTag = "raft.actor.kind";
    private const string StatusTag = "raft.actor.message.status";

    private readonly ConcurrentDictionary<string, IReadOnlyList<InboxCounts>> _groups = new(StringComparer.Ordinal);
    private Meter? _meter;
    private Counter<long>? _failures;
    private string _node = "";

    /// <summary>Begins to measure. The groups may have reported before.</summary>
    /// <param name="node">The name of this process's node.</param>
    public void Start(string node)
    {
        (_node, _meter) = (node, new Meter(RaftTelemetry.Name));
        _meter.CreateObservableGauge(
            "raft.actor.inbox.messages", Observe, "{message}", "Messages that actors have accepted and could not handle yet.");
        _failures = _meter.CreateCounter<long>(
            "raft.actor.message.failures", "{attempt}", "Failed attempts of messages and reminders, on the leader.");
    }

    /// <summary>A kind that has had messages stays with zeros, so that a query of the last value sees the end.</summary>
    public void OnCounted(string group, IReadOnlyList<InboxCounts> counts) => _groups[group] =
    [
        .. counts.UnionBy(
            (_groups.GetValueOrDefault(group) ?? []).Select(one => new InboxCounts { Kind = one.Kind }), one => one.Kind),
    ];

    public void OnFailed(string group, string kind, InboxStatus status) => _failures?.Add(1, TagsOf(group, kind, status));

    public void Dispose() => _meter?.Dispose();

    private IEnumerable<Measurement<long>> Observe() =>
        from @group in _groups
        from counts in @group.Value
        from one in new (InboxStatus Status, long Count)[]
        {
            (InboxStatus.Retrying, counts.Retrying), (InboxStatus.Waiting, counts.Waiting),
            (InboxStatus.Parked, counts.Parked), (InboxStatus.Refused, counts.Refused), (InboxStatus.Queued, counts.Queued),
        }
        select new Measurement<long>(one.Count, TagsOf(@group.Key, counts.Kind, one.Status));

    private KeyValuePair<string, object?>[] TagsOf(string group, string kind, InboxStatus status) =>
    [
        new(RaftTelemetry.GroupTag, group),
        new(RaftTelemetry.NodeTag, _node),
        new(KindTag, kind),
        new(StatusTag, status switch
        {
            InboxStatus.Retrying => "retrying",
            InboxStatus.Waiting => "waiting",
            InboxStatus.Parked => "parked",
            InboxStatus.Refused => "refused",
            _ => "behind",
        }),
    ];
}
