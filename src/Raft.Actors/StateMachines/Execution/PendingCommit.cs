using System.Buffers;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;
using Raft.Actors.Tables;

namespace Raft.Actors.Execution;

/// <summary>
/// The whole state after one entry, as far as the store lacks it: rows, head, totals, sessions, effects, hashes and the entry
/// itself. All of it is taken in one turn between two entries and written in one commit, so no part can be ahead of another.
/// </summary>
internal sealed class PendingCommit
{
    private readonly SessionsState _sessions;
    private readonly IStateCapture _head;
    private readonly FrozenTables _rows;

    /// <param name="machine">The state machine.</param>
    /// <param name="sessions">Prepares the rest of the group's state, and returns what is not in rows.</param>
    /// <param name="last">The last applied entry, or that of the snapshot that is being restored.</param>
    /// <param name="restoredBytes">How much of that snapshot the state has; 0 if it is whole.</param>
    public PendingCommit(StoredState machine, Func<Totals, SessionsState> sessions, LogPoint last, long restoredBytes)
    {
        Record = new StoreCommit
        {
            Index = last.Index.Value,
            Term = last.Term.Value,
            Time = last.Time.Ticks,
            RestoredBytes = restoredBytes,
        };
        machine.Summarize(new Totals(Record.Totals));
        _sessions = sessions(new Totals(Record.OwnTotals));
        _head = _sessions.HasMore
            ? new JoinedCapture()
            : new JoinedCapture(JoinedCapture.Of(SnapshotFormat.Closing(_sessions)), machine.CaptureHead());
        (Bytes, _rows) = (machine.Tables.BufferedBytes, machine.Tables.Freeze());
    }

    /// <summary>It is complete once the commit is written.</summary>
    public StoreCommit Record { get; }

    /// <summary>About the size of the rows.</summary>
    public long Bytes { get; }

    /// <summary>Writes the commit, on another thread.</summary>
    /// <param name="store">The store.</param>
    /// <param name="reclaimed">How many deleted bytes were freed since the previous commit.</param>
    public void WriteTo(IOrderedStore store, long reclaimed)
    {
        var head = new ArrayBufferWriter<byte>();
        JoinedCapture.Drain(_head, head);
        var start = new SnapshotStart(SnapshotRecords.ToArray(SnapshotFormat.Opening(_sessions)), head.WrittenMemory);
        using var before = store.OpenView();
        store.Commit(CommitRows.Of(Record, start, _rows.Changes, before, reclaimed));
    }

    /// <inheritdoc cref="FrozenTables.Release"/>
    public void End(bool isStored) => _rows.Release(isStored);
}
