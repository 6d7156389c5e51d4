using System.Diagnostics.Metrics;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Sql;

/// <summary>What is wrong with a node's journal, in its metrics.</summary>
internal static class JournalMetrics
{
    /// <summary>Starts to measure.</summary>
    /// <param name="scope">The node.</param>
    /// <param name="journal">Its journal.</param>
    /// <param name="health">What the journal says about its disk.</param>
    /// <returns>The node's Meter; disposing it ends the measurement.</returns>
    public static Meter Measure(NodeScope scope, INodeJournal journal, JournalHealth health)
    {
        KeyValuePair<string, object?>[] tags =
            [new(RaftTelemetry.GroupTag, scope.Group.Value), new(RaftTelemetry.NodeTag, scope.Node.Id.Value)];
        var meter = new Meter(new MeterOptions(RaftTelemetry.Name) { Scope = scope });
        meter.CreateObservableGauge(
            "raft.journal.damaged", () => Is(journal.Damage), description: "1 while the journal is known to be damaged");
        meter.CreateObservableGauge(
            "raft.journal.read_only", () => Is(health.WhyReadOnly), description: "1 while the disk accepts no commands");
        return meter;

        Measurement<int> Is(string? problem) => new(problem is null ? 0 : 1, tags);
    }
}
