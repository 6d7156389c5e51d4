using System.IO.Hashing;
using System.Text;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Storage;
using Raft.Actors.Stores;
using Raft.Actors.Tables;

namespace Raft.Actors.Applying;

/// <summary>
/// What the node knows of its state store: whether the one on disk belongs to its journal, how to read a snapshot from it, and
/// which others it supersedes (docs/design/state-store.md).
/// </summary>
/// <param name="settings">The node's settings.</param>
/// <param name="state">Its state.</param>
/// <param name="folder">Where the stores are; null if the node can have none.</param>
/// <param name="log">Its log.</param>
internal sealed class ReplicaStore(RaftSettings settings, IRaftState state, IStoreFolder? folder, ILoggingAdapter log)
{
    private readonly StoreHistory _history = new();
    private readonly StoreCleanup? _cleanup = folder is null ? null : new(settings.NodeId, folder, log);

    /// <summary>The stores whose state the newest snapshot on disk has replaced, and which may still be open.</summary>
    private readonly HashSet<long> _replaced = [];

    /// <summary>The stores that have had the node's state, and that the next snapshot replaces.</summary>
    private readonly HashSet<long> _used = [];

    /// <summary>
    /// The stores that the journal names, but that have outrun it or that a recovery passes over. No new store may replace them.
    /// </summary>
    private readonly HashSet<long> _spared = [];
    private StoreTurns? _turns;

    /// <summary>The store with the state, or with the first part of the snapshot that is being restored.</summary>
    private IOrderedStore? _current;

    /// <summary>The store that the newest snapshot on disk names, or into which it is restored.</summary>
    private long _named;

    /// <summary>The last entry of that snapshot.</summary>
    private LogIndex _saved;

    /// <summary>The newest entry that both a store and the journal had at the start, which shows that it is committed.</summary>
    private LogIndex _replayed;
    private (long Id, LogPoint Last)? _ahead;

    /// <summary>A store that is ahead of the log, although the node has another state that fits the log.</summary>
    private (long Id, LogPoint Last)? _setAside;
    private bool? _hasStoresAtStart;
    private bool _hasWritten;
    private string? _whyDiscarded;

    /// <summary>Why the node has no state although it has a journal, as a clause; null if it has one.</summary>
    public string? Loss { get; private set; }

    /// <summary>Whether the node has left a sound state for a snapshot that arrives. A restart goes back to that state.</summary>
    public bool HasLeftState { get; private set; }

    /// <summary>The store into which a snapshot arrives; 0 for none.</summary>
    public long Arriving { get; private set; }

    /// <summary>A store of this cluster with entries that the journal lacks. A recovery continues from there.</summary>
    public (long Id, LogPoint Last)? Ahead => _ahead ?? (_setAside is { Last: var last } && HasLost(last) ? _setAside : null);

    /// <summary>
    /// Whether a store that is ahead proves the journal to be an old copy: the journal names it, or once had its entries.
    /// </summary>
    public bool HasOutrunJournal { get; private set; }

    /// <summary>The size of the state as a snapshot at the last commit, in bytes; 0 before the first whole one.</summary>
    public long SnapshotBytes { get; private set; }

    /// <summary>About the size of the last commit, in bytes.</summary>
    public long CommitBytes { get; private set; }

    /// <inheritdoc cref="StoreRoom.SpareBytes"/>
    public long SpareBytes { get; set; } = StoreRoom.Plenty;

    public bool TakesCheckpoints => _turns is not null && folder!.IsDurable;

    /// <summary>Where the stores are; null if the node can have none.</summary>
    public IStoreFolder? Folder => folder;

    /// <summary>
    /// Returns the id of the store into which a snapshot is restored. It follows from the snapshot, so the next start finds what
    /// an interrupted one has restored.
    /// </summary>
    public long IdOf(StoredSnapshot snapshot)
    {
        if (snapshot.IsCheckpoint) return snapshot.Store;
        var id = (long)XxHash3.HashToUInt64(
            Encoding.UTF8.GetBytes($"{state.Cluster} {snapshot.Last.Index} {snapshot.Parts.Hash}")) | 1;
        while (_spared.Contains(id)) id += 2;
        return id;
    }

    /// <summary>Returns the only part of a checkpoint that names a store which the state machine has not committed to.</summary>
    public static SnapshotPartSaved CheckpointOf(LogIndex last, long store) =>
        new(last, Offset: 0, Checkpoints.PartOf(capture: 0, last, store).Bytes);

    /// <returns>What the state machine's actor needs; null if the state can't have a store.</returns>
    public StoreSetup? Start(IActorContext node, Capabilities machine, UnusedNumbers numbers)
    {
        if (folder is null || machine.Stored is null) return null;
        _turns = new StoreTurns(node.Self, node.System.Scheduler, folder.Run);
        return new StoreSetup(folder, numbers.Next() + 1, settings.StateStoreAfterBytes);
    }

    /// <inheritdoc cref="StoreHistory.OnForgotten"/>
    public void OnForgotten(LogEntry entry)
    {
        if (_hasStoresAtStart ??= folder?.ClosedIds.Count > 0) _history.OnForgotten(entry);
    }

    /// <inheritdoc cref="StoreHistory.Release"/>
    public void OnRecovered() => _history.Release();

    /// <summary>Whether the log has the last entry of another node's store.</summary>
    public bool IsInLog(LogPoint entry) => _history.IsInLog(entry, state.Log);

    /// <summary>Opens the store that continues the journal's snapshot. A checkpoint without one means a loss.</summary>
    /// <returns>Null if there is no such store.</returns>
    public OpenStore? Open(StoredSnapshot snapshot)
    {
        (_named, _saved) = (IdOf(snapshot), snapshot.Last.Index);
        if (!snapshot.IsCheckpoint && !TakesCheckpoints) return null;
        if (_turns is null && (folder is null || !settings.OnlyReports))
            throw new NodeHaltedException(
                "its state is in a state store, which this state machine or this journal does not use. Start it as before, with "
                + "raft.state-store = cache, so that it moves the state back into its journal.");
        try
        {
            var record = Open(_named, snapshot);
            SnapshotBytes = record.RestoredBytes > 0 ? 0 : record.SnapshotBytes();
            return new OpenStore(_current!, record);
        }
        catch (DamagedStoreException e)
        {
            Close();
            if (snapshot.IsCheckpoint) Loss = $"its state store can't be used, because {e.Message}";
            else if (_spared.Contains(_named)) return Open(snapshot);
            else if (folder!.ClosedIds.Contains(_named) && folder.WhyUnusable is null)
                log.Info(
                    "{Node} replaces the state store {Path} by the snapshot in its journal, because {Reason}.",
                    settings.NodeId, folder.FilesOf(_named).Path, e.Message);
            return null;
        }
        catch (IOException e)
        {
            throw StateLostException.OfStore(e);
        }
    }

    /// <summary>Looks for a store that shows the journal to be an old copy, although the journal does not name it.</summary>
    public void FindAhead()
    {
        foreach (var id in folder?.ClosedIds ?? [])
        {
            if (_cleanup!.RecordOf(id) is not { RestoredBytes: 0 } record || record.Cluster != state.Cluster.Value) continue;

            // If the journal's own store fits it, another one does not prove it to be an old copy.
            if (_current is not null && IsAhead(record))
            {
                if (!(_setAside?.Last.Index >= record.LastEntry().Index)) _setAside = (id, record.LastEntry());
                continue;
            }

            // A sole voter has gone on without a store that is pinned.
            if (folder!.IsPinned(id) && Loss is null && !state.Members.AwaitsReadmission && !state.Members.OtherVoters.Any())
                continue;
            var isAhead = NoteIfAhead(id, record);
            if (folder.IsPinned(id)) continue;

            // A snapshot that had just arrived has no hashes: a commit takes them from the node's own log.
            if (isAhead) HasOutrunJournal |= record.EntryHashes.Count > 0;
            else _replayed = LogIndex.Max(_replayed, record.LastEntry().Index);
        }
    }

    /// <summary>Opens <see cref="Ahead"/> in place of the state that the journal has.</summary>
    public OpenStore OpenAhead()
    {
        // Nothing proves that the two stores have one history, so the one that fits the journal is kept.
        if (_current is { Id: var fitting } && _used.Remove(fitting)) _spared.Add(fitting);
        Close();
        try
        {
            _current = folder!.Open(Ahead!.Value.Id) ?? throw new DamagedStoreException("it is missing");
            _used.Add(_current.Id);
            (Loss, _ahead, _setAside) = (null, null, null);
            return new OpenStore(_current, CommitRows.RecordIn(_current)!);
        }
        catch (IOException e)
        {
            throw StateLostException.OfStore(e);
        }
    }

    /// <summary>Whether a restart would give the node a state, because its store is back or can be read again.</summary>
    public bool WouldOpen(StoredSnapshot? snapshot) => HasLeftState
        || (_cleanup!.RecordOf(_named) is { Index: > 0 } record && ProblemOf(record, snapshot!) is null);

    public void OnCommitted(StoreCommitted committed)
    {
        (_current, SnapshotBytes, CommitBytes) =
            (committed.Store, committed.Record.SnapshotBytes(), committed.Bytes);
        _used.Add(_current.Id);
    }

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

    /// <summary>Whether a snapshot goes straight into a new store. In the journal it would take the same room again.</summary>
    public bool Takes(InstallSnapshot part) =>
        TakesCheckpoints && part.Length >= settings.StateStoreAfterBytes && folder!.WhyUnusable is null;

    /// <summary>
    /// Looks for room for a snapshot that another node offers. The node's old stores go first only if that alone makes the room:
    /// the snapshot supersedes them, but may never arrive.
    /// </summary>
    public SnapshotRoom MakeRoomFor(InstallSnapshot part)
    {
        var lacking = part.Length + (part.Length / 8) - folder!.Space.Free;
        if (lacking <= 0) return SnapshotRoom.Free;
        bool IsOlder(long id) => _cleanup!.RecordOf(id) is { } record && record.Index <= part.Last.Index.Value;
        long[] older = [.. _spared.Where(IsOlder).Union(_used).Union(_replaced).Union([Arriving])];
        if (older.Sum(id => folder.FilesOf(id).Bytes) < lacking) return SnapshotRoom.Lacking;
        _whyDiscarded = $"{part.From} sends the newer state of entry {part.Last.Index}, and the disk has no room for both";
        _replaced.UnionWith(older);
        return SnapshotRoom.AfterRestart;
    }

    /// <summary>A snapshot begins to arrive in a new store. The state machine closes the old one, which stays on disk.</summary>
    public void OnArriving(long id, NodeId from)
    {
        HasLeftState |= Loss is null;
        (Arriving, _current, SpareBytes) = (id, null, StoreRoom.Plenty);
        Loss ??= $"the snapshot that {from} has begun to send replaces it";
    }

    /// <summary>A snapshot replaces the state: that of the store which has arrived, or else one in the journal.</summary>
    public void OnInstalled(StoreCommitted? arrived)
    {
        (_current, Loss, CommitBytes, SpareBytes) = (null, null, 0, StoreRoom.Plenty);
        (HasLeftState, _setAside, _ahead, Arriving) = (false, _ahead ?? _setAside, null, 0);
        if (arrived is not null) OnCommitted(arrived);
    }

    /// <summary>A snapshot is on disk.</summary>
    public void OnSaved(StoredSnapshot snapshot)
    {
        (_named, _saved) = (IdOf(snapshot), snapshot.Last.Index);
        _replaced.UnionWith(_used);
        _used.RemoveWhere(id => id != _current?.Id);
        _used.Add(_named);
        _replaced.ExceptWith(_used);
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

    /// <summary>Deletes the stores that the journal supersedes. One without a cluster knows nothing of any store.</summary>
    public void DeleteOthers()
    {
        if (!_hasWritten || _cleanup is null) return;
        foreach (var id in _spared) folder!.Pin(id);
        DeleteReplaced();
        _cleanup.Review(folder!.ClosedIds.Except([_named, Arriving, .. _used, .. _replaced]), WhySuperseded);
    }

    /// <summary>Deletes the stores that the newest snapshot has replaced, as far as the state machine has closed them.</summary>
    public void DeleteReplaced() => _replaced.RemoveWhere(id => _cleanup is null
        || _cleanup.Delete(id, _whyDiscarded ?? $"the snapshot of entry {_saved} has replaced it") || _cleanup.IsGone(id));

    public void Close()
    {
        _current?.Dispose();
        _current = null;
        if (_whyDiscarded is not null) DeleteReplaced();
    }

    private StoreCommit Open(long id, StoredSnapshot snapshot)
    {
        if (!folder!.ClosedIds.Contains(id) && !snapshot.IsCheckpoint) throw new DamagedStoreException("it is missing");
        if (folder.WhyUnusable is { } why)
            throw snapshot.IsCheckpoint
                ? new NodeHaltedException(
                    $"its state is in a state store, and {why}. The data is intact: start it where the library can be loaded.")
                : new DamagedStoreException(why);
        _used.Add(id);
        _current = folder.Open(id) ?? throw new DamagedStoreException("it is missing");
        var record = CommitRows.RecordIn(_current) ?? throw new DamagedStoreException("it is empty");
        if (ProblemOf(record, snapshot) is not { } problem) return record;
        if (NoteIfAhead(id, record))
        {
            HasOutrunJournal = true;
            _used.Remove(id);
            _spared.Add(id);
        }

        throw new DamagedStoreException(problem);
    }

    /// <summary>A store has only committed entries, so a log that contradicts one is the older.</summary>
    private bool NoteIfAhead(long id, StoreCommit record)
    {
        var (last, isAhead) = (record.LastEntry(), IsAhead(record));
        if (isAhead && !(_ahead?.Last.Index >= last.Index)) _ahead = (id, last);
        return isAhead;
    }

    /// <summary>
    /// Whether the journal has lost data and still ends before an entry. Another voter may have lent it an older state.
    /// </summary>
    private bool HasLost(LogPoint entry) => state.Members.AwaitsReadmission && state.Members.OtherVoters.Any()
        && entry.Index > state.Log.LastIndex && entry.Term >= state.Log.LastTerm;

    private string? ProblemOf(StoreCommit record, StoredSnapshot snapshot)
    {
        if (record.Format > CommitRows.Format)
            throw new NodeHaltedException("its state store needs a newer release. Start it with that one.");
        var last = record.LastEntry();
        return last.Index < snapshot.Last.Index || (record.RestoredBytes > 0 && snapshot.IsCheckpoint)
                ? $"it is older than the journal, which has dropped the entries up to {snapshot.Last.Index}"
            : IsInLog(record) ? null
            : last.Index > state.Log.LastIndex ? $"it is newer than the journal, which lacks its entry {last.Index}"
            : $"its entry {last.Index} is not the one in the journal, so the two are from different times or copies of the node";
    }

    private bool IsAhead(StoreCommit record) =>
        record.RestoredBytes == 0 && record.LastEntry().Index > state.Log.Start.Index && !IsInLog(record);

    private bool IsInLog(StoreCommit record) => _history.IsInLog(record, state.Log);

    /// <summary>A store that was ahead is pinned, so that the proof is not sought again.</summary>
    private string? WhySuperseded(long id, StoreCommit record)
    {
        if (IsAhead(record)) folder!.Pin(id);
        if (folder!.IsPinned(id) || !state.Members.IsFormed || record.Cluster != state.Cluster.Value || Loss is not null)
            return null;
        var (last, log) = (record.LastEntry(), state.Log);
        var isInJournal = last.Index <= LogIndex.Max(state.CommittedOnDisk, _replayed) && last.Index >= log.InMemoryAfter.Index
            && IsInLog(record);
        return record.IsCache ? "it is the cache of an earlier start"
            : isInJournal ? $"it ends with entry {last.Index}, which the node has without it"
            : null;
    }
}

/// <summary>Whether the disk can take a snapshot into a new store.</summary>
internal enum SnapshotRoom
{
    Free,

    /// <summary>The node deletes its old stores when it stops, which makes the room.</summary>
    AfterRestart,
    Lacking,
}
