using Akka.Actor;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;

namespace Raft.Actors.Execution;

/// <summary>
/// The work on an open store that no command waits for: it frees the space of deleted rows, and slowly reads all rows, so that
/// damage is found while other replicas are intact.
/// </summary>
internal sealed class StoreUpkeep
{
    /// <summary>With a megabyte in each step, the scrub reads 14 GiB an hour.</summary>
    private static readonly TimeSpan ScrubStep = TimeSpan.FromMilliseconds(250);

    /// <summary>The time between two looks at a backup or a transfer that still reads deleted rows.</summary>
    private static readonly TimeSpan ViewsPause = TimeSpan.FromSeconds(1);

    private static readonly StoreScan AllRows = new([], [byte.MaxValue]) { IsBulk = true };

    private readonly IOrderedStore _store;
    private readonly StoreTurns _turns;
    private readonly TimeSpan _scrubPause;
    private ICancelable _scrub;
    private ICancelable? _viewsTimer;
    private StoreCommit _record = new();
    private bool _isReclaiming;
    private bool _isOver;

    public StoreUpkeep(IOrderedStore store, StoreTurns turns, TimeSpan scrubPause)
    {
        (_store, _turns, _scrubPause) = (store, turns, scrubPause);
        _scrub = turns.Schedule(scrubPause, () => Scrub(AllRows));
    }

    /// <summary>How many of the deleted bytes that the last commit names have been freed since.</summary>
    public long Reclaimed { get; private set; }

    /// <param name="record">The commit.</param>
    /// <param name="reclaimed">What <see cref="Reclaimed"/> was when it began.</param>
    public void OnCommitted(StoreCommit record, long reclaimed)
    {
        (_record, Reclaimed) = (record, Reclaimed - reclaimed);
        Reclaim();
    }

    public void End()
    {
        _isOver = true;
        _scrub.Cancel();
        _viewsTimer?.Cancel();
    }

    /// <summary>That writes the other rows again, so it waits until the deleted ones have a quarter of their size.</summary>
    private void Reclaim()
    {
        var deleted = _record.DeletedBytes - Reclaimed;
        if (_isReclaiming || 4 * deleted <= _record.RowBytes + _record.StartBytes) return;
        _isReclaiming = true;
        if (_store.HasOldViews) _viewsTimer = _turns.Schedule(ViewsPause, () => OnReclaimed(0));
        else Run(_store.Reclaim, () => OnReclaimed(deleted));
    }

    private void OnReclaimed(long bytes)
    {
        (_isReclaiming, Reclaimed) = (false, Reclaimed + bytes);
        if (!_isOver) Reclaim();
    }

    private void Scrub(StoreScan scan)
    {
        StoreScan? rest = null;
        Run(
            () => rest = _store.Scan(scan).Rest,
            () => _scrub = _turns.Schedule(rest is null ? _scrubPause : ScrubStep, () => Scrub(rest ?? AllRows)));
    }

    private void Run(Action work, Action then) => _turns.Run(work, failure =>
    {
        if (_isOver) return;
        if (failure is not null) throw StateLostException.OfStore(failure);
        then();
    });
}
