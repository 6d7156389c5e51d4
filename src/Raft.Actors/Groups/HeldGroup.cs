using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>Reaches the leader of a group from this process, for one hold.</summary>
/// <param name="served">The group.</param>
/// <param name="timeout">The time to wait for a leader, and for each answer.</param>
internal sealed class HeldGroup(ServedGroup served, TimeSpan timeout) : IHeldGroup
{
    private readonly IRaftGroup _group = served.Require();
    private NodeStatus? _leader;

    public GroupId Id => served.Id;

    public bool HasCalls => served.HasCalls;

    public async Task<(NodeId Node, Term Term)> FindLeaderAsync(CancellationToken cancellationToken)
    {
        try
        {
            Task<NodeStatus> AskAsync(TimeSpan wait) => _group.GetMembersAsync(wait, cancellationToken);
            _leader = await LeaderSearch.RepeatAsync(AskAsync, timeout, cancellationToken).ConfigureAwait(false);
            return (_leader.NodeId, _leader.Term);
        }
        catch (NoAnswerException e)
        {
            throw new NoAnswerException($"Group {Id}: {e.Message}");
        }
    }

    public async Task<bool> StillLeadsAsync((NodeId Node, Term Term) leader, CancellationToken cancellationToken)
    {
        await _group.Inspection.Nodes.ReadIndexAsync(_leader!, timeout, cancellationToken).ConfigureAwait(false);
        var now = await _group.GetStatusAsync(timeout, leader.Node, cancellationToken).ConfigureAwait(false);
        return (now.Role, now.Term) == (RaftRole.Leader, leader.Term);
    }

    public Task<EffectsHeld> HoldAsync(NodeId leader, HoldEffects hold, CancellationToken cancellationToken) =>
        _group.Inspection.Nodes.AskAsync<EffectsHeld>(leader, hold, timeout, cancellationToken);
}
