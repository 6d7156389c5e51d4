using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Leadership;

/// <summary>A leader makes its successor campaign only after the work of its own process has ended.</summary>
internal sealed class PlannedHandoversNeverOverlap() : Check("planned handovers never overlap", "docs/design/reads.md")
{
    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        if (rpc is not TimeoutNow || sender.IsJobRunning is not { } isRunning) return;
        Examine();
        if (isRunning())
            throw Violated($"{sender} hands its leadership of term {rpc.Term} to {receiver}", "its own work has not ended");
    }
}
