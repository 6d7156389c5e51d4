using System.Net;
using System.Net.Sockets;
using Raft.Actors.Remote.Tcp;
using Xunit;

namespace Raft.Programs.Tests.Remoting;

/// <summary>A socket on loopback while its connection opens.</summary>
public sealed class PollingStreamTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Socket _server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _client = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public PollingStreamTests() => _server.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    public void Dispose()
    {
        _client.Dispose();
        _server.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_read_that_waits_leaves_the_socket_to_the_event_thread_only_if_that_is_wanted(bool isWanted)
    {
        await using var stream = await ConnectAsync();
        using var peer = await _server.AcceptAsync();
        stream.IsWatched |= isWanted;
        var buffer = new byte[8];

        var read = stream.ReadAsync(buffer).AsTask();
        await peer.SendAsync(new byte[] { 7 });

        Assert.Equal((1, 7), (await read.WaitAsync(Patience), buffer[0]));
        if (OperatingSystem.IsLinux()) Assert.Equal(isWanted, IsInEpoll(_client));
    }

    [Fact]
    public async Task A_read_ends_when_it_is_cancelled_and_when_the_peer_closes()
    {
        await using var stream = await ConnectAsync();
        using var peer = await _server.AcceptAsync();
        using var stop = new CancellationTokenSource();

        var cancelled = stream.ReadAsync(new byte[1], stop.Token).AsTask();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.WaitAsync(Patience));
        var last = stream.ReadAsync(new byte[1]).AsTask();
        peer.Close();

        Assert.Equal(0, await last.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_port_where_nobody_listens_refuses()
    {
        var e = await Assert.ThrowsAsync<SocketException>(
            () => PollingStream.ConnectAsync(_client, (IPEndPoint)_server.LocalEndPoint!, CancellationToken.None));

        Assert.Equal(SocketError.ConnectionRefused, e.SocketErrorCode);
    }

    /// <summary>Linux lists each socket of an epoll instance as <c>tfd: NUMBER events: …</c>.</summary>
    private static bool IsInEpoll(Socket socket) => new DirectoryInfo("/proc/self/fd").GetFiles()
        .Where(file => file.LinkTarget == "anon_inode:[eventpoll]")
        .SelectMany(file => File.ReadLines($"/proc/self/fdinfo/{file.Name}"))
        .Any(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["tfd:", var number, ..]
            && number == $"{socket.Handle}");

    private async Task<PollingStream> ConnectAsync()
    {
        _server.Listen();
        await PollingStream.ConnectAsync(_client, (IPEndPoint)_server.LocalEndPoint!, CancellationToken.None);
        return new PollingStream(_client);
    }
}
