using System.Collections.Concurrent;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>The metrics of the failed messages in this process's replicas. Thread-safe.</summary>
internal sealed class InboxMeter
{
    private const string StatusTag = "raft.actor.message.status";

    private readonly ConcurrentDictionary<string, IReadOnlyList<InboxCounts>> _groups = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Group, string Kind, InboxStatus Status), long> _failures = new();
    private string _node = "";

    /// <summary>Shows them as metrics until the process ends. The groups may have reported before.</summary>
    /// <param name="process">The metrics of the process.</param>
    /// <param name="node">The name of its node.</param>
    public void Publish(ProcessMetrics process, string node)
    {
        (_node, var source) = (node, new MetricSource(process));
        source.Gauge(
            "raft.actor.inbox.messages", "{message}", "Messages that actors have accepted and could not handle yet.", Observe);
        source.Counter(
            "raft.actor.message.failures",
            "{attempt}",
            "Failed attempts of messages and reminders, on the leader.",
            () => _failures.Select(one => new Reading(one.Value, SeriesOf(one.Key.Group, one.Key.Kind, one.Key.Status))));
    }

    /// <summary>A kind that has had messages stays with zeros, so that a query of the last value sees the end.</summary>
    public void OnCounted(string group, IReadOnlyList<InboxCounts> counts) => _groups[group] =
    [
        .. counts.UnionBy(
            (_groups.GetValueOrDefault(group) ?? []).Select(one => new InboxCounts { Kind = one.Kind }), one => one.Kind),
    ];

    public void OnFailed(string group, string kind, InboxStatus status) =>
        _failures.AddOrUpdate((group, kind, status), 1, static (_, count) => count + 1);

    private IEnumerable<Reading> Observe() =>
        from @group in _groups
        from counts in @group.Value
        from one in new (InboxStatus Status, long Count)[]
        {
            (InboxStatus.Retrying, counts.Retrying), (InboxStatus.Waiting, counts.Waiting),
            (InboxStatus.Parked, counts.Parked), (InboxStatus.Refused, counts.Refused), (InboxStatus.Queued, counts.Queued),
        }
        select new Reading(one.Count, SeriesOf(@group.Key, counts.Kind, one.Status));

    private Series SeriesOf(string group, string kind, InboxStatus status) =>
        new Series(group, _node).With(CallLabels.KindTag, kind).With(StatusTag, status switch
        {
            InboxStatus.Retrying => "retrying",
            InboxStatus.Waiting => "waiting",
            InboxStatus.Parked => "parked",
            InboxStatus.Refused => "refused",
            _ => "behind",
        });
}
