using System.Buffers;
using Raft.Actors.Protocol;
namespace Raft.Actors.StateMachines;

/// <summary>A snapshot that is written in parts, while the state machine continues.</summary>
/// <param name="capture">The number of the capture.</param>
/// <param name="index">Last index applied when the state was captured.</param>
/// <param name="state">The sessions, the effects and the state at that moment.</param>
/// <param name="partBytes">Size of a part in bytes.</param>
internal sealed class SnapshotWriting(long capture, LogIndex index, IStateCapture state, int partBytes)
{
    public long Capture { get; } = capture;

    /// <summary>Size of all parts in bytes.</summary>
    public long Length { get; private set; }

    /// <summary>Writes the next part.</summary>
    public SnapshotPart WriteNext()
    {
        var part = new ArrayBufferWriter<byte>();
        var isFirst = Length == 0;
        var hasMore = state.WriteNext(part, partBytes);
        Length += part.WrittenCount;
        return new SnapshotPart(Capture, index, part.WrittenMemory, isFirst, IsLast: !hasMore);
    }

    /// <summary>The state is written or not wanted any more.</summary>
    public void End() => state.Dispose();
}
