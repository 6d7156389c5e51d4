using Akka.Actor;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;

namespace Raft.Actors.Execution;

/// <summary>
/// The work on an open store that no command waits for: it frees the space of deleted rows, merges small files, and slowly
/// reads all rows, so that damage is found while other replicas are intact.
/// </summary>
internal sealed class StoreUpkeep
{
    /// <summary>
    /// Once it has met a full disk, the engine skips each merge whose input would not fit again, and reports nothing.
    /// </summary>
    private const int MaxUnfinished = 3;

    /// <summary>With a megabyte in each step, the scrub reads 14 GiB an hour.</summary>
    private static readonly TimeSpan ScrubStep = TimeSpan.FromMilliseconds(250);

    /// <summary>The time between two looks at a full disk, or at a backup or a transfer that still reads deleted rows.</summary>
    private static readonly TimeSpan MergePause = TimeSpan.FromSeconds(1);

    private static readonly StoreScan AllRows = new([], [byte.MaxValue]) { IsBulk = true };

    private readonly IOrderedStore _store;
    private readonly StoreRoom _room;
    private readonly StoreTurns _turns;
    private readonly TimeSpan _scrubPause;
    private ICancelable _scrub;
    private ICancelable? _mergeTimer;

    /// <summary>
    /// The size of the files beyond that of the rows after the last merge: indexes, less what compression saves.
    /// </summary>
    private (long Bytes, StoreCommit? At) _overhead;
    private int _unfinished;
    private bool _isMerging;
    private bool _isOver;

    public StoreUpkeep(IOrderedStore store, StoreRoom room, StoreTurns turns, TimeSpan scrubPause)
    {
        (_store, _room, _turns, _scrubPause) = (store, room, turns, scrubPause);
        _scrub = turns.Schedule(scrubPause, () => Scrub(AllRows));
    }

    /// <summary>How many of the deleted bytes that the last commit names have been freed since.</summary>
    public long Reclaimed { get; private set; }

    /// <summary>
    /// A commit during a merge makes overwritten rows look like overhead. So while writes wait for room, only a merge counts that
    /// no commit has followed.
    /// </summary>
    private long Overhead => _room.SpareBytes >= 0 || ReferenceEquals(_overhead.At, _room.Record) ? _overhead.Bytes : 0;

    /// <summary>The room has a new last commit.</summary>
    /// <param name="reclaimed">What <see cref="Reclaimed"/> was when it began.</param>
    public void OnCommitted(long reclaimed)
    {
        Reclaimed -= reclaimed;
        Merge();
    }

    public void End()
    {
        _isOver = true;
        _scrub.Cancel();
        _mergeTimer?.Cancel();
    }

    /// <summary>
    /// Reclaiming writes the other rows again, so it waits until the deleted ones have a quarter of their size. On a tight disk
    /// it waits less, and does not leave overwritten rows to the engine.
    /// </summary>
    private bool IsWorthReclaiming(long deleted) => 4 * deleted > _room.LiveBytes
        || Math.Max(deleted, _store.Bytes - _room.LiveBytes - Overhead) > Math.Max(_room.SpareBytes, _room.LiveBytes / 16);

    /// <summary>Begins a merge if one is due.</summary>
    public void Merge()
    {
        if (_isMerging || _isOver) return;
        var (deleted, record) = (_room.Record.DeletedBytes - Reclaimed, _room.Record);
        var reclaims = IsWorthReclaiming(deleted);
        if (!reclaims && !_store.IsFragmented) return;
        _isMerging = true;
        if (!_room.FitsMerge || (reclaims && _store.HasOldViews)) Pause();
        else if (!reclaims) _turns.Run(_store.Defragment, failure => OnMerged(failure, () => { }));
        else _turns.Run(_store.Reclaim, failure => OnMerged(failure, () => OnReclaimed(deleted, record)));
    }

    private void OnReclaimed(long deleted, StoreCommit before) =>
        (Reclaimed, _overhead) = (Reclaimed + deleted, (_store.Bytes - _room.LiveBytes, before));

    /// <summary>
    /// After an error the engine merges nothing until the store is opened again, which is of no use on a full disk.
    /// </summary>
    private void OnMerged(Exception? failure, Action book)
    {
        if (_isOver) return;
        _unfinished = failure is UnfinishedMergeException ? _unfinished + 1 : 0;
        var isStuck = _unfinished == 0 || (_unfinished >= MaxUnfinished && _room.SpareBytes < 0);
        if (failure is null) book();
        else if (failure is DamagedStoreException || (isStuck && _room.FitsMerge)) throw StateLostException.OfStore(failure);
        if (failure is null) MergeAgain();
        else Pause();
    }

    private void Pause() => _mergeTimer = _turns.Schedule(MergePause, MergeAgain);

    private void MergeAgain()
    {
        _isMerging = false;
        Merge();
    }

    private void Scrub(StoreScan scan)
    {
        StoreScan? rest = null;
        _turns.Run(() => rest = _store.Scan(scan).Rest, failure =>
        {
            if (_isOver) return;
            if (failure is not null) throw StateLostException.OfStore(failure);
            _scrub = _turns.Schedule(rest is null ? _scrubPause : ScrubStep, () => Scrub(rest ?? AllRows));
        });
    }
}
