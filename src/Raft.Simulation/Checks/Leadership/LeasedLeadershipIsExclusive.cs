using Raft.Actors.Protocol;
using Raft.Actors.Reads;

namespace Raft.Simulation.Checks.Leadership;

/// <summary>
/// While a process works as the leader, because its node leased it the leadership, no other process does, and no node is elected
/// in a newer term. A node may still win the election of an older term, which comes to nothing. The former leader is one of the
/// majority on which the lease rests, so it gives no vote meanwhile.
/// </summary>
internal sealed class LeasedLeadershipIsExclusive() : Check("leased leadership is exclusive", "dissertation §6.4.1, hazard 13")
{
    private readonly List<(NodeView Leader, Term Term, Func<bool> IsValid)> _leases = [];

    /// <inheritdoc/>
    public override void OnLeadershipLeased(NodeView node, LeadershipLease lease, Func<bool> isValid)
    {
        Examine();
        _leases.RemoveAll(old => old.Leader == node || !old.IsValid());
        if (_leases.Count > 0)
            throw Violated(
                $"{_leases[0].Leader} leased the leadership of term {_leases[0].Term}",
                $"{node} leases that of term {lease.Term} meanwhile");
        _leases.Add((node, lease.Term, isValid));
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (change.After.VotedFor is { } candidate && candidate != change.Before.VotedFor && change.IsSameIncarnation
            && _leases.Exists(lease => lease.Leader == change.Node && lease.IsValid()))
            throw Violated(
                $"{change.Node} leased its leadership", $"it votes for {candidate} in term {change.After.Term} meanwhile");
        if (change.After.Role != RaftRole.Leader || change.Before.Role == RaftRole.Leader) return;
        foreach (var (leader, term, isValid) in _leases)
        {
            if (leader != change.Node && change.After.Term > term && isValid())
                throw Violated(
                    $"{leader} leased the leadership of term {term}",
                    $"{change.Node} leads in term {change.After.Term} meanwhile");
        }
    }
}
