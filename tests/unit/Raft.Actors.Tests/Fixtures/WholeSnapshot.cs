using System.Buffers;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A snapshot as a node's state machine writes it.</summary>
internal static class WholeSnapshot
{
    /// <summary>Returns the bytes of the sessions and the state.</summary>
    public static ReadOnlyMemory<byte> Of(SessionTable sessions, IStateMachine machine)
    {
        var snapshot = new ArrayBufferWriter<byte>();
        SnapshotFormat.WriteSessions(snapshot, sessions.State(), int.MaxValue);
        machine.TakeSnapshot(snapshot);
        return snapshot.WrittenMemory;
    }
}
