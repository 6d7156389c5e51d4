using Microsoft.AspNetCore.Mvc.Testing;
using Raft.Hosting;
using Xunit;

namespace RaftApp.Tests;

/// <summary>Runs the whole service in the test's process. Each test has a node of its own, which begins empty.</summary>
public sealed class WebTests
{
    [Fact]
    public async Task A_delivery_is_counted()
    {
        await using var service = new WebApplicationFactory<Program>();
        using var http = service.WithWebHostBuilder(host => host.UseTemporaryRaftNode()).CreateClient();

        (await http.PostAsync("/stock/apples?by=5", content: null)).EnsureSuccessStatusCode();

        Assert.Equal("5", await http.GetStringAsync("/stock/apples"));
    }
}
