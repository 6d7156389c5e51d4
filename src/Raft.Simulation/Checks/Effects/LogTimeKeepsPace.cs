using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Effects;

/// <summary>
/// Timers run in log time. So a new leader's first entry includes the time for which that node heard a leader since its log last
/// changed, or timers would be late; and no more than has passed since the entry before it was made, or they would be early.
/// The check can't observe when a node handles an append: it did so before it answered, and after the round began.
/// </summary>
internal sealed class LogTimeKeepsPace() : Check("log time keeps pace", "docs/design/sessions.md")
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(3);

    private readonly AppendRounds _rounds = new();
    private readonly PerNode<Idle> _idle = new();
    private readonly Dictionary<(LogIndex, Term), TimeSpan> _madeAt = [];
    private (double Slowest, double Fastest) _rates = (1, 1);

    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        Measure(sender);
        _rounds.OnSent(rpc, cluster.Now);
        if (rpc is not AppendAccepted accepted || accepted.MatchIndex != sender.State.LastIndex) return;
        var idle = _idle[sender];
        if (idle.First is not { } first || first.Term != rpc.Term) idle.First = (rpc.Term, cluster.Now);
        else if (_rounds.BeginOf(rpc) - first.At is { } heard && heard > idle.Heard) idle.Heard = heard;
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        var (before, after) = (change.Before, change.After);
        Measure(change.Node);
        if (change.IsSameIncarnation && (before.LastIndex, before.LastTerm) == (after.LastIndex, after.LastTerm)) return;
        if (after is { IsRunning: true, Role: RaftRole.Leader })
        {
            if (change.IsSameIncarnation && before.LastTerm != after.Term) Compare(cluster, change.Node, before);
            for (var index = before.LastIndex.Next(); index <= after.LastIndex; index = index.Next())
                _madeAt.TryAdd((index, after.Term), cluster.Now);
        }

        (_idle[change.Node].First, _idle[change.Node].Heard) = (null, TimeSpan.Zero);
    }

    private void Measure(NodeView node) =>
        _rates = (Math.Min(_rates.Slowest, node.ClockRate), Math.Max(_rates.Fastest, node.ClockRate));

    private void Compare(ClusterView cluster, NodeView leader, NodeState before)
    {
        if (!_madeAt.TryGetValue((before.LastIndex, before.LastTerm), out var madeAt)) return;
        Examine();
        var added = leader.Log.PointAt(before.LastIndex.Next()).Time - leader.Log.PointAt(before.LastIndex).Time;
        var adds = $"{leader} begins term {leader.State.Term} with a log time that is {added} later";
        if (added + Tolerance < _idle[leader].Heard * _rates.Slowest)
            throw Violated($"{leader} heard a leader for {_idle[leader].Heard} after entry {before.LastIndex}", adds);
        if (added - Tolerance > (cluster.Now - madeAt) * _rates.Fastest)
            throw Violated($"entry {before.LastIndex} was made {cluster.Now - madeAt} ago", adds);
    }

    private sealed class Idle
    {
        /// <summary>The node's first answer in a term with its whole log.</summary>
        public (Term Term, TimeSpan At)? First { get; set; }

        /// <summary>For how long it has heard a leader at least.</summary>
        public TimeSpan Heard { get; set; }
    }
}
