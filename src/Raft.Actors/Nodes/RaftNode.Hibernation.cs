using Akka.Actor;
using Akka.Event;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;

namespace Raft.Actors.Nodes;

/// <summary>
/// An idle group hibernates: its leader sends no heartbeats, and its followers have no election timeout. The signals between the
/// processes stand for the heartbeats of all such groups (docs/design/groups.md).
/// </summary>
internal sealed partial class RaftNode
{
    private bool MayHibernate => _settings is { IsPreVoteOn: true, HibernateAfter.Ticks: > 0 }
        && _commitIndex == _log.LastIndex
        && _journal.DurableIndex == _log.LastIndex
        && !_snapshots.IsTaking
        && !_members.AwaitsReadmission;

    /// <summary>What a follower does if its leader proposes to hibernate.</summary>
    /// <returns>The epoch of this process if the follower hibernates now; otherwise 0.</returns>
    private long HibernateWith(AppendEntries append)
    {
        var signals = _peers.Signals;
        if (append.HibernationEpoch == 0 || !MayHibernate || append.PreviousIndex != _log.LastIndex) return 0;
        if (signals.HeardAt(append.From, append.HibernationEpoch) is null) return 0;
        Timers.Cancel(ElectionTimeout.Instance);
        _election.Suspend();
        signals.Keeper.Tell(
            new HibernatesWith(Context.Parent, append.From, append.HibernationEpoch, _settings.ElectionTimeoutMin));
        return signals.Epoch;
    }

    /// <summary>
    /// A hibernating follower wakes up for messages between nodes, for requests, and if the signals of its leader's process end.
    /// Then it needs its leader, so it makes the leader confirm that it leads, which wakes all nodes.
    /// </summary>
    private void WakeUpFor(object message)
    {
        if (message is not (RaftRpc or Propose or FindLeader or Links.WakeUp
            or ClientQuery { Consistency: not ReadConsistency.Stale })) return;
        var heardAt = _leader is { } heard ? _peers.Signals.HeardAt(heard) : null;
        if (heardAt is { } at) _log.Idle.OnLeaderHeard(_term, at);
        var left = _election.Resume(heardAt, Now, _transfer.Preference);
        Timers.StartSingleTimer(ElectionTimeout.Instance, ElectionTimeout.Instance, left);
        if (_leader is { } leader && (message as RaftRpc)?.From != leader)
            SendWhenTermDurable(_peers[leader], new RequestReadIndex(Cluster, Id, _term, _numbers.Next()));
    }

    /// <summary>Whether a message keeps the group awake; answers to heartbeats, late votes and inspections do not.</summary>
    private static bool IsUse(object message) => message
        is Propose or TakeEffects or LeaseLeadership or TransferLeadership or TransferOnShutdown or ChangeMembers
        or ClientQuery { Consistency: not ReadConsistency.Stale }
        or RaftRpc and not (AppendAccepted or VoteGranted or PreVoteGranted)
        or BootstrapPresence or Links.WakeUp;

    private void OnUsed(LeaderState leader)
    {
        if (!leader.IsHibernating)
        {
            leader.OnUsed(Now);
            return;
        }

        Log.Debug("{Node} term {Term}: wakes its group up", Id, _term.Value);
        leader.OnUsed(Now);
        leader.WakeUp(Now);
        OnHeartbeatDue(leader);
    }

    /// <summary>Proposes to hibernate with the next heartbeats, if the group is idle and every follower has everything.</summary>
    /// <returns>The epoch of this process; 0 if the group does not hibernate now.</returns>
    private long ProposeHibernation(LeaderState leader)
    {
        if (Now - leader.UsedAt < _settings.HibernateAfter || !MayHibernate) return 0;
        var isReady = !_transfer.IsUnderWay && leader.Outgoing is null && !_members.Current.IsChanging
            && leader.Followers.All(f => IsReady(f.Key, f.Value));
        return isReady && leader.ProposeHibernation(Now) ? _peers.Signals.Epoch : 0;
    }

    private bool IsReady(NodeId follower, Progress progress) =>
        progress is { Counts: true, CatchUp: null, Removed: null } && progress.Match == _log.LastIndex
        && _peers.Signals.Hears(follower, _settings.ElectionTimeoutMin, Now);

    /// <summary>A follower hibernates. If all do, the leader does, too.</summary>
    private void OnHibernates(LeaderState leader, Progress progress, AppendAccepted reply)
    {
        progress.Hibernates = (reply.Round, reply.HibernationEpoch);
        if (!MayHibernate || leader.Agreement is not { } others) return;
        leader.Hibernate();
        Timers.Cancel(HeartbeatDue.Instance);
        foreach (var (node, epoch) in others)
            _peers.Signals.Keeper.Tell(new HibernatesWith(Context.Parent, node, epoch, _settings.ElectionTimeoutMin));
        Log.Debug("{Node} term {Term}: its group hibernates", Id, _term.Value);
    }
}
