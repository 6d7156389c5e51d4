using System.Buffers;
using Raft.Actors.Sessions;

namespace Raft.Actors.StateMachines;

/// <summary>Restores sessions, effects and state machine from a snapshot whose bytes come in parts.</summary>
/// <param name="restore">Restores the next sessions and effects, and learns whether they are the first ones.</param>
/// <param name="machine">The state machine.</param>
internal sealed class SnapshotReading(Action<SessionsState, bool> restore, IStateMachine machine)
{
    private readonly UnreadBytes _unread = new();
    private bool _hasSomeSessions;
    private bool _hasSessions;
    private bool _hasBegun;

    /// <summary>The number of the bytes so far that are not restored yet, because their record is not complete.</summary>
    public long Unread => _unread.All.Length;

    /// <summary>Whether all sessions and effects are restored.</summary>
    public bool HasSessions => _hasSessions;

    /// <summary>Empties a state machine before the sessions are restored, because those go into its tables.</summary>
    public void BeginAtOnce()
    {
        var nothing = ReadOnlySequence<byte>.Empty;
        ((ICapturingStateMachine)machine).RestoreNext(ref nothing, isFirst: true, isLast: false);
        _hasBegun = true;
    }

    /// <summary>Reads the next part.</summary>
    /// <exception cref="FormatException">The bytes are not a snapshot, or it ends too early.</exception>
    public void Read(ReadOnlyMemory<byte> part, bool isLast)
    {
        _unread.Add(part);
        var bytes = _unread.All;
        while (!_hasSessions)
        {
            if (SnapshotFormat.ReadSessions(ref bytes) is not { } next)
            {
                if (isLast) throw new FormatException($"A snapshot ends within its sessions: {bytes.Length} bytes are left.");
                _unread.KeepOnly(bytes);
                return;
            }

            restore(next, !_hasSomeSessions);
            (_hasSomeSessions, _hasSessions) = (true, !next.HasMore);
        }

        if (machine is ICapturingStateMachine stepwise) stepwise.RestoreNext(ref bytes, isFirst: !_hasBegun, isLast);
        else if (isLast) machine.Restore(bytes);
        _hasBegun = true;
        _unread.KeepOnly(bytes);
    }
}
