using System.Buffers;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Execution;

/// <summary>
/// Writes a typed state for nothing whenever the commands since the start have doubled. So a state that can't be stored shows on
/// a developer's machine, and not when the first snapshot is due in production.
/// </summary>
internal sealed class SnapshotTrials(IStateMachine machine)
{
    /// <summary>A larger state also waits for commands of its own size, as a snapshot does.</summary>
    private const int CheapBytes = 64 << 10;

    private long _commands;
    private long _dueAt = 1;
    private long _awaitedBytes;

    /// <summary>Returns whether a trial was due after some applied entries, and has failed.</summary>
    public bool FailsAfter(IReadOnlyList<LogEntry> entries)
    {
        for (var i = 0; i < entries.Count; i++)
        {
            if (entries[i].Kind == EntryKind.Command) _commands++;
            _awaitedBytes -= entries[i].EncodedBytes;
        }

        if (_commands < _dueAt || _awaitedBytes > 0) return false;
        _dueAt = 2 * _commands;
        try
        {
            var written = new ArrayBufferWriter<byte>();
            machine.TakeSnapshot(written);
            _awaitedBytes = written.WrittenCount - CheapBytes;
            return false;
        }
        catch (Exception)
        {
            // The user's code may throw anything; the real snapshot reports it.
            return true;
        }
    }
}
