using System.Buffers;
using System.IO.Hashing;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>
/// Hashes a large state without reading it: the store has the sum of its rows' hashes, so only the head and the rows that are not
/// committed are left. The hash does not depend on which rows those are.
/// </summary>
internal sealed class RowCheck : IStateCheck
{
    private const int RowsPerStep = 256;

    private readonly IStoreView? _view;
    private readonly RowSums _sums;
    private readonly ulong _head;
    private readonly FrozenTables _frozen;
    private readonly IEnumerator<StoreChange> _changes;

    public RowCheck(LogIndex index, StoredState state)
    {
        var head = new ArrayBufferWriter<byte>();
        JoinedCapture.Drain(state.CaptureHead(), head);
        (Index, _head) = (index, XxHash3.HashToUInt64(head.WrittenSpan));
        _view = state.Tables.Store?.OpenView();
        _sums = new RowSums(hash: _view is null ? 0 : CommitRows.RecordIn(_view)?.RowHash ?? 0);
        _frozen = state.Tables.Freeze();
        _changes = _frozen.Changes.TakeWhile(change => change.Key[0] < StateTables.FirstIndex).GetEnumerator();
    }

    public LogIndex Index { get; }

    public bool IsOfRows => true;

    public ulong? HashNext()
    {
        for (var i = 0; i < RowsPerStep; i++)
        {
            if (!_changes.MoveNext()) return _head + _sums.Hash;
            _sums.Apply(_changes.Current, _view);
        }

        return null;
    }

    public void End()
    {
        _changes.Dispose();
        _view?.Dispose();
        _frozen.Release(areStored: false);
    }
}
