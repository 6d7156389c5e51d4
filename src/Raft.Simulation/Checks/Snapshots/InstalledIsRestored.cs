using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Snapshots;

/// <summary>
/// A follower that installs its leader's snapshot acknowledges nothing before its state machine is restored from it (hazard
/// 18): its entries are deleted, and if the snapshot can't be read, nothing is left.
/// </summary>
internal sealed class InstalledIsRestored() : Check("installed is restored", "Raft §7, hazard 18")
{
    private readonly PerNode<LogIndex> _installed = new();

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        ref var installed = ref _installed[change.Node];
        if (!change.IsSameIncarnation) installed = LogIndex.Zero;
        else if (change.After.StartIndex > change.Before.CommitIndex) installed = change.After.StartIndex;
    }

    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        var installed = _installed[sender];
        if (rpc is not AppendAccepted accepted || installed == LogIndex.Zero) return;
        Examine();
        if (accepted.MatchIndex > LogIndex.Zero && sender.State.LastApplied < installed)
            throw Violated(
                $"{sender} took a snapshot up to entry {installed}, and has applied {sender.State.LastApplied}",
                $"it told {receiver} that it has everything up to {accepted.MatchIndex}");
    }
}
