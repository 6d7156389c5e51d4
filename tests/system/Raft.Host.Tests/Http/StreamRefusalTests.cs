using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.AspNetCore;
using Raft.Actors.AspNetCore.Api;
using Raft.Host.Api;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>Event streams that a server can't serve, or can't serve any longer.</summary>
public sealed class StreamRefusalTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly (string, string)[] Reconnect = [("Last-Event-ID", "1"), ("Accept", "text/event-stream")];

    [Fact]
    public async Task Without_a_leader_a_browser_that_reconnects_is_told_to_come_back_and_others_get_the_error()
    {
        await using var node = await TestNode.StartAsync(", \"n2=127.0.0.1:1\"");

        using var again = await node.SendAsync(HttpMethod.Get, "/api/changes", null, Reconnect);
        using var first = await node.SendAsync(HttpMethod.Get, "/api/changes", null, Reconnect[1]);
        using var script = await node.SendAsync(HttpMethod.Get, "/api/changes", null, Reconnect[0]);
        using var wrong = await node.SendAsync(HttpMethod.Get, "/api/changes?key=a&prefix=b", null, Reconnect);

        Assert.Equal((HttpStatusCode.OK, "text/event-stream"), (again.StatusCode, again.Content.Headers.ContentType?.MediaType));
        Assert.Equal(": No leader\nid: 1\nretry: 1000\n\n", await again.Content.ReadAsStringAsync());
        Assert.Equal([503, 503, 400], new[] { first, script, wrong }.Select(answer => (int)answer.StatusCode));
    }

    [Fact]
    public async Task The_events_of_the_group_have_an_id_so_that_a_browser_shows_that_it_reconnects()
    {
        await using var events = await EventStream.OpenAsync(shared.Node.Http, "");

        await events.NextAsync("cluster", _ => true);

        Assert.Equal("0", events.LastId);
    }

    [Fact]
    public async Task Watches_have_a_limit_of_their_own_which_the_refusal_names_and_a_place_is_free_when_a_client_has_left()
    {
        await using var node = await TestNode.StartAsync(options: new ApiOptions { MaxWatches = 1 });
        await node.PutAsync("/api/kv/led", "x");

        await using (await EventStream.OpenAsync(node.Http, "", "changes"))
        {
            using var refused = await node.Http.GetAsync("/api/changes");
            using var again = await node.SendAsync(HttpMethod.Get, "/api/changes", null, Reconnect);
            await using var dashboard = await EventStream.OpenAsync(node.Http, "");

            Assert.EndsWith("raise RAFT_HTTP_MAX_WATCHES.", await Problems.DetailOf(refused, 503), StringComparison.Ordinal);
            Assert.StartsWith(": Too many clients\n", await again.Content.ReadAsStringAsync(), StringComparison.Ordinal);
            Assert.Equal("cluster", (await dashboard.NextAsync())!.Value.Kind);
        }

        await Eventually.TrueAsync(async () =>
        {
            using var answer = await node.Http.GetAsync("/api/changes", HttpCompletionOption.ResponseHeadersRead);
            return answer.IsSuccessStatusCode;
        });
    }

    [Fact]
    public async Task A_service_sets_the_limit_of_its_watches_in_its_options()
    {
        await using var service = await TestService.StartAsync(
            shared.Node, app => app.MapOpenRaft("/raft", options => (options.IsKeyValueStore, options.MaxWatches) = (true, 1)));
        await using var first = await EventStream.OpenAsync(service.Http, "/raft", "changes");

        using var refused = await service.Http.GetAsync("/raft/api/changes");

        Assert.EndsWith("RaftEndpointOptions.MaxWatches.", await Problems.DetailOf(refused, 503), StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(() => new RaftEndpointOptions { MaxWatches = 0 });
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_client_that_has_stopped_reading_does_not_hold_up_the_stop_of_a_service()
    {
        WebApplication app = null!;
        await using var service = await TestService.StartAsync(
            shared.Node,
            built => (app = built).MapOpenRaft("/raft", options => options.IsKeyValueStore = true),
            services => services.Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan));
        var from = await shared.Node.PutAsync("/api/kv/big", "x");
        for (var i = 0; i < 30; i++) await shared.Node.PutAsync("/api/kv/big", new string('x', ApiLimits.MaxValueBytes));
        using var stalled = new TcpClient { ReceiveBufferSize = 4096 };
        await stalled.ConnectAsync(IPAddress.Loopback, service.Http.BaseAddress!.Port);
        await stalled.GetStream().WriteAsync(
            Encoding.ASCII.GetBytes($"GET /raft/api/changes?after={from} HTTP/1.1\r\nHost: localhost\r\n\r\n"));
        await stalled.GetStream().ReadExactlyAsync(new byte[1000]);

        var stop = app.StopAsync();

        Assert.Null(await Record.ExceptionAsync(() => stop.WaitAsync(Patience)));
    }
}
