using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>Asks the nodes of placed groups.</summary>
/// <param name="process">The process that asks.</param>
/// <param name="settings">The settings of its node of the system group.</param>
internal sealed class Inquiries(IPlacedProcess process, RaftSettings settings)
{
    /// <summary>How long to wait for another process, and for a change.</summary>
    public TimeSpan Timeout =>
        TimeSpan.FromTicks(Math.Max(settings.PlacementInterval.Ticks, 2 * settings.ElectionTimeoutMax.Ticks));

    /// <summary>Returns the statuses of those nodes that answer.</summary>
    public async Task<NodeStatus[]> AskAllAsync(GroupId group, IEnumerable<NodeId> nodes) =>
    [
        .. (await Task.WhenAll(nodes.Select(node => process.AskNodeAsync(group, node, GetStatus.Instance, Timeout)))
            .ConfigureAwait(false)).OfType<NodeStatus>(),
    ];

    /// <summary>
    /// Returns a status of the leader that has every change of the members that was committed before the call: a majority has
    /// confirmed the leader since then (dissertation §6.4). Null if there is no such leader among these nodes.
    /// </summary>
    public async Task<NodeStatus?> ConfirmLeaderAsync(GroupId group, IEnumerable<NodeId> nodes)
    {
        var answers = await AskAllAsync(group, nodes).ConfigureAwait(false);
        if (answers.Where(status => status.Role == RaftRole.Leader).MaxBy(status => status.Term) is not { } leader) return null;
        var query = GroupNodes.BarrierFor(leader);
        if (await AskAsync(leader, query).ConfigureAwait(false) is not ClientReplies { Replies: [QueryAnswered] }) return null;
        var answer = await AskAsync(leader, GetStatus.Instance).ConfigureAwait(false);
        return answer is NodeStatus now && GroupNodes.StillLeads(leader, now) ? now : null;
    }

    /// <summary>Asks a leader to change the members. Whether it has done so shows in its next status.</summary>
    public Task ChangeAsync(NodeStatus leader, MembersChange change) =>
        AskAsync(leader, new ChangeMembers(change) { Cluster = leader.ClusterId });

    private Task<object?> AskAsync(NodeStatus node, object message) =>
        process.AskNodeAsync(node.GroupId, node.NodeId, message, Timeout);
}
