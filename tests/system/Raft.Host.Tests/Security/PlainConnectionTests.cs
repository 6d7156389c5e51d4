using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Raft.Host.Access;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class PlainConnectionTests
{
    [Theory]
    [InlineData("\u0016\u0003\u0001", "tls")]
    [InlineData("GET", "plain")]
    public async Task The_first_byte_chooses_the_protocol_and_stays_unread(string sent, string protocol)
    {
        var served = "";
        ConnectionDelegate Serve(string name) =>
            async c => served = $"{name} {(await c.Transport.Input.ReadAsync()).Buffer.Length}";
        await using var connection = Connect("10.0.0.1", out var client);
        await client.WriteAsync(sent.Select(c => (byte)c).ToArray());

        await new ProtocolSwitch(Serve("tls"), Serve("plain"), Timeout.InfiniteTimeSpan).OnConnectedAsync(connection);

        Assert.Equal($"{protocol} 3", served);
    }

    [Fact]
    public async Task A_connection_that_sends_nothing_ends()
    {
        var isServed = false;
        Task Serve(ConnectionContext _) => Task.FromResult(isServed = true);
        await using var connection = Connect("10.0.0.1", out _);

        await new ProtocolSwitch(Serve, Serve, TimeSpan.FromMilliseconds(1)).OnConnectedAsync(connection)
            .WaitAsync(TimeSpan.FromMinutes(1));

        Assert.False(isServed);
    }

    [Fact]
    public async Task Plain_connections_have_a_limit_for_each_address_and_one_for_all()
    {
        using var limits = new ClientLimits(new() { MaxConnections = 1 }, maxPlainConnections: 2);
        var end = new TaskCompletionSource();
        var plain = limits.LimitConnections(limits.LimitPlainConnections(_ => end.Task));
        var secure = limits.LimitConnections(_ => end.Task);

        Task[] connections =
        [
            plain(Connect("10.0.0.1", out _)), plain(Connect("10.0.0.1", out _)), plain(Connect("10.0.0.2", out _)),
            plain(Connect("10.0.0.3", out _)), secure(Connect("10.0.0.1", out _)),
        ];

        Assert.Equal(
            "open closed open closed open", string.Join(' ', connections.Select(c => c.IsCompleted ? "closed" : "open")));
        end.SetResult();
        await Task.WhenAll(connections);
    }

    private static DefaultConnectionContext Connect(string from, out PipeWriter client)
    {
        var pipe = new Pipe();
        client = pipe.Writer;
        return new() { RemoteEndPoint = new IPEndPoint(IPAddress.Parse(from), 1), Transport = new Ends(pipe.Reader, client) };
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
