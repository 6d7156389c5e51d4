using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Simulation.Checks;
using Raft.Simulation.Checks.Applying;
using Raft.Simulation.Checks.Clients;
using Raft.Simulation.Checks.Commitment;
using Raft.Simulation.Checks.Effects;
using Raft.Simulation.Checks.Elections;
using Raft.Simulation.Checks.Reads;
using Raft.Simulation.Checks.Replication;
using Raft.Simulation.Checks.Sessions;
using Raft.Simulation.Checks.Snapshots;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Scenarios;

/// <summary>
/// A node whose actor says what the test wants. Raft's properties of the whole cluster hold only if all members keep their
/// promises, so their checks end when this one breaks one, or leads with a log that nobody knows. The checks of what each real
/// node does with its messages go on.
/// </summary>
internal sealed class PlayedNode(SimulatedCluster cluster, SimulatedNode node, IActorRef actor) : Player(cluster, node, actor)
{
    private readonly SimulatedNode _node = node;
    private Term _term = node.View.Disk.Term;
    private NodeId? _votedFor = node.View.Disk.VotedFor;
    private (Term Term, LogIndex Index) _last = (node.View.Disk.Log.LastTerm, node.View.Disk.Log.LastIndex);
    private long _attempts;

    public override void Send(SimulatedNode to, object message)
    {
        if (message is not RaftRpc rpc)
            throw new ArgumentException($"The node {_node} can't send {message.GetType().Name}. Create its messages with Rpc.");
        rpc = Complete(rpc, to);
        if (!KeepsPromises(rpc, to.View)) Group.Observer.OnMisled(NeedsAllPromises);
        Transmit(_node.NodeEndpoint, to.NodeEndpoint, rpc);
    }

    protected override void Receive(Machine from, object message)
    {
        if (message is RaftRpc) Tell(from, message);
    }

    private static bool NeedsAllPromises(Check check) => check
        is ElectionSafety or LogMatching or LeaderCompleteness or StateMachineSafety or AppliedPrefixes or NoFalseAlarm
        or CommitAgreement or CommittedIsDurable or CommittedStaysOnDisk or FollowersCommitAfterLeaders or AcknowledgedIsDurable
        or AnsweredResults or OneRequestPerIndex or AppliedOnce or SessionsFollowTheLog or ReadsAreFresh or SnapshotsAreCommitted
        or WatchedChanges or LogTimeKeepsPace;

    private RaftRpc Complete(RaftRpc rpc, SimulatedNode to)
    {
        var journal = _node.View.Disk.Self?.Journal ?? (Group.World.Options.HasOldJournals ? 0 : _node.Number + 1);
        rpc = rpc with
        {
            Cluster = to.View.Disk.Cluster ?? SimulatedNode.SimulatedClusterId,
            From = _node.View.Id,
            Journal = new JournalStamp(journal, Position: 0),
        };
        return rpc switch
        {
            RequestPreVote request => request with { Attempt = ++_attempts },
            AppendAccepted accepted => accepted with
            {
                Features = new FeatureSet(Features.Decisions | Features.Moves | Features.KeyLifetime, Version: int.MaxValue),
                KeepsLeaderFor = _node.Settings.IsPreVoteOn ? _node.Settings.ElectionTimeoutMin : TimeSpan.Zero,
            },
            AppendEntries append => append with { Entries = Timed(append, to.View) },
            _ => rpc,
        };
    }

    /// <summary>Log time never decreases along a log.</summary>
    private LogEntry[] Timed(AppendEntries append, NodeView to)
    {
        Cluster.RequireReadable(append.Entries);
        var previous = append.PreviousIndex;
        var time = previous >= to.Log.FirstIndex && previous <= to.Log.LastIndex ? to.Log[previous].Time : TimeSpan.Zero;
        return [.. append.Entries.Select(entry => entry.Time < time ? entry with { Time = time } : entry)];
    }

    /// <summary>The rules of Figure 2 for a voter and a follower.</summary>
    private bool KeepsPromises(RaftRpc rpc, NodeView to)
    {
        if (rpc.Term > _term && rpc is not (RequestPreVote or PreVoteGranted)) (_term, _votedFor) = (rpc.Term, null);
        switch (rpc)
        {
            case RequestVote when rpc.Term == _term:
                _votedFor ??= _node.View.Id;
                return true;
            case VoteGranted:
                return rpc.Term == _term && (_votedFor ??= to.Id) == to.Id
                    && (to.Log.LastTerm, to.Log.LastIndex).CompareTo(_last) >= 0;
            case AppendAccepted accepted:
                var last = (to.Log.TermAt(accepted.MatchIndex) ?? rpc.Term, accepted.MatchIndex);
                if (last.CompareTo(_last) > 0) _last = last;
                return rpc.Term == _term;
            case AppendRejected:
                return rpc.Term == _term;
            case AppendEntries { Entries.Count: 0 } heartbeat:
                return heartbeat.LeaderCommit <= to.State.CommitIndex;
            default:
                return rpc is not (AppendEntries or InstallSnapshot);
        }
    }
}
