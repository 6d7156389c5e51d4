using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>One of the Raft groups of a service.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Kind">The kind of its state machine; null if <c>WithRaft</c> configured the group.</param>
/// <param name="Id">
/// The name in actor paths and metrics. For a group that was created at run time, it also has a number, so that no other group
/// ever gets it.
/// </param>
/// <param name="Leader">The leader; null if there is none.</param>
/// <param name="Members">The voters, ordered by name; empty if no node reported them.</param>
/// <param name="CommitIndex">Last log index that a node knows to be committed.</param>
/// <param name="Problems">A sentence for each node that does not serve the group; empty if all do.</param>
public sealed record GroupSummary(
    string Name,
    string? Kind,
    GroupId Id,
    NodeId? Leader,
    IReadOnlyList<NodeId> Members,
    LogIndex CommitIndex,
    IReadOnlyList<string> Problems)
{
    /// <summary>The alarms of its nodes, such as an exceeded quota, as sentences; empty if there is none.</summary>
    public IReadOnlyList<string> Alarms { get; init; } = [];

    /// <summary>Summarizes the answers of the nodes.</summary>
    internal static GroupSummary Of(string name, string? kind, GroupId id, IReadOnlyList<NodeView> seen)
    {
        var leader = ClusterView.FindLeader(seen);
        var statuses = seen.Select(view => view.Status).OfType<NodeStatus>().OrderByDescending(status => status.CommitIndex);
        var newest = leader ?? statuses.FirstOrDefault();
        return new GroupSummary(
            name,
            kind,
            id,
            leader?.NodeId,
            [.. (newest?.Members ?? []).Select(member => member.NodeId).OrderBy(node => node.Value, StringComparer.Ordinal)],
            newest?.CommitIndex ?? LogIndex.Zero,
            [.. seen.Select(ProblemOf).OfType<string>()])
        {
            Alarms = [.. statuses.SelectMany(AlarmsOf).OfType<string>().Distinct().Order(StringComparer.Ordinal)],
        };
    }

    private static string?[] AlarmsOf(NodeStatus node) =>
    [
        node.TamperAlarm is { } found ? $"{node.NodeId} reports tampering: {found}" : null,
        node.ApplyAlarm, node.DivergenceAlarm, node.SpaceAlarm,
        node.LeaderWorkAlarm is { } failing ? $"On {node.NodeId}: {failing}" : null,
    ];

    private static string? ProblemOf(NodeView seen) =>
        seen.Down is { } down ? $"{down.NodeId} is unavailable: {down.Reason.TrimEnd('.')}."
        : seen.Status is null ? $"{seen.Node.NodeId} does not answer."
        : null;
}
