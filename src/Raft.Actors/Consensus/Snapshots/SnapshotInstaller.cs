using Akka.Event;
using Raft.Actors.Applying;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Readmission;
using Raft.Actors.Runtime;
using Raft.Actors.SignedLogs;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
namespace Raft.Actors.Snapshots;

/// <summary>
/// Saves the parts of another node's snapshot, in the journal or in a new state store, and replaces the log with it when all are
/// on disk (Raft §7, Figure 13: InstallSnapshot RPC, receiver).
/// </summary>
internal sealed class SnapshotInstaller(
    NodeContext node, RaftState state, DurableJournal journal, DurableSender send, StateMachineLink machine,
    NodeSnapshots snapshots, LogCompaction compaction, NodeReadmission readmission, SignedLog? signed)
{
    private ArrivingStore? _arriving;

    /// <summary>Whether a store has got its last part, so that nothing may take its place.</summary>
    public bool IsCompleting => snapshots.Reception is { IsWhole: true, Store: not 0 };

    /// <summary>Whether a snapshot is newer than the commit index, or as new while the node has no state.</summary>
    public bool Needs(LogIndex snapshot) => snapshot >= (machine.NeedsStateAt(state.CommitIndex) ?? state.CommitIndex.Next());

    /// <summary>Handles a part of a snapshot that the node needs.</summary>
    public void OnPart(InstallSnapshot part)
    {
        if (snapshots.Reception?.IsOf(part) != true && !TryBegin(part)) return;
        var (reception, sender) = (snapshots.Reception!, node.Sender);
        if (reception.Store != 0 && _arriving!.IsFull) return;
        var taken = reception.Take(part);
        var wanted = reception.Wanted;
        void Answer() => send.WhenDurable(
            sender, new SnapshotReceived(state.Cluster, node.Id, state.Term, part.Last.Index, wanted, part.Part, part.Round));
        if (taken is not null && reception.Store != 0)
        {
            if (!_arriving!.TryPass(taken, Answer)) Refuse(reception);
            return;
        }

        if (taken is not null) journal.Append(taken);
        if (taken is not null && reception.IsWhole) journal.WhenDurable(() => OnReceived(reception));
        Answer();
    }

    /// <summary>Installs the node's own store that is ahead of its journal, and restarts the node to open it.</summary>
    /// <param name="part">Another member's word that the store's last entry is in its log.</param>
    public void AdoptAhead(InstallSnapshot part)
    {
        if (IsCompleting || machine.Store.Ahead is not var (id, last)
            || (last.Index, last.Term) != (part.Last.Index, part.Last.Term))
            return;
        node.Logger.Info(
            "{0} continues from its state store of entry {1}, which the log of {2} has", node.Id, last.Index, part.From);
        if (snapshots.Saving is { } own) machine.ContinueSnapshot(own.Capture, isWanted: false);
        machine.Store.OnArriving(id, part.From);
        var reception = snapshots.Receive(part with { Last = last }, journal.LastSequenceNr, id);
        _arriving = null;
        journal.Append(ReplicaStore.CheckpointOf(last.Index, id));
        journal.WhenDurable(() =>
        {
            OnReceived(reception);
            journal.WhenDurable(node.Stop);
        });
    }

    public void OnPartRestored(PartRestored part)
    {
        if (part.Store == _arriving?.Reception.Store) _arriving.OnPartRestored();
    }

    /// <summary>If a commit completes the store that was arriving, the journal gets the checkpoint that names it.</summary>
    public void OnStoreCommitted(StoreCommitted committed)
    {
        if (!IsCompleting || _arriving is not { Committed: null, Reception: var reception }
            || committed.Id != reception.Store)
            return;
        _arriving.Committed = committed;
        journal.Append(ReplicaStore.CheckpointOf(reception.Last.Index, reception.Store));
        journal.WhenDurable(() => OnReceived(reception));
    }

    private bool TryBegin(InstallSnapshot part)
    {
        var isForStore = machine.Store.Takes(part);
        if (IsCompleting || (isForStore && !HasRoom(part))) return false;
        if (snapshots.Saving is { } own) machine.ContinueSnapshot(own.Capture, isWanted: false);
        var reception = snapshots.Receive(part, journal.LastSequenceNr, store: isForStore ? node.Numbers.Next() + 1 : 0);
        var target = new RestoreTarget(part.Last, part.Length, reception.Store) { Cluster = state.Cluster, IsArriving = true };
        _arriving = isForStore ? new ArrivingStore(reception, target, machine) : null;
        if (isForStore) machine.Store.OnArriving(reception.Store, part.From);
        return true;
    }

    private bool HasRoom(InstallSnapshot part)
    {
        var room = machine.Store.MakeRoomFor(part);
        snapshots.LacksRoomFor = room == SnapshotRoom.Lacking ? part.Length : null;
        if (room == SnapshotRoom.Lacking) node.WarnOnce(snapshots.Problem!);
        if (room != SnapshotRoom.AfterRestart) return room == SnapshotRoom.Free;
        node.WarnOnce(
            $"{node.Id} has room for the snapshot of {part.From} only in place of its old state, and restarts without it.");
        node.Stop();
        return false;
    }

    private void Refuse(SnapshotReception reception)
    {
        node.WarnOnce(
            $"{node.Id} received a snapshot of entry {reception.Last.Index} that differs from the leader's. It asks for "
            + "it again.");
        snapshots.GiveUpReception();
    }

    /// <summary>The leader's snapshot is on disk.</summary>
    private void OnReceived(SnapshotReception reception)
    {
        if (snapshots.Reception != reception) return;
        var snapshot = snapshots.OnPartsSaved(reception.Last) with { Signature = reception.Signature, Store = reception.Store };
        var differs = !snapshot.IsCheckpoint && reception.Hash is { } hash && hash != snapshot.Parts.Hash;
        if (signed?.IsGenuine(snapshot, reception.Sender) == false || differs)
        {
            Refuse(reception);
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
        state.Log.Compact(last);
        state.Members.History.Compact(last.Index);
        Restore(snapshot);
        compaction.Complete(snapshot, reception.ReplacedTo, kept: null, reception.Began);
        var after = state.Log.Range(last.Index.Next(), state.Log.LastIndex);
        if (after.Count > 0) journal.Append(new EntriesAppended(after));

        // An operator who recovers the cluster stops the node at this line.
        journal.WhenDurable(() => node.Logger.Info(
            "{0} term {1}: gets its state back with the snapshot of entry {2}", node.Id, state.Term, last.Index));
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
        if (!snapshot.IsCheckpoint) machine.Install(snapshot);
        else if (_arriving is not null) machine.Install(snapshot, _arriving.Committed);
    }
}
