using System.Buffers;
using System.Buffers.Binary;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// Sends messages, each after its length (<see cref="FrameReader"/>). It sends on the caller's thread and never blocks: what the
/// peer is too slow to take waits, up to a limit.
/// </summary>
/// <param name="stream">The connection.</param>
/// <param name="close">Closes the connection.</param>
internal sealed class FrameWriter(Stream stream, Action close)
{
    /// <summary>When so many bytes wait for the peer, Akka.Remote keeps further messages and tries again later.</summary>
    private const int MaxUnsentBytes = 4 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly Queue<ArraySegment<byte>> _unsent = new();
    private long _unsentBytes;
    private bool _isSending;
    private volatile bool _isClosed;

    /// <summary>Sends a message, or keeps it until the peer takes it.</summary>
    /// <returns>False if too much waits already, or if the connection was closed before.</returns>
    public bool Write(ReadOnlySpan<byte> message)
    {
        lock (_lock)
        {
            if (_isClosed || _unsentBytes >= MaxUnsentBytes) return false;
            var length = FrameReader.HeaderBytes + message.Length;
            var frame = ArrayPool<byte>.Shared.Rent(length);
            BinaryPrimitives.WriteInt32LittleEndian(frame, message.Length);
            message.CopyTo(frame.AsSpan(FrameReader.HeaderBytes));
            _unsent.Enqueue(new ArraySegment<byte>(frame, 0, length));
            _unsentBytes += length;
            if (_isSending) return true;
            _isSending = true;
        }

        // If the connection breaks now, the peer may have the message. A caller that tried again could deliver it twice.
        _ = SendAsync();
        return true;
    }

    /// <summary>Completes at once as long as the connection has room.</summary>
    private async Task SendAsync()
    {
        try
        {
            while (TryTake(out var frame))
            {
                await stream.WriteAsync(frame).ConfigureAwait(false);
                ArrayPool<byte>.Shared.Return(frame.Array!);
            }
        }
        catch (Exception e) when (Wire.IsBroken(e))
        {
            _isClosed = true;
            close();
        }
    }

    private bool TryTake(out ArraySegment<byte> frame)
    {
        lock (_lock)
        {
            _isSending = _unsent.TryDequeue(out frame);
            _unsentBytes -= frame.Count;
            return _isSending;
        }
    }
}
