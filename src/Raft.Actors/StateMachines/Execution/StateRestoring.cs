using Raft.Actors.GroupStates;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.Execution;

/// <summary>
/// Replaces the state by that of a snapshot, of a store, or of a store that has the first part of a snapshot and then the rest.
/// </summary>
internal sealed class StateRestoring
{
    private readonly GroupState _state;
    private readonly StateTables? _tables;
    private readonly SnapshotReading _reading;
    private readonly StoreCommitter? _committer;
    private readonly CheckedCommands? _commands;
    private long _bytes;
    private int _unconfirmed;

    /// <param name="state">The group's state.</param>
    /// <param name="machine">The state machine.</param>
    /// <param name="capabilities">What it can do.</param>
    /// <param name="committer">Null if the state can't have a store.</param>
    public StateRestoring(GroupState state, IStateMachine machine, Capabilities capabilities, StoreCommitter? committer)
    {
        (_state, _tables, _commands, _committer) = (state, capabilities.Stored?.Tables, capabilities.Commands, committer);
        _reading = new SnapshotReading(RestoreMetadata, machine);
        if (_tables is not null) _reading.BeginAtOnce();
    }

    /// <summary>The snapshot of which a part was read last.</summary>
    public RestoreTarget Target { get; private set; }

    /// <summary>Whether a start could go on from here. It can't within the state machine's head, which only rows end.</summary>
    private bool IsCommittable => !_reading.HasSessions || _tables?.HasStateRows == true;

    /// <returns>Whether the state is whole.</returns>
    public bool Read(OpenStore opened)
    {
        try
        {
            foreach (var part in CommitRows.StartIn(opened.Store, opened.Record)) _reading.Read(part, isLast: false);
        }
        catch (IOException e)
        {
            throw StateLostException.OfStore(e);
        }

        _committer!.Resume(opened);
        if (opened.Record.Format > 1) _state.Resume(new Totals(opened.Record.OwnTotals));
        _bytes = opened.Record.RestoredBytes;
        if (_bytes == 0) _reading.Read(ReadOnlyMemory<byte>.Empty, isLast: true);
        return _bytes == 0;
    }

    public void Read(RestorePart part)
    {
        Target = part.Target;
        _reading.Read(part.Bytes, part.IsLast);
        if (part.IsLast) return;
        (_bytes, _unconfirmed) = (_bytes + part.Bytes.Length, _unconfirmed + 1);
        _committer?.OnPartRestored(IsCommittable ? _bytes - _reading.Unread : 0, part.Target);
    }

    /// <summary>Returns how many parts to confirm. The node sends more only then, so none is while the store is behind.</summary>
    public int TakeConfirmations()
    {
        if (IsCommittable && _committer is { IsFull: true }) return 0;
        (var parts, _unconfirmed) = (_unconfirmed, 0);
        return parts;
    }

    private void RestoreMetadata(SessionsState part, bool isFirst)
    {
        _state.RestoreSnapshotMetadata(part, isFirst);
        if (isFirst) _commands?.OnRestoring(part.Types);
    }
}
