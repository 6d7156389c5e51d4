using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>Reaches the leader of a group through this process's node, for one hold.</summary>
/// <param name="group">The node.</param>
/// <param name="timeout">The time to wait for each answer.</param>
internal sealed class HeldGroup(RaftGroup group, TimeSpan timeout) : IHeldGroup
{
    private NodeStatus? _leader;

    public GroupId Id => group.Settings.Group;

    public bool HasCalls => group.HasCalls;

    public async Task<(NodeId Node, Term Term)> FindLeaderAsync(CancellationToken cancellationToken)
    {
        try
        {
            _leader = await group.GetMembersAsync(timeout, cancellationToken).ConfigureAwait(false);
            return (_leader.NodeId, _leader.Term);
        }
        catch (NoAnswerException e)
        {
            throw new NoAnswerException($"Group {Id}: {e.Message}");
        }
    }

    public async Task<bool> StillLeadsAsync((NodeId Node, Term Term) leader, CancellationToken cancellationToken)
    {
        await group.Inspection.ReadIndexAsync(_leader!, timeout, cancellationToken).ConfigureAwait(false);
        var now = await group.GetStatusAsync(timeout, leader.Node, cancellationToken).ConfigureAwait(false);
        return (now.Role, now.Term) == (RaftRole.Leader, leader.Term);
    }

    public Task<EffectsHeld> HoldAsync(NodeId leader, HoldEffects hold, CancellationToken cancellationToken) =>
        group.HoldEffectsAsync(leader, hold, timeout, cancellationToken);
}
