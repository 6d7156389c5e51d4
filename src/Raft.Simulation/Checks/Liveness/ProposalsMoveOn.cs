namespace Raft.Simulation.Checks.Liveness;

/// <summary>
/// The proposals that a leader has accepted are in its log, unless its journal is busy, it is transferring its leadership, or it
/// awaits the commit of an entry: these end with an event that makes the leader continue. Otherwise it would forget the proposals
/// until the client retries.
/// </summary>
internal sealed class ProposalsMoveOn() : Check("proposals move on", "Raft §5.3, hazard 29")
{
    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (change.After is not { IsRunning: true, PendingProposals: > 0 } after) return;
        Examine();
        if (after.AwaitsCommit && after.CommitIndex < after.LastIndex) return;
        if (after is { IsWriting: false, IsDeleting: false, IsTransferring: false })
            throw Violated(
                $"{change.Node}, leader of term {after.Term}, has accepted {after.PendingProposals} proposals that are in no log",
                "its journal neither writes nor deletes, and no leadership transfer is in progress");
    }
}
