using System.Net;
using System.Net.Sockets;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// Has the kernel wake the thread that blocks in a read, and no other. Once an operation on a socket has had to wait, .NET on
/// Linux watches that socket for good, and each message also wakes its event thread and a thread of the pool. So while a
/// connection opens, it looks at its socket from time to time, and begins only operations that end at once.
/// </summary>
internal sealed class PollingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private const int MaxPauseMilliseconds = 16;

    /// <summary>The pause grows by a millisecond after so many looks, so it stays a small part of the wait.</summary>
    private const int LooksPerPause = 8;

    /// <summary>Whether asynchronous reads wait in .NET, as those of a connection without a thread of its own must.</summary>
    public bool IsWatched { get; set; } = !OperatingSystem.IsLinux();

    /// <summary>Connects a new socket.</summary>
    /// <exception cref="SocketException">Nobody answers.</exception>
    public static async Task ConnectAsync(Socket socket, IPEndPoint remote, CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsLinux())
        {
            await socket.ConnectAsync(remote, cancellationToken).ConfigureAwait(false);
            return;
        }

        socket.Blocking = false;
        try
        {
            socket.Connect(remote);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            await WaitAsync(socket, SelectMode.SelectWrite, cancellationToken).ConfigureAwait(false);
            var error = (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            if (error != 0) throw new SocketException(error);
        }

        socket.Blocking = true;
    }

    public override int Read(Span<byte> buffer) => buffer.IsEmpty ? 0 : Receive(buffer);

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        IsWatched ? base.ReadAsync(buffer, cancellationToken) : ReadWhenReadyAsync(buffer, cancellationToken);

    private static async Task WaitAsync(Socket socket, SelectMode mode, CancellationToken cancellationToken)
    {
        for (var looks = 0; !socket.Poll(TimeSpan.Zero, mode); looks++)
        {
            var pause = Math.Min(1 + (looks / LooksPerPause), MaxPauseMilliseconds);
            await Task.Delay(pause, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<int> ReadWhenReadyAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await WaitAsync(Socket, SelectMode.SelectRead, cancellationToken).ConfigureAwait(false);
        return await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
    }

    private int Receive(Span<byte> buffer)
    {
        Socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
        return Socket.Receive(buffer);
    }
}
