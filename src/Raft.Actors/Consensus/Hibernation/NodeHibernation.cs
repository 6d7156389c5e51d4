using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Runtime;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.Storage;
using Raft.Actors.Transfers;

namespace Raft.Actors.Hibernation;

/// <summary>
/// An idle group hibernates: its leader sends no heartbeats, and its followers have no election timeout. The signals between the
/// processes stand for the heartbeats of all such groups (docs/design/groups.md). This is the part of every node.
/// </summary>
internal sealed class NodeHibernation(
    NodeContext node, IRaftState state, DurableJournal journal, DurableSender send, ElectionTimer election,
    NodeSnapshots snapshots, LeadershipTransfer transfer)
{
    private bool _hasProposed;

    public bool MayHibernate => node.Settings is { IsPreVoteOn: true, HibernateAfter.Ticks: > 0 }
        && state.CommitIndex == state.Log.LastIndex
        && journal.DurableIndex == state.Log.LastIndex
        && !snapshots.IsTaking
        && !state.Members.AwaitsReadmission;

    /// <summary>What a follower does if its leader proposes to hibernate.</summary>
    /// <returns>The epoch of this process if the follower hibernates now; otherwise 0.</returns>
    public long HibernateWith(AppendEntries append)
    {
        var signals = node.Peers.Signals;
        if (append.HibernationEpoch == 0 || !MayHibernate || append.PreviousIndex != state.Log.LastIndex) return 0;
        if (signals.HeardAt(append.From, append.HibernationEpoch) is null) return 0;
        node.Timers.Cancel(ElectionTimeout.Instance);
        election.Suspend();
        signals.Monitor.Tell(
            new HibernatesWith(node.Parent, append.From, append.HibernationEpoch, node.Settings.ElectionTimeoutMin));
        return signals.Epoch;
    }

    /// <summary>Returns the epoch with which this node, as the leader, proposes to hibernate.</summary>
    public long OnProposing()
    {
        _hasProposed = true;
        return node.Peers.Signals.Epoch;
    }

    /// <summary>
    /// The signals no longer stand for this node. Its leader may need it for a majority, and if it has led, a follower may
    /// hibernate on without knowing that it has stepped down.
    /// </summary>
    public void OnStopping()
    {
        if (election.IsSuspended || _hasProposed) node.Peers.Signals.BeginEpoch();
    }

    /// <summary>
    /// A hibernating follower wakes up for messages between nodes, for requests, and if the signals of its leader's process end.
    /// Then it needs its leader, so it makes the leader confirm that it leads, which wakes all nodes.
    /// </summary>
    public void WakeUpFor(object message)
    {
        if (!election.IsSuspended) return;
        if (message is not (RaftRpc or Propose or FindLeader or WakeUp
            or ClientQuery { Consistency: not ReadConsistency.Stale })) return;
        var heardAt = state.Leader is { } heard ? node.Peers.Signals.HeardAt(heard) : null;
        if (heardAt is { } at) state.Log.Idle.OnLeaderHeard(state.Term, at);
        var left = election.Resume(heardAt, node.Now, transfer.Preference);
        node.Schedule(ElectionTimeout.Instance, left);
        if (state.Leader is { } leader && (message as RaftRpc)?.From != leader)
            send.WhenTermDurable(
                node.Peers[leader], new RequestReadIndex(state.Cluster, node.Id, state.Term, node.Numbers.Next()));
    }
}
