using Akka.Event;
using Raft.Actors.Applying;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Serialization;
using Raft.Actors.SignedLogs;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Bootstrapping;

/// <summary>
/// Continues the state as the only voter of a new cluster, because a majority of the old one is gone for good
/// (docs/design/lost-journals.md). The node applies its whole log and saves the state as a snapshot at the start of a
/// <see cref="NewHistory"/>. The one event that completes the snapshot also names the new cluster, so a crash leaves either the
/// old cluster or the new one. Nodes of the old cluster that return are refused by the cluster's id. <c>serve</c> makes the node
/// a follower of the new cluster.
/// </summary>
internal sealed class ForcedNewCluster(
    NodeContext node, RaftState state, DurableJournal journal, StateMachineLink machine, NodeSnapshots snapshots,
    LogCompaction compaction, SignedLog? signed, Action serve)
{
    /// <summary>A recovery that the journal has is refused at most starts, and nobody needs to know.</summary>
    public void WarnIfRefused()
    {
        if (node.Settings.Recovery is { Refusal: { } why } recovery && recovery.IsDue(node.Id, state.Cluster))
            node.Logger.Warning(
                "{Node} does not recover group {Group} as cluster {Cluster}, because {Reason}. If the other nodes run a newer "
                + "cluster, start this one with an empty journal. Recover anew only if no cluster has a majority.",
                node.Id, node.Settings.Group, recovery.Cluster, why);
    }

    /// <summary>Applies the rest of the log, and takes the snapshot.</summary>
    public void Begin()
    {
        var log = state.Log;
        if (state.CommitIndex < log.LastIndex) machine.Apply(log.Range(state.CommitIndex.Next(), log.LastIndex), []);
        snapshots.Begin();
    }

    /// <summary>The parts of the snapshot are on disk.</summary>
    public void BeginNewLog(ClusterRecovery recovery, SnapshotSaving saving)
    {
        state.Members.Restart(EnterCluster(recovery), incarnations: []);
        (state.Term, state.VotedFor, state.CommitIndex) = (saving.Last.Term, null, saving.Last.Index);
        state.Log.Restart(saving.Last);
        var snapshot = compaction.OwnSnapshot(saving);
        machine.Install(snapshot);
        compaction.Complete(snapshot, saving.ReplacedTo, kept: null, saving.Began);
        serve();
    }

    /// <summary>Without a snapshot, the log can have no gap.</summary>
    public void ContinueOldLog(ClusterRecovery recovery)
    {
        node.Logger.Warning(
            "{Node} could not write a snapshot, so cluster {Cluster} uses indexes again that clients may know from before.",
            node.Id, recovery.Cluster);
        var command = MembersCodec.Encode(EnterCluster(recovery));
        journal.Append(new ClusterRecovered(state.Cluster, state.DueRecoveryNumber));
        state.StartTerm(NewHistory.StartOf(state.Log.Last, state.Term, recovery.Cluster).Term, votedFor: null);
        state.CommitIndex = state.Log.LastIndex;
        var index = state.Log.LastIndex.Next();
        var entry = new LogEntry(index, state.Term, EntryKind.Configuration, command) { Time = state.Log.LastTime };
        if (signed is null) state.Append([entry]);
        else signed.Append([entry]);
        serve();
    }

    private ClusterConfiguration EnterCluster(ClusterRecovery recovery)
    {
        var cluster = recovery.IdOf(state.DueRecoveryNumber);
        var members = MembersPlan.Recover(state.Members.Self, recovery.Others.Where(other => other != node.Id));
        node.Logger.Warning(
            "{Node} continues cluster {Former} as cluster {Cluster} of {Members}", node.Id, state.Cluster, cluster, members);
        state.Members.Recover(cluster, state.DueRecoveryNumber);
        return members;
    }
}
