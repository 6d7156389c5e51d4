using System.Collections.Concurrent;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Clients;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>The metric of the paused workflows in this process's replicas. Thread-safe.</summary>
internal sealed class WorkflowMeter
{
    private readonly ConcurrentDictionary<(string Group, string Kind), long> _paused = new();

    /// <inheritdoc cref="InboxMeter.Publish"/>
    public void Publish(ProcessMetrics process, string node) => new MetricSource(process).Gauge(
        "raft.actor.workflows.paused",
        "{workflow}",
        "Workflows that wait for a deploy or an operator.",
        () => _paused.Select(
            one => new Reading(one.Value, new Series(one.Key.Group, node).With(CallLabels.KindTag, one.Key.Kind))));

    /// <summary>A kind that has had some stays with zero, so that a query of the last value sees the end.</summary>
    public void OnCounted(string group, string kind, long paused) => _paused[(group, kind)] = paused;
}
