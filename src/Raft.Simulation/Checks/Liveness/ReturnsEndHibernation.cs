using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Liveness;

/// <summary>
/// A leader that hibernates while a member lacks entries wakes up when a signal of that member's process arrives. Otherwise the
/// member might never catch up. The time is counted in the signals that the leader's process sends, because it may be paused.
/// Each such hibernation is one examination.
/// </summary>
internal sealed class ReturnsEndHibernation() : Check("returns end hibernation", "docs/design/groups.md, Raft §5.3")
{
    /// <summary>Heartbeat intervals for the signal to reach the monitor, and for its message to reach the leader.</summary>
    private const int Tolerance = 3;

    private readonly PerNode<Sleep> _sleeps = new();
    private ClusterView? _cluster;

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        _cluster = cluster;
        var sleep = _sleeps[change.Node];
        if (change.After is not { IsRunning: true, IsHibernating: true, Role: RaftRole.Leader } leader)
        {
            (sleep.Behind, sleep.Returned, sleep.Signals) = ([], null, 0);
        }
        else if (!change.Before.IsHibernating)
        {
            sleep.Behind =
            [
                .. cluster.MembersOf(change.Node).All.Select(member => member.Node)
                    .Where(id => cluster[id] is { HasLostData: false } other && other.Log.LastIndex < leader.LastIndex),
            ];
            if (sleep.Behind.Length > 0) Examine();
        }
    }

    /// <inheritdoc/>
    public override void OnSignalDelivered(NodeView receiver, NodeId sender)
    {
        var sleep = _sleeps[receiver];
        if (sleep.Behind.Contains(sender)) sleep.Returned ??= sender;
    }

    /// <inheritdoc/>
    public override void OnEncoded(string sender, string receiver, object message, int bytes)
    {
        if (message is not ProcessSignal signal || _cluster is not { } cluster) return;
        var sleep = _sleeps[cluster[signal.From]];
        if (sleep.Returned is { } member && ++sleep.Signals > Tolerance * (cluster.Nodes.Count - 1))
            throw Violated(
                $"{member} lacks entries, and its process has reached that of its leader {signal.From} again",
                $"{signal.From} still hibernates {Tolerance} heartbeat intervals later");
    }

    private sealed class Sleep
    {
        /// <summary>The members that lacked entries when the leader began to hibernate.</summary>
        public NodeId[] Behind { get; set; } = [];

        /// <summary>The first of them whose signal has arrived since.</summary>
        public NodeId? Returned { get; set; }

        /// <summary>The signals that the leader's process has sent since then.</summary>
        public int Signals { get; set; }
    }
}
