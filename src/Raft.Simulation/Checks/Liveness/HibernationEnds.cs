using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Liveness;

/// <summary>
/// A leader proposes hibernation only to members that have its log. A follower whose leader is down wakes up within the shortest
/// election timeout, which is counted in the signals that its own process sends meanwhile.
/// </summary>
internal sealed class HibernationEnds() : Check("hibernation ends", "docs/design/groups.md, Raft §5.2")
{
    /// <summary>Signals for the message to the node, and for the one that is under way.</summary>
    private const int Tolerance = 3;

    private readonly PerNode<int> _signalsWithoutLeader = new();
    private ClusterView? _cluster;

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        _cluster = cluster;
        if (!change.After.IsHibernating) _signalsWithoutLeader[change.Node] = 0;
    }

    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        if (rpc is not AppendEntries { HibernationEpoch: not 0 }) return;
        Examine();
        var other = cluster[receiver];
        if (other.HasLostData || !other.State.IsRunning || other.Log.LastIndex >= sender.State.CommitIndex) return;
        throw Violated(
            $"{sender}, leader of term {rpc.Term}, proposes to hibernate with entry {sender.State.CommitIndex}",
            $"the log of {other} ends at {other.Log.LastIndex}");
    }

    /// <inheritdoc/>
    public override void OnEncoded(string sender, string receiver, object message, int bytes)
    {
        if (message is not ProcessSignal signal || _cluster is not { } cluster) return;
        var node = cluster[signal.From];
        ref var signals = ref _signalsWithoutLeader[node];
        if (node.State is not { IsRunning: true, IsHibernating: true, Role: RaftRole.Follower, Leader: { } leader }
            || cluster[leader].State.IsRunning)
        {
            signals = 0;
            return;
        }

        Examine();
        var perInterval = cluster.Nodes.Count - 1;
        var timeout = node.ElectionTimeoutMin ?? cluster.Settings.ElectionTimeoutMin;
        var most = (timeout / cluster.Settings.HeartbeatInterval) + Tolerance;
        if (++signals > most * perInterval)
            throw Violated(
                $"{node} hibernates, and its leader {leader} is down",
                $"its process has sent {signals / perInterval} signals to each other process since");
    }
}
