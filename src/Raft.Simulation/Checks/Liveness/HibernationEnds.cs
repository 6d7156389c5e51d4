using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Liveness;

/// <summary>
/// A leader hibernates only when all members have its log. A follower whose leader is down wakes up within the shortest election
/// timeout, which is counted in the signals that its own process sends meanwhile.
/// </summary>
internal sealed class HibernationEnds : Check
{
    /// <summary>Signals for the message to the node, and for the one that is under way.</summary>
    private const int Tolerance = 3;

    private readonly PerNode<Sleep> _sleeps = new();
    private ClusterView? _cluster;

    /// <inheritdoc/>
    public override string Name => "hibernation ends";

    /// <inheritdoc/>
    public override string Source => "docs/design/groups.md, Raft §5.2";

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        _cluster = cluster;
        var (before, after) = (change.Before, change.After);
        if (!after.IsHibernating) _sleeps[change.Node].SignalsWithoutLeader = 0;
        if (!after.IsHibernating || before.IsHibernating || after.Role != RaftRole.Leader) return;
        Examine();
        foreach (var member in cluster.MembersOf(change.Node).All)
        {
            var other = cluster[member.Node];
            if (other.HasLostData || !other.State.IsRunning || other.Log.LastIndex >= after.LastIndex) continue;
            throw Violated(
                $"{change.Node}, leader of term {after.Term}, hibernates with entry {after.LastIndex}",
                $"the log of {other} ends at {other.Log.LastIndex}");
        }
    }

    /// <inheritdoc/>
    public override void OnEncoded(string sender, string receiver, object message, int bytes)
    {
        if (message is not ProcessSignal signal || _cluster is not { } cluster) return;
        var node = cluster[signal.From];
        var sleep = _sleeps[node];
        if (node.State is not { IsRunning: true, IsHibernating: true, Role: RaftRole.Follower, Leader: { } leader }
            || cluster[leader].State.IsRunning)
        {
            sleep.SignalsWithoutLeader = 0;
            return;
        }

        Examine();
        var perInterval = cluster.Nodes.Count - 1;
        var timeout = node.ElectionTimeoutMin ?? cluster.Settings.ElectionTimeoutMin;
        var most = (timeout / cluster.Settings.HeartbeatInterval) + Tolerance;
        if (++sleep.SignalsWithoutLeader > most * perInterval)
            throw Violated(
                $"{node} hibernates, and its leader {leader} is down",
                $"its process has sent {sleep.SignalsWithoutLeader / perInterval} signals to each other process since");
    }

    private sealed class Sleep
    {
        public int SignalsWithoutLeader { get; set; }
    }
}
