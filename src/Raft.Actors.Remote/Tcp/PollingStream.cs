using System.Net.Sockets;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// Has the kernel wake a thread that blocks in a read. Once a socket has been used asynchronously, .NET does that through a
/// thread of its own, which costs a second wake-up for each message.
/// </summary>
internal sealed class PollingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    public override int Read(Span<byte> buffer) => buffer.IsEmpty ? 0 : Receive(buffer);

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    private int Receive(Span<byte> buffer)
    {
        Socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
        return Socket.Receive(buffer);
    }
}
