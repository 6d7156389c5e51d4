using System.Net;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class HostNameTests
{
    [Fact]
    public async Task The_API_and_the_status_view_name_the_host_of_a_node()
    {
        await using var node = await HttpsNode.StartAsync();

        foreach (var (http, token) in new[] { (node.Plain, null), (node.Secure, node.Root) })
        {
            var cluster = await TestNode.JsonOf(await HttpsNode.SendAsync(http, token, "GET /api/cluster"));
            Assert.Equal(Dns.GetHostName(), cluster.GetProperty("nodes")[0].GetProperty("host").GetString());
        }
    }
}
