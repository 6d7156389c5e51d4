using Akka.Actor;
using Akka.Event;
using Raft.Actors.Deciding;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Reads;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Transfers;

namespace Raft.Actors.Hibernation;

/// <summary>
/// The leader of an idle group proposes to hibernate, and wakes the group when it is used. Members that are absent need not
/// agree; the group wakes when one of them returns.
/// </summary>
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

    /// <summary>Whether nothing is under way, and the members that are present have everything and are a majority.</summary>
    private bool IsSettled =>
        own.MayHibernate && !transfer.IsUnderWay && snapshots.Outgoing is null && !state.Members.Current.IsChanging
        && leader.Followers.All(f => f.Value is { CatchUp: null, Removed: null } && (IsAbsent(f.Key) || IsReady(f.Key, f.Value)))
        && IsMajorityPresent;

    private bool IsMajorityPresent => state.Members.Current.VoterIds is var voters
        && voters.Count(voter => voter == node.Id || !IsAbsent(voter)) >= Majority.Of(voters.Length);

    /// <summary>Notes whether a message uses the group.</summary>
    /// <returns>Whether it has woken the group, so that heartbeats are due.</returns>
    public bool WakesUpFor(object message)
    {
        if (!IsUse(message) && !IsFromAbsent(message)) return false;
        OnUsed();
        if (!leader.IsHibernating) return false;
        node.Logger.Debug("{Node} term {Term}: wakes its group up", node.Id, state.Term.Value);
        WakeUp(node.Now);
        return true;
    }

    /// <summary>
    /// Proposes to hibernate with the next heartbeats, if the group is idle and settled. Followers that do not agree in time get
    /// heartbeats again, which also wakes the others.
    /// </summary>
    /// <returns>The epoch of this process; 0 if the group does not hibernate now.</returns>
    public long Propose()
    {
        if (node.Now - _usedAt < node.Settings.HibernateAfter || !IsSettled) return 0;
        _proposal ??= (leader.Rounds.Newest, node.Now);
        if (node.Now - _proposal.Value.At <= node.Settings.ElectionTimeoutMin) return own.OnProposing();
        OnUsed();
        return 0;
    }

    /// <summary>A follower hibernates. If all do that are present, the leader does, too.</summary>
    public void OnHibernates(Progress progress, AppendAccepted reply)
    {
        progress.Hibernates = (reply.Round, reply.HibernationEpoch);
        if (_proposal is not { } proposal || !IsSettled) return;
        NodeId[] absent = [.. leader.Followers.Keys.Where(IsAbsent)];
        if (leader.Followers.Any(f => f.Value.Hibernates.Round < proposal.Round && !absent.Contains(f.Key))) return;
        (leader.IsHibernating, _proposal) = (true, null);
        heartbeats.StopHeartbeatTimer();
        foreach (var (peer, follower) in leader.Followers)
        {
            follower.IsHibernating = !absent.Contains(peer);
            node.Peers.Signals.Monitor.Tell(follower.IsHibernating
                ? new HibernatesWith(node.Parent, peer, follower.Hibernates.Epoch, node.Settings.ElectionTimeoutMin)
                : new HibernatesWithout(node.Parent, peer));
        }

        AwaitDeadNodeTimeout(absent, proposal.At);
        var since = node.Now;
        node.Telemetry.Gauges?.OnHibernates(() => node.Now - since);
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

    /// <summary>An answer shows that a member is back, also if its process sends no signals.</summary>
    private bool IsFromAbsent(object message) => leader.IsHibernating && message is AppendAccepted reply
        && leader.Followers.GetValueOrDefault(reply.From) is { IsHibernating: false };

    private void OnUsed() => (_usedAt, _proposal) = (node.Now, null);

    private bool IsReady(NodeId follower, Progress progress) =>
        progress.Counts && progress.Match == state.Log.LastIndex
        && node.Peers.Signals.Hears(follower, node.Settings.ElectionTimeoutMin, node.Now);

    /// <summary>
    /// Whether both a member and its process are silent. No signal would announce the return of a node whose process runs, and a
    /// process with one group answers without sending signals.
    /// </summary>
    private bool IsAbsent(NodeId member) =>
        !leader.IsHeard(member, node.Now) && !node.Peers.Signals.Hears(member, node.Settings.ElectionTimeoutMin, node.Now);

    /// <summary>The leader replaces members that are gone only while it sends heartbeats, so it wakes up for the next.</summary>
    /// <param name="absent">The absent members.</param>
    /// <param name="lookedAt">The time of a heartbeat, which has dealt with those that were gone by then.</param>
    private void AwaitDeadNodeTimeout(NodeId[] absent, TimeSpan lookedAt)
    {
        var timeout = node.Settings.DeadNodeTimeout;
        TimeSpan[] silences = [.. absent.Select(member => leader.SilenceOf(member, lookedAt)).Where(s => s <= timeout)];
        if (timeout > TimeSpan.Zero && silences.Length > 0)
            node.Schedule(Links.WakeUp.Instance, timeout - silences.Max() + node.Settings.HeartbeatInterval);
    }

    /// <summary>
    /// The leader sends heartbeats again. The processes of the followers that hibernated were heard until now. What they promised
    /// in their last answers has expired, so there is no lease before the next round.
    /// </summary>
    private void WakeUp(TimeSpan now)
    {
        leader.IsHibernating = false;
        leader.Rounds.OnPauseEnded(now);
        node.Timers.Cancel(Links.WakeUp.Instance);
        foreach (var progress in leader.Followers.Values)
        {
            if (progress.IsHibernating) progress.OnRound(progress.Round, now);
            progress.IsHibernating = false;
        }
    }
}
