using Akka.Actor;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;
using Raft.Actors.Tables;

namespace Raft.Actors.Execution;

/// <summary>What a node gives the committer of its state machine.</summary>
/// <param name="Folder">Where the stores are.</param>
/// <param name="FirstId">The id of a store whose state has not come from a snapshot.</param>
/// <param name="AfterBytes">A smaller state goes to the journal, as long as it has no store.</param>
internal sealed record StoreSetup(IStoreFolder Folder, long FirstId, long AfterBytes);

/// <summary>
/// The only writer of a replica's state store (docs/design/state-store.md). It runs in the state machine's actor, and has one
/// commit under way at a time, while commands go on.
/// </summary>
internal sealed class StoreCommitter
{
    /// <summary>The state machine waits when its changes have so many times its share of the memory.</summary>
    private const int MaxBuffers = 3;

    /// <summary>Under full load a checkpoint comes this soon after a commit, and more commits only slow the group.</summary>
    private static readonly TimeSpan TailPause = TimeSpan.FromSeconds(5);

    /// <summary>Deletions free no space until they are committed, and a group may get no further commands.</summary>
    private static readonly TimeSpan RemovalsWait = TimeSpan.FromSeconds(20);

    /// <summary>The time between two looks at a full disk.</summary>
    private static readonly TimeSpan RoomPause = TimeSpan.FromSeconds(1);

    private readonly StoredState _machine;
    private readonly StoreSetup _setup;
    private readonly StoreTurns _turns;
    private readonly IActorRef _node;
    private readonly ILoggingAdapter _log;
    private readonly IDisposable _share;
    private AttachedStore? _open;
    private long _id;
    private LogPoint _last;
    private LogIndex _committed;
    private long _startBytes;
    private long _stateBytes;

    /// <summary>Null while the state is whole.</summary>
    private RestoreProgress? _restoring;
    private PendingCommit? _commit;
    private AwaitedCheckpoint? _checkpoint;
    private ICancelable? _removalsTimer;
    private ICancelable? _tailPause;
    private ICancelable? _roomTimer;
    private ICancelable? _shortTimer;

    /// <summary>
    /// The cluster of the snapshot that is <see cref="RestoreTarget.IsArriving"/>, until the store has all of it.
    /// </summary>
    private ClusterId? _arriving;
    private bool _isCache;
    private bool _isWanted;
    private bool _isRefused;
    private bool _lacksRoom;

    public StoreCommitter(StoredState machine, StoreSetup setup, IActorContext actor)
    {
        (_machine, _setup, _id, _node, _log) = (machine, setup, setup.FirstId, actor.Parent, actor.GetLogger());
        _turns = new StoreTurns(actor.Self, actor.System.Scheduler, setup.Folder.Run);
        _share = setup.Folder.Join();
        machine.Tables.Cleared = Close;
    }

    /// <summary>Prepares the sessions and effects for a commit, and returns the log time and the hashes.</summary>
    public required Func<Totals, SessionsState> Sessions { private get; init; }

    /// <summary>Learns that a commit has ended, so that the state machine may have room again.</summary>
    public required Action Ended { private get; init; }

    /// <summary>Whether the state machine should get no more until a commit has ended.</summary>
    public bool IsFull => (_open is not null || _arriving is not null) && !_isRefused && Buffered / MaxBuffers >= Limit;

    private CommitPhase Phase =>
        _isRefused ? CommitPhase.Refused
        : _commit is not null ? CommitPhase.Committing
        : _roomTimer is not null ? CommitPhase.WaitingForRoom
        : _restoring is { Done: 0 } ? CommitPhase.WaitingForRows
        : CommitPhase.Ready;

    private long Buffered => _machine.Tables.BufferedBytes;

    /// <summary>Each commit writes the whole head, so it waits for at least as many bytes of rows.</summary>
    private long Limit => Math.Max(_setup.Folder.BufferBytes, _startBytes);

    private bool IsLarge =>
        _setup.Folder.IsDurable && (_open is not null || _arriving is not null || Buffered >= _setup.AfterBytes);

    private bool IsTailDue => (_tailPause is null || _machine.MostlyAppends) && IsLarge
        && Buffered >= Math.Max(_setup.Folder.TailBytes, _startBytes);

    /// <summary>Continues from a store, whose sessions and head the state machine has restored.</summary>
    public void Resume(OpenStore opened)
    {
        var (store, record) = opened;
        Attach(store);
        _machine.Resume(new Totals(record.Totals));
        (_last, _startBytes) = (record.LastEntry(), record.StartBytes);
        if (record.RestoredBytes > 0) _restoring = new(record.RestoredBytes, Left: 0);
        else _committed = _last.Index;
        OnStored(record, reclaimed: 0);
    }

    /// <param name="last">The last applied entry.</param>
    /// <param name="stateBytes">The size of the state, which shows that rows were overwritten by shorter ones.</param>
    public void OnApplied(LogPoint last, long stateBytes = 0)
    {
        var hasShrunk = _machine.Tables.HasRemovals || stateBytes < _stateBytes;
        (_last, _stateBytes) = (last, stateBytes);
        if (_open is not null && hasShrunk) _removalsTimer ??= _turns.Schedule(RemovalsWait, Want);
        if (_open?.Room.IsDue(Buffered) == true) MeasureRoom();
        Continue();
    }

    /// <summary>Commits the state, and then gives the node a checkpoint.</summary>
    /// <param name="capture">The number of the checkpoint's only part.</param>
    /// <returns>False if the journal has to take the whole state.</returns>
    public bool TryBeginCheckpoint(long capture)
    {
        if (_isRefused || !IsLarge || (_open is null && !TryCreate())) return false;
        _checkpoint = new(capture, _last.Index);
        if (_lacksRoom) FailCheckpoint();
        Continue();
        return true;
    }

    /// <summary>A snapshot begins to replace the state. The old store stays for as long as the journal names it.</summary>
    /// <returns>Whether the node still waits for a checkpoint.</returns>
    public bool OnRestoreBegins(RestoreTarget target)
    {
        var isAwaited = _checkpoint is not null;
        (_id, _last, _committed, _startBytes) = (target.Store, target.Last, LogIndex.Zero, 0);
        (_commit, _checkpoint, _isWanted, _isRefused) = (null, null, false, false);
        (_restoring, _arriving) = (new(Done: 0, target.Length), target.IsArriving ? target.Cluster : null);
        return isAwaited;
    }

    /// <summary>
    /// The tables have the rows in the first bytes of the snapshot, and no others; 0 if they can't be committed.
    /// </summary>
    public void OnPartRestored(long bytes, RestoreTarget target)
    {
        _restoring = new(bytes, target.Length - bytes);
        Continue();
    }

    public void OnRestored()
    {
        (_restoring, _isWanted) = (null, _committed < _last.Index && (_open is not null || IsLarge));
        Continue();
    }

    public void Stop()
    {
        Close();
        _removalsTimer?.Cancel();
        _tailPause?.Cancel();
        _roomTimer?.Cancel();
        _shortTimer?.Cancel();
        _share.Dispose();
    }

    private void Want()
    {
        (_removalsTimer, _isWanted) = (null, _open is not null);
        Continue();
    }

    private void EndPause()
    {
        _tailPause = null;
        Continue();
    }

    private void Continue()
    {
        if (Phase != CommitPhase.Ready) return;
        if (_checkpoint is var (capture, index) && _committed >= index)
        {
            _checkpoint = null;
            _node.Tell(Checkpoints.PartOf(capture, _committed, _id));
        }

        var isWanted = _restoring is null && _last.Index > _committed && (_isWanted || _checkpoint is not null || IsTailDue);
        if ((isWanted || Buffered >= Limit) && (_open is null ? TryCreate() : HasRoom(Buffered))) Begin();
    }

    /// <summary>
    /// The node must allow the commit. A leader applies entries that only its followers have on disk, and a recovery applies
    /// some that are not committed; after a crash, the store would be ahead of the log. No journal names the store
    /// of a snapshot that is arriving.
    /// </summary>
    private void Begin()
    {
        var commit = _commit = new PendingCommit(_machine, Sessions, _last, _restoring?.Done ?? 0);
        _tailPause?.Cancel();
        _tailPause = _turns.Schedule(TailPause, EndPause);
        _removalsTimer?.Cancel();
        (_removalsTimer, _isWanted, _machine.Tables.HasRemovals) = (null, false, false);
        if (_arriving is { } cluster) Write(commit, new CommitConsent(cluster, EntryHashes: []));
        else _node.Tell(new CommitWanted(_last.Index, consent => _turns.Post(() => Write(commit, consent))));
    }

    private void Write(PendingCommit commit, CommitConsent? consent)
    {
        if (_commit != commit) return;
        var (store, upkeep, _) = _open!.Value;
        var reclaimed = upkeep.Reclaimed;
        (_isRefused, commit.Record.Cluster) = (consent is null, consent?.Cluster.Value ?? "");
        commit.Record.EntryHashes.Add(consent?.EntryHashes ?? []);
        commit.Record.IsCache = _isCache;
        if (_isRefused) End(commit, isStored: false);
        else _turns.Run(() => commit.WriteTo(store, reclaimed), failure => OnWritten(commit, reclaimed, failure));
    }

    /// <summary>Unless the disk was full, a store that has failed may take no commit until it is opened again.</summary>
    private void OnWritten(PendingCommit commit, long reclaimed, Exception? failure)
    {
        if (_commit != commit) return;
        if (failure is not null && (failure is DamagedStoreException || HasRoom(commit.Bytes)))
            throw StateLostException.OfStore(failure);
        if (failure is null)
        {
            var (store, record) = (_open!.Value.Store, commit.Record);
            (_startBytes, _machine.Tables.Cache.MaxBytes) = (record.StartBytes, _setup.Folder.BufferBytes);
            if (record.RestoredBytes == 0) (_committed, _arriving) = (record.LastEntry().Index, null);
            if (record.RestoredBytes == 0) _node.Tell(new StoreCommitted(store, record, commit.Bytes));
        }

        _isWanted |= failure is not null;
        End(commit, isStored: failure is null, reclaimed);
    }

    private void OnStored(StoreCommit record, long reclaimed)
    {
        _open!.Value.Room.Record = record;
        MeasureRoom();
        _open.Value.Upkeep.OnCommitted(reclaimed);
    }

    /// <summary>A cache keeps no room: the journal has its state, and a start makes a new one.</summary>
    private void MeasureRoom()
    {
        if (_open is not { Room: var room } || !_setup.Folder.IsDurable || _restoring is not null) return;
        room.Measure(Buffered);
        _node.Tell(new StoreRoomMeasured(room.SpareBytes));
        if (room.SpareBytes >= 0) return;
        _shortTimer ??= _turns.Schedule(RoomPause, () =>
        {
            _shortTimer = null;
            MeasureRoom();
            _open?.Upkeep.Merge();
        });
    }

    private void End(PendingCommit commit, bool isStored, long reclaimed = 0)
    {
        _commit = null;
        commit.End(isStored);
        if (isStored) OnStored(commit.Record, reclaimed);
        Continue();
        Ended();
    }

    /// <summary>Without room for all of it, the state stays in memory and in the journal.</summary>
    private bool TryCreate()
    {
        _isRefused |= _setup.Folder.WhyUnusable is not null;
        if (_isRefused || _roomTimer is not null || !HasRoom(Buffered + (_restoring?.Left ?? 0))) return false;
        try
        {
            Attach(_setup.Folder.Create(_id));
            _isCache = !_setup.Folder.IsDurable;
            _log.Info("The state moves into a new state store, for which the disk has room.");
            return true;
        }
        catch (IOException e)
        {
            throw StateLostException.OfStore(e);
        }
    }

    private bool HasRoom(long bytes)
    {
        var (lacked, free) = (_lacksRoom, _setup.Folder.Space.Free);
        _lacksRoom = free < bytes;
        if (_lacksRoom && !lacked)
            _log.Warning("The state store needs {Bytes} bytes, and its disk has {Free}. Changes stay in memory.", bytes, free);
        if (_lacksRoom != lacked) _node.Tell(new StoreLacksRoom(_lacksRoom && _open is not null));
        if (!_lacksRoom) return true;
        FailCheckpoint();
        _roomTimer ??= _turns.Schedule(RoomPause, () =>
        {
            (_roomTimer, _isWanted) = (null, _open is not null || _isWanted);
            if (HasRoom(Buffered + (_restoring?.Left ?? 0))) Continue();
        });
        return false;
    }

    private void FailCheckpoint()
    {
        if (_checkpoint is not null) _node.Tell(new SnapshotFailed("The disk of its state store is full."));
        _checkpoint = null;
    }

    private void Attach(IOrderedStore store)
    {
        var room = new StoreRoom(_setup.Folder, store);
        (_open, _id) = (new(store, new StoreUpkeep(store, room, _turns, _setup.Folder.ScrubPause), room), store.Id);
        _machine.Tables.Cache.MaxBytes = _setup.Folder.BufferBytes;
        _machine.Tables.Attach(store);
    }

    private void Close()
    {
        _open?.Upkeep.End();
        _open?.Store.Dispose();
        (_open, _commit) = (null, null);
    }

    /// <summary>Whether a commit can begin, or why not.</summary>
    private enum CommitPhase
    {
        Ready,

        /// <summary>A commit waits for the node's consent, or is being written.</summary>
        Committing,

        /// <summary>The disk is full, and a timer looks at it again.</summary>
        WaitingForRoom,

        /// <summary>A snapshot is being restored, and no part of it can be committed yet.</summary>
        WaitingForRows,

        /// <summary>The node has refused a commit, or no store can be made. Only the restore of a snapshot ends that.</summary>
        Refused,
    }

    /// <summary>The store in use, with what merges its files and what measures its disk.</summary>
    private readonly record struct AttachedStore(IOrderedStore Store, StoreUpkeep Upkeep, StoreRoom Room);

    /// <summary>The bytes of a snapshot that are restored, and those that are left.</summary>
    private readonly record struct RestoreProgress(long Done, long Left);

    /// <summary>A checkpoint that the node gets as soon as the state up to an index is committed.</summary>
    private readonly record struct AwaitedCheckpoint(long Capture, LogIndex Index);
}
