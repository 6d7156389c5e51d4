using Akka.Event;
using Raft.Actors.Applying;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Readmission;
using Raft.Actors.Runtime;
using Raft.Actors.SignedLogs;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>
/// Saves the parts of the leader's snapshot, and replaces the log with it when all are on disk (Raft §7, Figure 13:
/// InstallSnapshot RPC, receiver).
/// </summary>
internal sealed class SnapshotInstaller(
    NodeContext node, RaftState state, DurableJournal journal, DurableSender send, StateMachineLink machine,
    NodeSnapshots snapshots, LogCompaction compaction, NodeReadmission readmission, SignedLog? signed)
{
    /// <summary>Whether a snapshot is newer than the commit index, or as new while the node has no state.</summary>
    public bool Needs(LogIndex snapshot) => snapshot > state.CommitIndex || (machine.IsLost && snapshot == state.CommitIndex);

    /// <summary>Handles a part of a snapshot that the node needs.</summary>
    public void OnPart(InstallSnapshot part)
    {
        if (snapshots.Saving is { } own) machine.ContinueSnapshot(own.Capture, isWanted: false);
        var reception = snapshots.Receive(part, journal.LastSequenceNr);
        if (reception.Take(part) is { } taken)
        {
            journal.Append(taken);
            if (reception.IsWhole) journal.WhenDurable(() => OnReceived(reception));
        }

        send.WhenDurable(
            node.Sender,
            new SnapshotReceived(state.Cluster, node.Id, state.Term, part.Last.Index, reception.Wanted, part.Part, part.Round));
    }

    /// <summary>The leader's snapshot is on disk.</summary>
    private void OnReceived(SnapshotReception reception)
    {
        if (snapshots.Reception != reception) return;
        var snapshot = snapshots.OnPartsSaved(reception.Last) with { Signature = reception.Signature };
        if (signed?.IsGenuine(snapshot, reception.Sender) == false || (reception.Hash is { } hash && hash != snapshot.Parts.Hash))
        {
            node.WarnOnce(
                $"{node.Id} received a snapshot of entry {reception.Last.Index} that differs from the leader's. It asks for it "
                + "again.");
            snapshots.GiveUpReception();
            return;
        }

        if (machine.IsLost && state.Log.Contains(snapshot.Last.Index, snapshot.Last.Term)) Refill(snapshot, reception);
        else if (Install(snapshot, reception)) compaction.Complete(snapshot, reception.ReplacedTo, kept: null, reception.Began);
        else return;
        readmission.CheckOwnIncarnation();
    }

    /// <summary>
    /// A node that has lost only its state keeps the entries after the snapshot, which it may have acknowledged (Figure 13, rule
    /// 6). The journal gets them again, in the write that completes the snapshot.
    /// </summary>
    private void Refill(StoredSnapshot snapshot, SnapshotReception reception)
    {
        var last = snapshot.Last;
        node.Logger.Info("{0} term {1}: gets its state back with the snapshot of entry {2}", node.Id, state.Term, last.Index);
        state.Log.Compact(last);
        state.Members.History.Compact(last.Index);
        Restore(snapshot);
        compaction.Complete(snapshot, reception.ReplacedTo, kept: null, reception.Began);
        var after = state.Log.Range(last.Index.Next(), state.Log.LastIndex);
        if (after.Count > 0) journal.Append(new EntriesAppended(after));
        readmission.CheckReadmission();
    }

    /// <summary>
    /// Replaces the whole log, which ends before the snapshot or contradicts it (Figure 13, rule 7). The snapshot is newer than
    /// the commit index, so no committed entry is lost.
    /// </summary>
    /// <returns>False if the log has meanwhile received everything that the snapshot replaces.</returns>
    private bool Install(StoredSnapshot snapshot, SnapshotReception reception)
    {
        var last = snapshot.Last;
        if (last.Index <= state.CommitIndex || state.Log.Contains(last.Index, last.Term))
        {
            snapshots.GiveUpReception();
            return false;
        }

        node.Logger.Info("{0} term {1}: replaces its log, committed up to entry {3}, with the leader's snapshot of entry {2}",
            node.Id, state.Term, last.Index, state.CommitIndex);
        journal.ForgetAfter(state.CommitIndex);
        state.Log.Restart(last);
        state.Members.Restart(reception.Members, reception.Incarnations);
        node.LearnAddresses(state.Members.Current);
        Restore(snapshot);
        readmission.CheckReadmission();
        return true;
    }

    private void Restore(StoredSnapshot snapshot)
    {
        state.CommitIndex = snapshot.Last.Index;
        snapshots.OnInstalled();
        machine.Install(snapshot);
    }
}
