using System.Net;
using System.Text.Json;
using Raft.Actors.Remote.Addresses;
using Raft.Client;
using Raft.Coordination;
using Raft.Host.Api;
using Raft.Host.Hosting;
using Raft.Host.Tests.Commands;
using Raft.Programs.Addresses;
using Raft.Programs.Hosting;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>A real gateway in front of three real nodes, which it finds through the Akka cluster.</summary>
public sealed class GatewayTests(ThreeNodes nodes) : IClassFixture<ThreeNodes>, IAsyncLifetime
{
    private const string Hasty = "raft.client { request-timeout = 300ms, search-after = 100ms, failover-after = 200ms }";

    private readonly ThreeNodes _nodes = nodes;
    private GatewayHost _gateway = null!;

    public async Task InitializeAsync()
    {
        _gateway = await StartAsync(_nodes.Seed);
        await Eventually.TrueAsync(async () => (await ClusterAsync()).Count(n => n.GetProperty("reachable").GetBoolean()) >= 3);
    }

    public async Task DisposeAsync() => await _gateway.DisposeAsync();

    [Fact]
    public async Task Its_status_and_log_are_those_of_the_leader()
    {
        var leader = await _nodes.LeaderAsync();

        var status = await GetAsync("/api/status");
        var log = await GetAsync("/api/log");
        using var ready = await _nodes.Http.GetAsync($"{_gateway.Url}/health/ready");

        Assert.Equal(leader, status.GetProperty("nodeId").GetString());
        Assert.Equal("leader", status.GetProperty("role").GetString());
        Assert.NotEmpty(log.GetProperty("entries").EnumerateArray());
        Assert.Equal(HttpStatusCode.OK, ready.StatusCode);
    }

    [Fact]
    public async Task A_lock_that_is_held_at_a_node_is_handed_over_to_one_who_waits_at_the_gateway()
    {
        using var atNode = new RaftKeyValueClient($"Endpoints={_nodes.Urls[0]};Timeout=60");
        using var atGateway = new RaftKeyValueClient($"Endpoints={_gateway.Url};Timeout=60");
        var options = new LockOptions { TimeToLive = TimeSpan.FromHours(1) };
        var first = await atNode.Coordinator.AcquireAsync("a", options);
        var waiting = atGateway.Coordinator.AcquireAsync("a", options);
        await Eventually.TrueAsync(async () => (await atGateway.Locks.GetContendersAsync("a")).Contenders.Count == 2);

        await first.DisposeAsync();

        await using var second = await waiting;
        Assert.True(second.FencingToken > first.FencingToken);
        Assert.Equal(options.TimeToLive, await atGateway.Leases.KeepAliveAsync(second.Lease));
    }

    [Theory]
    [InlineData("n1")]
    [InlineData("n2")]
    [InlineData("n3")]
    public async Task It_asks_the_node_that_is_named(string node)
    {
        Assert.Equal(node, (await GetAsync($"/api/status?node={node}")).GetProperty("nodeId").GetString());
        Assert.NotEmpty((await GetAsync($"/api/log?node={node}")).GetProperty("entries").EnumerateArray());
    }

    [Fact]
    public async Task It_has_no_node_of_its_own()
    {
        var cluster = await GetAsync("/api/cluster");

        Assert.Equal(JsonValueKind.Null, cluster.GetProperty("seenFrom").ValueKind);
        Assert.Equal(
            ["n1", "n2", "n3"],
            cluster.GetProperty("nodes").EnumerateArray().Select(n => n.GetProperty("nodeId").GetString()));
    }

    [Theory]
    [InlineData("linearizable")]
    [InlineData("follower")]
    [InlineData("stale")]
    public async Task What_is_written_through_it_is_on_the_nodes(string consistency)
    {
        using var put = await _nodes.Http.PutAsync($"{_gateway.Url}/api/kv/{consistency}", new StringContent("red"));
        put.EnsureSuccessStatusCode();

        Assert.Equal("red", await _nodes.Http.GetStringAsync($"{_nodes.Urls[1]}/api/kv/{consistency}"));
        using var read = await _nodes.Http.GetAsync($"{_gateway.Url}/api/kv/{consistency}?consistency={consistency}");
        Assert.Equal(consistency, read.Headers.GetValues("Raft-Consistency").Single());
        if (consistency != "stale") Assert.Equal("red", await read.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task The_leadership_is_moved_through_it()
    {
        var (_, follower, leader) = await _nodes.FollowerAsync();

        var moved = await RunAsync("transfer", follower);

        Assert.Equal((0, ""), (moved.ExitCode, moved.Error));
        Assert.StartsWith($"{leader} transferred leadership to {follower}", moved.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_line_works_against_it()
    {
        Assert.Contains("NODE ROLE", (await RunAsync("status")).EndedWith(0).Output, StringComparison.Ordinal);
        Assert.Contains("no-op", (await RunAsync("log", "--from", "1")).EndedWith(0).Output, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("kv", "put", "commanded", "yes")).ExitCode);
        Assert.Equal("yes", (await RunAsync("kv", "get", "commanded")).EndedWith(0).Output.Trim());
    }

    [Fact]
    public async Task The_log_says_which_writes_changed_nothing()
    {
        (await RunAsync("kv", "put", "seat", "ann", "--if-absent")).EndedWith(0);
        (await RunAsync("kv", "put", "seat", "berta", "--if-absent")).EndedWith(1);
        (await RunAsync("kv", "delete", "no-seat")).EndedWith(1);

        var log = (await RunAsync("log")).EndedWith(0).Output;

        Assert.Contains("applied   put seat (3 bytes) if absent", log, StringComparison.Ordinal);
        Assert.Contains("no change put seat (5 bytes) if absent", log, StringComparison.Ordinal);
        Assert.Contains("no change delete no-seat", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_knows_no_node_says_so_at_every_place()
    {
        await using var lonely = await StartAsync(new HostPort("127.0.0.1", 1), Hasty);

        foreach (var path in (string[])["/api/status", "/api/log", "/health/ready"])
        {
            using var answer = await _nodes.Http.GetAsync(lonely.Url + path);
            Assert.Contains("No node is known yet", await Problems.DetailOf(answer, 503), StringComparison.Ordinal);
        }

        using var put = await _nodes.Http.PutAsync($"{lonely.Url}/api/kv/x", new StringContent("x"));
        Assert.Contains("nothing was done", await Problems.DetailOf(put, 503), StringComparison.Ordinal);
        using var transfer = await _nodes.Http.PostAsJsonAsync($"{lonely.Url}/api/leadership/transfer", new { });
        Assert.Contains("No node is known yet", await Problems.DetailOf(transfer, 503), StringComparison.Ordinal);
        using var live = await _nodes.Http.GetAsync($"{lonely.Url}/health/live");
        Assert.Equal(HttpStatusCode.OK, live.StatusCode);
    }

    private static Task<GatewayHost> StartAsync(HostPort seed, string overrides = "")
    {
        var free = new HostPort("127.0.0.1", 0);
        return GatewayHost.StartAsync(
            new GatewayOptions("raft", Http: free, new ApiOptions(), Remote: new OwnAddress(free), [seed], $"{overrides}\n"),
            RestartInfo.None);
    }

    [Fact]
    public async Task A_watch_through_it_gets_what_a_watch_at_a_node_gets_also_across_a_change_of_the_leader()
    {
        (await RunAsync("kv", "put", "watched/1", "a")).EndedWith(0);
        await using var atNode = await EventStream.OpenAsync(_nodes.Http, _nodes.Urls[0], "changes?prefix=watched/&after=0");
        await using var here = await EventStream.OpenAsync(_nodes.Http, _gateway.Url, "changes?prefix=watched/&after=0");
        (await RunAsync("transfer")).EndedWith(0);
        (await RunAsync("kv", "put", "unwatched", "b")).EndedWith(0);
        (await RunAsync("kv", "delete", "watched/1")).EndedWith(0);

        foreach (var value in (string?[])["YQ==", null])
        {
            var change = await here.NextAsync("change", _ => true);
            Assert.Equal(value, change.GetProperty("value").GetString());
            Assert.Equal($"{await atNode.NextAsync("change", _ => true)} {atNode.LastId}", $"{change} {here.LastId}");
        }

        using var foreign = await _nodes.Http.GetAsync($"{_gateway.Url}/api/changes?after=1000000");
        Assert.Contains("has not reached", await Problems.DetailOf(foreign, 410), StringComparison.Ordinal);
    }

    private async Task<JsonElement> GetAsync(string path) => await _nodes.Http.GetFromJsonAsync<JsonElement>(_gateway.Url + path);

    private async Task<IEnumerable<JsonElement>> ClusterAsync() =>
        (await GetAsync("/api/cluster")).GetProperty("nodes").EnumerateArray();

    private Task<CommandRun> RunAsync(params string[] args) => CommandLine.RunAsync([], [.. args, "--node", _gateway.Url]);
}
