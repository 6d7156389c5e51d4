using Akka.Event;
using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>
/// Keeps the state store and the journal in step (docs/design/state-store.md): the store gets no entry that the journal could
/// lose, and a node that has lost its store keeps its log and its vote.
/// </summary>
internal sealed class StoreHandler(
    NodeContext node, IRaftState state, DurableJournal journal, StateMachineLink machine, NodeSnapshots snapshots,
    SnapshotInstaller installer)
{
    private static readonly TimeSpan CheckpointPause = TimeSpan.FromSeconds(1);

    private TimeSpan _checkpointDue;

    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case CommitWanted wanted when wanted.Index > (state.RenumberedTo?.Index ?? state.CommitIndex):
                wanted.Answer(null);
                return true;
            case CommitWanted wanted:
                var hashes = StoreHistory.HashesUpTo(wanted.Index, state.Log);
                journal.WhenDurable(() => wanted.Answer(new CommitConsent(state.Cluster, hashes)));
                return true;
            case StoreCommitted committed: OnCommitted(committed); return true;
            case StoreLacksRoom lack: machine.Quota.StoreLacksRoom = lack.IsSo; return true;
            case StoreRoomMeasured room: OnRoomMeasured(room.SpareBytes); return true;
            case CommandsWeighed weighed: machine.Quota.OnWeighed(weighed.Bytes); return true;
            case PartRestored part: OnPartRestored(part); return true;
            case StoreTurn turn: turn.Run(); return true;
            default: return false;
        }
    }

    /// <summary>
    /// Replaces the journal's copy of the state by a checkpoint, or the other way round, if the state is no longer where it
    /// belongs. A recovery takes its own snapshot, once it has applied its whole log.
    /// </summary>
    public void MoveState()
    {
        var isDue = node.Settings.SnapshotAfterBytes > 0 && machine.Store.NeedsSnapshotAfter(snapshots.Newest);
        if (isDue && state.DueRecovery is null) snapshots.Request(node.Now);
    }

    /// <summary>The node starts without its state.</summary>
    /// <exception cref="NodeHaltedException">No other node can send it one.</exception>
    public void OnLost()
    {
        if (state.DueRecovery is not null)
            throw new NodeHaltedException(
                $"{machine.Store.Loss}, so it can't continue the cluster. Withdraw the recovery, by deleting the file "
                + "'recovery' in its data folder or by removing the option. Keep its other files, and start it together with "
                + "the nodes that are left, so that it gets a state (docs/operate/lost-majority.md).");
        var isSole = state.Members.Current.All.All(member => member.Node == node.Id);
        if (isSole && machine.Store.Ahead is null)
            throw new NodeHaltedException(
                $"{machine.Store.Loss}, and it can't continue alone without it. Keep its files, and see "
                + "docs/operate/troubleshoot.md#a-state-store-is-lost.");
        var outlook = isSole
            ? "It is the only member, so it needs a journal and a store that belong together (docs/operate/troubleshoot.md)."
            : "It follows and votes, and serves again once another node has sent it a snapshot.";
        node.Logger.Warning("{Node} has lost its state: {Reason}. {Outlook}", node.Id, machine.Store.Loss, outlook);
    }

    /// <summary>
    /// The newest entry that a follower may acknowledge of those up to <paramref name="match"/>. Without a state it keeps all new
    /// entries in memory, and a leader of an earlier release goes on sending them.
    /// </summary>
    public LogIndex Acknowledgeable(LogIndex match) =>
        machine.IsLost && state.Log.BytesInMemory > (2L * node.Settings.LogCacheBytes) + node.Settings.MaxPendingBytes
            ? LogIndex.Zero
            : machine.Acknowledgeable(match);

    private void OnCommitted(StoreCommitted committed)
    {
        machine.OnCommitted(committed);
        installer.OnStoreCommitted(committed);
        MoveState();
    }

    /// <summary>On a full disk a checkpoint commits the deletions at once, and frees the log.</summary>
    private void OnRoomMeasured(long spareBytes)
    {
        if (machine.IsLost) return;
        machine.Store.SpareBytes = spareBytes;
        var isDue = spareBytes < 0 && node.Settings.SnapshotAfterBytes > 0 && state.CommitIndex > snapshots.Index;
        if (isDue && state.DueRecovery is null && node.Now >= _checkpointDue)
        {
            _checkpointDue = node.Now + CheckpointPause;
            snapshots.Request(node.Now);
        }
    }

    private void OnPartRestored(PartRestored part)
    {
        machine.OnPartRestored(part);
        installer.OnPartRestored(part);
    }
}
