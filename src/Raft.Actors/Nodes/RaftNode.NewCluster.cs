using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>
/// Continues the state as the only voter of a new cluster, because a majority of the old one is gone for good
/// (docs/design/lost-journals.md). The node applies its whole log and saves the state as a snapshot at the start of a
/// <see cref="NewHistory"/>. The one event that completes the snapshot also names the new cluster, so a crash leaves either the
/// old cluster or the new one. Nodes of the old cluster that return are refused by the cluster's id.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>The recovery that the settings ask for, until the node belongs to its cluster.</summary>
    private ClusterRecovery? DueRecovery => _settings.Recovery is { } recovery && recovery.IsDue(Id, Cluster) ? recovery : null;

    private void BeginNewCluster()
    {
        Become(SavingState);
        ReapplyForgotten();
        if (_commitIndex < _log.LastIndex) _machine.Apply(_log.Range(_commitIndex.Next(), _log.LastIndex), []);
        _snapshots.Begin();
    }

    /// <summary>Other messages than those of the journal and the state machine wait, as during the replay.</summary>
    private void SavingState(object message)
    {
        if (message is SnapshotFailed) ContinueOldLog(DueRecovery!);
        if (message is EntriesApplied or PartRestored or SnapshotPart or SnapshotTurnCame or SnapshotFailed or JournalDeadline
            or ReplayedMessage or RecoverySuccess or ReplayMessagesFailure or DeletionDue or DeleteMessagesSuccess
            or DeleteMessagesFailure or Terminated)
            InAnyRole(message);
        else
            Stash.Stash();
        _journal.Flush();
    }

    /// <summary>The parts of the snapshot are on disk.</summary>
    private void BeginNewLog(ClusterRecovery recovery, SnapshotSaving saving)
    {
        _members.Restart(EnterCluster(recovery), incarnations: []);
        (_term, _votedFor, _commitIndex) = (saving.Last.Term, null, saving.Last.Index);
        _log.Restart(saving.Last);
        var snapshot = Signed(_snapshots.OnPartsSaved(saving.Last));
        _machine.Install(snapshot);
        Complete(snapshot, saving.ReplacedTo, kept: null, saving.Began);
        Serve();
    }

    /// <summary>Without a snapshot, the log can have no gap.</summary>
    private void ContinueOldLog(ClusterRecovery recovery)
    {
        Log.Warning(
            "{Node} could not write a snapshot, so cluster {Cluster} uses indexes again that clients may know from before.",
            Id, recovery.Cluster);
        var command = MembersCodec.Encode(EnterCluster(recovery));
        _journal.Append(new ClusterRecovered(recovery.Cluster));
        StartTerm(NewHistory.StartOf(_log.Last, _term, recovery.Cluster).Term, votedFor: null);
        _commitIndex = _log.LastIndex;
        AppendOwn([new(_log.LastIndex.Next(), _term, EntryKind.Configuration, command) { Time = _log.LastTime }]);
        Serve();
    }

    private ClusterConfiguration EnterCluster(ClusterRecovery recovery)
    {
        var members = MembersPlan.Recover(_members.Self, recovery.Others.Where(other => other != Id));
        Log.Warning(
            "{Node} continues cluster {Former} as cluster {Cluster} of {Members}", Id, Cluster, recovery.Cluster, members);
        _members.Recover(recovery.Cluster);
        return members;
    }

    private void Serve()
    {
        StartFollowing();
        Stash.UnstashAll();
    }
}
