using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class ClientLimitsTests
{
    [Fact]
    public async Task A_token_over_its_rate_gets_429_and_another_one_is_served()
    {
        await using var node = await GuardedNode.StartAsync(new() { MaxRate = 2 });
        var (ann, bob) = (await node.CreateAsync("ann", "read"), await node.CreateAsync("bob", "read"));

        var statuses = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => node.StatusAsync(ann, "GET /api/whoami")));

        Assert.Equal([200, 429], statuses.Distinct().Order());
        Assert.Equal(200, await node.StatusAsync(bob, "GET /api/whoami"));
    }

    [Fact]
    public async Task A_connection_over_the_limit_of_its_address_is_closed()
    {
        await using var node = await GuardedNode.StartAsync(new() { MaxConnections = 1 });
        using var first = await node.SendAsync(node.Root, "GET /api/events");

        await Assert.ThrowsAsync<HttpRequestException>(() => node.SendAsync(node.Root, "GET /api/whoami"));

        // Only Linux has a second address on loopback.
        if (!OperatingSystem.IsLinux()) return;
        using var other = new TcpClient(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        await other.ConnectAsync(IPAddress.Loopback, node.Node.Url.Port);
        await other.Client.SendAsync("GET /health/live HTTP/1.0\r\n\r\n"u8.ToArray());
        Assert.Equal("HTTP/1.1 200 OK", await new StreamReader(other.GetStream()).ReadLineAsync());
    }
}
