using System.Buffers;

namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine with a state of any size. Its snapshots block nothing: it captures the state within milliseconds, and
/// continues to apply commands while the capture is written in parts. It reads a snapshot in parts, too, so no more than a few of
/// them are in memory.
/// </summary>
public interface ICapturingStateMachine : IStateMachine
{
    /// <summary>
    /// Captures the state as it is now. This must take at most a few milliseconds, whatever the size of the state. Whatever later
    /// commands overwrite must be kept for the capture until it is written or disposed. There is one capture at a time, and
    /// none while <see cref="RestoreNext"/> replaces the state. If this method or the capture throws, the node takes no
    /// snapshot this time and continues.
    /// </summary>
    IStateCapture Capture();

    /// <summary>
    /// Replaces the whole state with a snapshot, step by step. Between the first and the last step the state machine gets no
    /// commands and no queries. If it throws, the node stops for good, because it has no state.
    /// </summary>
    /// <param name="snapshot">
    /// The next bytes. Read as many complete records as they contain, and set this to the rest, which is passed again with more
    /// bytes. The bytes may be split anywhere, not only where <see cref="IStateCapture.WriteNext"/> ended. Copy what you keep.
    /// </param>
    /// <param name="isFirst">Whether the snapshot begins here: drop the previous state.</param>
    /// <param name="isLast">Whether the snapshot ends here: no bytes may be left over.</param>
    void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast);

    /// <inheritdoc/>
    void IStateMachine.Restore(ReadOnlySequence<byte> snapshot) => RestoreNext(ref snapshot, isFirst: true, isLast: true);

    /// <inheritdoc/>
    void IStateMachine.TakeSnapshot(IBufferWriter<byte> snapshot) => JoinedCapture.Drain(Capture(), snapshot);
}

/// <summary>
/// The state of a state machine at one moment. The same actor calls the state machine and its capture, one call at a time, so no
/// locks are needed.
/// </summary>
public interface IStateCapture : IDisposable
{
    /// <summary>Writes the next part of the state. Commands and queries wait meanwhile.</summary>
    /// <param name="snapshot">Receives the bytes.</param>
    /// <param name="bytes">How many bytes to write; a little more or less does not matter.</param>
    /// <returns>False if the state is complete.</returns>
    bool WriteNext(IBufferWriter<byte> snapshot, int bytes);
}
