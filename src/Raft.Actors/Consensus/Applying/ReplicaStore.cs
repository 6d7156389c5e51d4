using System.IO.Hashing;
using System.Text;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Storage;
using Raft.Actors.Stores;
using Raft.Actors.Tables;

namespace Raft.Actors.Applying;

/// <summary>
/// What the node knows of its state store: whether the one on disk belongs to its journal, how to read a snapshot from it, and
/// which others can go (docs/design/state-store.md).
/// </summary>
/// <param name="settings">The node's settings.</param>
/// <param name="folder">Where the stores are; null if the node can have none.</param>
internal sealed class ReplicaStore(RaftSettings settings, IStoreFolder? folder)
{
    private StoreTurns? _turns;

    /// <summary>The store with the state, or with the first part of the snapshot that is being restored.</summary>
    private IOrderedStore? _current;

    /// <summary>The store that the newest snapshot on disk names, or into which it is restored.</summary>
    private long _named;
    private bool _hasWritten;
    private bool _isClean;

    /// <summary>Why the node has no state although it has a journal, as a clause; null if it has one.</summary>
    public string? Loss { get; private set; }

    /// <summary>The size of the state as a snapshot at the last commit, in bytes; 0 before the first whole one.</summary>
    public long SnapshotBytes { get; private set; }

    /// <summary>About the size of the last commit, in bytes.</summary>
    public long CommitBytes { get; private set; }

    public bool TakesCheckpoints => _turns is not null && folder!.IsDurable;

    /// <summary>Where the stores are; null if the node can have none.</summary>
    public IStoreFolder? Folder => folder;

    /// <summary>
    /// Returns the id of the store into which a snapshot is restored. It follows from the snapshot, so the next start finds what
    /// an interrupted one has restored.
    /// </summary>
    public static long IdOf(StoredSnapshot snapshot, ClusterId cluster) => snapshot.IsCheckpoint
        ? snapshot.Store
        : (long)XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{cluster} {snapshot.Last.Index} {snapshot.Parts.Hash}")) | 1;

    /// <returns>What the state machine's actor needs; null if the state can't have a store.</returns>
    public StoreSetup? Start(IActorContext node, Capabilities machine, UnusedNumbers numbers)
    {
        if (folder is null || machine.Stored is null) return null;
        _turns = new StoreTurns(node.Self, node.System.Scheduler, folder.Run);
        return new StoreSetup(folder, numbers.Next() + 1, settings.StateStoreAfterBytes);
    }

    /// <summary>Opens the store that continues the journal's snapshot. A checkpoint without one means a loss.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="cluster">The node's cluster.</param>
    /// <param name="termAt">The term of each entry of the log.</param>
    /// <returns>Null if there is no such store.</returns>
    public OpenStore? Open(StoredSnapshot snapshot, ClusterId cluster, Func<LogIndex, Term?> termAt)
    {
        _named = IdOf(snapshot, cluster);
        if (!snapshot.IsCheckpoint && !TakesCheckpoints) return null;
        if (_turns is null)
            throw new NodeHaltedException(
                "its state is in a state store, which this state machine or this journal does not use. Start it as before, with "
                + "raft.state-store = cache, so that it moves the state back into its journal.");
        try
        {
            _current = folder!.Open(_named) ?? throw new DamagedStoreException("it is missing");
            var record = CommitRows.RecordIn(_current) ?? throw new DamagedStoreException("it is empty");
            if (ProblemOf(record, snapshot, termAt) is { } problem) throw new DamagedStoreException(problem);
            SnapshotBytes = record.RestoredBytes > 0 ? 0 : record.StartBytes + record.RowBytes;
            return new OpenStore(_current, record);
        }
        catch (DamagedStoreException e)
        {
            Close();
            if (snapshot.IsCheckpoint) Loss = $"its state store can't be used, because {e.Message}";
            return null;
        }
        catch (IOException e)
        {
            throw StateLostException.OfStore(e);
        }
    }

    public void OnCommitted(StoreCommitted committed) =>
        (_current, SnapshotBytes, CommitBytes) =
            (committed.Store, committed.Record.StartBytes + committed.Record.RowBytes, committed.Bytes);

    /// <summary>Whether the state is not where the newest snapshot says, and a further one would put that right.</summary>
    public bool NeedsSnapshotAfter(StoredSnapshot? newest) =>
        _current is not null && SnapshotBytes > 0 && (newest?.Store ?? 0) != (TakesCheckpoints ? _current.Id : 0);

    /// <summary>Returns the state of a snapshot, or a later one, for others to read; null if the node does not have it.</summary>
    public ISnapshotSource? Read(StoredSnapshot? snapshot)
    {
        if (snapshot is not { IsCheckpoint: true }) return snapshot;
        try
        {
            return _current?.Id == snapshot.Store ? new StreamedSnapshot(_current, _turns!, settings.SnapshotChunkBytes) : null;
        }
        catch (ObjectDisposedException)
        {
            // The state machine has stopped, and so will the node.
            return null;
        }
        catch (IOException e)
        {
            throw StateLostException.OfStore(e);
        }
    }

    /// <summary>A snapshot in the journal replaces the state. The state machine closes the store when it gets there.</summary>
    public void OnInstalled() => (_current, Loss, CommitBytes) = (null, null, 0);

    /// <summary>A snapshot is on disk.</summary>
    public void OnSaved(StoredSnapshot snapshot, ClusterId cluster)
    {
        (_named, _isClean) = (IdOf(snapshot, cluster), false);
        DeleteOthers();
    }

    /// <summary>
    /// The journal has taken a write. Until then, a checkpoint of the previous start could still reach it, and name any store.
    /// </summary>
    public void OnWritten()
    {
        _hasWritten = true;
        DeleteOthers();
    }

    /// <summary>Deletes the stores that neither the journal nor the state machine needs.</summary>
    public void DeleteOthers()
    {
        if (_hasWritten && !_isClean) _isClean = folder?.DeleteAllBut(_named, _current?.Id ?? 0) ?? true;
    }

    public void Close()
    {
        _current?.Dispose();
        _current = null;
    }

    /// <summary>An entry that the log has with the same term is the same entry, after the same others (Raft §5.3).</summary>
    private static string? ProblemOf(StoreCommit record, StoredSnapshot snapshot, Func<LogIndex, Term?> termAt)
    {
        if (record.Format > CommitRows.Format)
            throw new NodeHaltedException("its state store needs a newer release. Start it with that one.");
        var last = record.LastEntry();
        return last.Index < snapshot.Last.Index || (record.RestoredBytes > 0 && snapshot.IsCheckpoint)
                ? $"it is older than the journal, which has dropped the entries up to {snapshot.Last.Index}"
            : termAt(last.Index) != last.Term ? $"it is newer than the journal, which lacks its entry {last.Index}"
            : null;
    }
}
