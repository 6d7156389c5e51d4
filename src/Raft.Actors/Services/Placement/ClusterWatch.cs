using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Notes since when Akka.Cluster has missed each process. Every process does so, and therefore a new planner need not begin to
/// wait anew before it rebuilds replicas.
/// </summary>
internal sealed class ClusterWatch : ReceiveActor
{
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _missed;

    /// <param name="missed">Gets the times.</param>
    public ClusterWatch(ConcurrentDictionary<NodeId, TimeSpan> missed)
    {
        _missed = missed;
        Receive<ClusterEvent.UnreachableMember>(e => OnMissed(e.Member));
        Receive<ClusterEvent.MemberRemoved>(e => OnMissed(e.Member));
        Receive<ClusterEvent.ReachableMember>(e => OnPresent(e.Member));
        Receive<ClusterEvent.IMemberEvent>(e => OnPresent(e.Member), e => e.Member.Status < Akka.Cluster.MemberStatus.Leaving);
        ReceiveAny(_ => { });
        Cluster.Get(Context.System).Subscribe(Self, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
    }

    protected override void PostStop() => Cluster.Get(Context.System).Unsubscribe(Self);

    /// <summary>A process that has restarted elsewhere is a member beside its predecessor for a while.</summary>
    private void OnMissed(Member member)
    {
        var state = Cluster.Get(Context.System).State;
        if (ClusterDirectory.NodeOf(member) is { } node && _missed.Count < NodeDirectory.MaxNodes
            && !state.Members.Except(state.Unreachable).Any(m => !m.Equals(member) && ClusterDirectory.NodeOf(m) == node))
            _missed.TryAdd(node, Context.System.Scheduler.MonotonicClock);
    }

    private void OnPresent(Member member)
    {
        if (ClusterDirectory.NodeOf(member) is { } node) _missed.TryRemove(node, out _);
    }
}
