using Akka.Actor;
using Akka.Event;
using Raft.Actors.Deciding;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Transfers;

namespace Raft.Actors.Hibernation;

/// <summary>The leader of an idle group proposes to hibernate, and wakes the group when it is used.</summary>
internal sealed class LeaderHibernation(
    NodeContext node, IRaftState state, LeaderState leader, IHeartbeats heartbeats, NodeHibernation own,
    LeadershipTransfer transfer, SnapshotSender snapshots)
{
    private (long Round, TimeSpan At)? _proposal;

    /// <summary>
    /// When the group was last used, or last failed to hibernate. An election does not count: when a process starts with a
    /// thousand groups, most of them may hibernate at once.
    /// </summary>
    private TimeSpan _usedAt = node.Now - node.Settings.HibernateAfter;

    /// <summary>The followers' processes, if all followers have answered the proposal by hibernating; otherwise null.</summary>
    private IReadOnlyList<(NodeId Node, long Epoch)>? Agreement =>
        _proposal is { } proposal && leader.Followers.Values.All(f => f.Hibernates.Round >= proposal.Round)
            ? [.. leader.Followers.Select(f => (f.Key, f.Value.Hibernates.Epoch))]
            : null;

    /// <summary>Notes whether a message uses the group.</summary>
    /// <returns>Whether it has woken the group, so that heartbeats are due.</returns>
    public bool WakesUpFor(object message)
    {
        if (!IsUse(message)) return false;
        OnUsed();
        if (!leader.IsHibernating) return false;
        node.Logger.Debug("{Node} term {Term}: wakes its group up", node.Id, state.Term.Value);
        WakeUp(node.Now);
        return true;
    }

    /// <summary>
    /// Proposes to hibernate with the next heartbeats, if the group is idle and every follower has everything. Followers that do
    /// not agree in time get heartbeats again, which also wakes the others.
    /// </summary>
    /// <returns>The epoch of this process; 0 if the group does not hibernate now.</returns>
    public long Propose()
    {
        if (node.Now - _usedAt < node.Settings.HibernateAfter || !own.MayHibernate) return 0;
        var isReady = !transfer.IsUnderWay && snapshots.Outgoing is null && !state.Members.Current.IsChanging
            && leader.Followers.All(f => IsReady(f.Key, f.Value));
        if (!isReady) return 0;
        _proposal ??= (leader.Rounds.Newest, node.Now);
        if (node.Now - _proposal.Value.At <= node.Settings.ElectionTimeoutMin) return node.Peers.Signals.Epoch;
        OnUsed();
        return 0;
    }

    /// <summary>A follower hibernates. If all do, the leader does, too.</summary>
    public void OnHibernates(Progress progress, AppendAccepted reply)
    {
        progress.Hibernates = (reply.Round, reply.HibernationEpoch);
        if (!own.MayHibernate || Agreement is not { } others) return;
        (leader.IsHibernating, _proposal) = (true, null);
        heartbeats.StopHeartbeatTimer();
        foreach (var (peer, epoch) in others)
            node.Peers.Signals.Monitor.Tell(new HibernatesWith(node.Parent, peer, epoch, node.Settings.ElectionTimeoutMin));
        node.Logger.Debug("{Node} term {Term}: its group hibernates", node.Id, state.Term.Value);
    }

    /// <summary>The leader appends an entry of its own. The followers have to agree again after it.</summary>
    public void Interrupt()
    {
        _proposal = null;
        if (!leader.IsHibernating) return;
        heartbeats.StartHeartbeatTimer();
        WakeUp(node.Now);
    }

    /// <summary>Whether a message keeps the group awake; answers to heartbeats, late votes and inspections do not.</summary>
    private static bool IsUse(object message) => message
        is Protocol.Propose or TakeEffects or LeaseLeadership or TransferLeadership or TransferOnShutdown or ChangeMembers
        or ClientQuery { Consistency: not ReadConsistency.Stale }
        or RaftRpc and not (AppendAccepted or VoteGranted or PreVoteGranted)
        or BootstrapPresence or Links.WakeUp or Decided;

    private void OnUsed() => (_usedAt, _proposal) = (node.Now, null);

    private bool IsReady(NodeId follower, Progress progress) =>
        progress is { Counts: true, CatchUp: null, Removed: null } && progress.Match == state.Log.LastIndex
        && node.Peers.Signals.Hears(follower, node.Settings.ElectionTimeoutMin, node.Now);

    /// <summary>
    /// The leader sends heartbeats again. Its followers' processes were heard until now. What they promised in their last answers
    /// has expired, so there is no lease before the next round.
    /// </summary>
    private void WakeUp(TimeSpan now)
    {
        leader.IsHibernating = false;
        leader.Rounds.OnPauseEnded(now);
        foreach (var progress in leader.Followers.Values) progress.OnRound(progress.Round, now);
    }
}
