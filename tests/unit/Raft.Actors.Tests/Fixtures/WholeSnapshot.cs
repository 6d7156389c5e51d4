using System.Buffers;
using Raft.Actors.GroupStates;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A snapshot as a node's state machine writes it.</summary>
internal static class WholeSnapshot
{
    /// <summary>Returns the bytes of the sessions and the state.</summary>
    public static ReadOnlyMemory<byte> Of(SessionTable sessions, IStateMachine machine)
    {
        var snapshot = new ArrayBufferWriter<byte>();
        JoinedCapture.Drain(CaptureOf(sessions), snapshot);
        machine.TakeSnapshot(snapshot);
        return snapshot.WrittenMemory;
    }

    /// <summary>Restores the sessions, and leaves the bytes of the state.</summary>
    public static void ReadSessions(SessionTable sessions, ref ReadOnlySequence<byte> snapshot)
    {
        for (var (isFirst, hasMore) = (true, true); hasMore; isFirst = false)
        {
            var part = SnapshotFormat.ReadSessions(ref snapshot)!;
            sessions.Restore(part, isFirst);
            hasMore = part.HasMore;
        }
    }

    /// <summary>Captures what comes before the state.</summary>
    public static IStateCapture CaptureOf(SessionTable sessions) => sessions.Sessions + sessions.Keys == 0
        ? JoinedCapture.Of(SnapshotFormat.RecordOf(sessions.Head()))
        : new JoinedCapture(
            JoinedCapture.Of(SnapshotFormat.Opening(sessions.Head())), sessions.Capture(), sessions.CaptureBriefKeys(),
            JoinedCapture.Of(SnapshotFormat.Closing(sessions.Head())));
}
