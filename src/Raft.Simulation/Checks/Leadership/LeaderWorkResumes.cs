using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Leadership;

/// <summary>
/// A leader that has sent TimeoutNow leases its leadership no more in its term. So if the transfer fails, and work asks for the
/// leadership, the term ends: by a new election, or because no majority answers.
/// </summary>
internal sealed class LeaderWorkResumes() : Check("leader work resumes", "docs/design/reads.md")
{
    /// <summary>Work asks so often within several of the longest election timeouts.</summary>
    private const int MaxRefusals = 40;

    private readonly PerNode<(Term Term, int Refusals)> _transfers = new();

    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        if (rpc is TimeoutNow) _transfers[sender] = (rpc.Term, 0);
    }

    /// <inheritdoc/>
    public override void OnLeadershipRefused(ClusterView cluster, NodeView node)
    {
        if (node.State is not { IsRunning: true, Role: RaftRole.Leader } state) return;
        Examine();
        ref var transfer = ref _transfers[node];
        if (state.Term != transfer.Term || state.IsTransferring || !cluster.MembersOf(node).IsVoter(node.Id)) return;
        if (++transfer.Refusals > MaxRefusals)
            throw Violated(
                $"{node} failed to transfer its leadership of term {state.Term}",
                $"it still leads that term, and has refused work the leadership {transfer.Refusals} times");
    }
}
