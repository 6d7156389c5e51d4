using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Raft.Host.Client;
using Raft.Host.Commands.Testing;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Commands;

/// <summary><c>raft bench --url</c>: a running cluster is measured over HTTP.</summary>
public sealed class BenchOverHttpTests(CommandCluster cluster) : IClassFixture<CommandCluster>
{
    private static readonly string[] Small = ["--count", "50", "--warmup", "10", "--clients", "4"];

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData("write")]
    [InlineData("read")]
    public async Task A_measurement_through_all_nodes_leaves_only_the_keys_of_others(string mode)
    {
        var run = await CommandLine.RunAsync(
            [], ["bench", "--mode", mode, "--json", .. Small, "--url", cluster.Urls[0], "--url", string.Join(',', cluster.Urls)]);

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        var result = JsonSerializer.Deserialize<JsonElement>(run.Output);
        string[] names = ["opsPerSecond", "p50Ms", "p99Ms", "p999Ms", "maxMs", "errors", "clients", "count", "size", "mode"];
        Assert.Equal(names, result.EnumerateObject().Select(p => p.Name));
        Assert.Equal(mode, result.GetProperty("mode").GetString());
        Assert.True(result.GetProperty("opsPerSecond").GetDouble() > 0);
        Assert.Equal("red", (await cluster.RunAsync("kv", "get", "colour")).EndedWith(0).Output);
        Assert.Empty((await cluster.RunAsync("kv", "list", "--prefix", "raft-bench-")).EndedWith(0).Lines[1..]);
    }

    [Fact]
    public async Task For_people_the_figures_are_lines_on_standard_output_and_the_progress_is_not()
    {
        var run = await CommandLine.RunAsync([], ["bench", .. Small, "--url", cluster.Urls[0]]);

        Assert.Equal(0, run.ExitCode);
        string[] names = ["opsPerSecond", "p50Ms", "p99Ms", "p999Ms", "maxMs", "errors", "clients", "count", "size", "mode"];
        Assert.Equal(names, run.Lines.Select(line => line.Split(' ')[0]));
    }

    [Fact]
    public async Task The_warm_up_learns_from_the_metrics_of_a_node_how_long_it_has_compiled()
    {
        using var node = new NodeApi([new Uri(cluster.Urls[0])]);

        Assert.NotNull(Warmup.CompiledIn(await node.SendAsync(HttpMethod.Get, "/metrics", CancellationToken.None)));
    }

    [Theory]
    [InlineData("'ftp://n1' is not the URL of a node.", "--url", "ftp://n1")]
    [InlineData("Required argument missing for option: '--url'.", "--url")]
    [InlineData("--url and --data are mutually exclusive", "--url", "n1:8080", "--data", "folder")]
    public async Task A_bad_option_is_reported_before_anything_is_sent(string why, params string[] options)
    {
        var run = await CommandLine.RunAsync([], ["bench", .. options]);

        Assert.Equal((ExitCode.BadUsage, ""), (run.ExitCode, run.Output));
        Assert.StartsWith(why, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_node_at_one_of_the_URLs_nothing_is_measured()
    {
        var run = await CommandLine.RunAsync([], ["bench", "--json", "--url", cluster.Urls[0], "--url", "127.0.0.1:1"]);

        Assert.Equal((ExitCode.NotReachable, ""), (run.ExitCode, run.Output));
        Assert.Contains("name another one with --url URL.", Assert.Single(LinesOf(run.Error)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("401 Unauthorized", "responded with status 401 and no reason. Is it a raft node?")]
    [InlineData("404 Not Found", "responded with status 404 and no reason. Is it a raft node?")]
    [InlineData("200 OK", "sent an invalid response. Is it a raft node?")]
    public async Task What_is_no_node_is_not_measured(string status, string why)
    {
        using var server = new StrangeServer($"HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n");

        var run = await CommandLine.RunAsync([], ["bench", "--json", "--url", server.Address]);

        Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Output));
        Assert.Contains(why, Assert.Single(LinesOf(run.Error)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_rejects_the_host_name_says_why()
    {
        const string Body = """{"title":"Unknown host","status":421,"detail":"The host name raft.test is not allowed."}""";
        using var server = new StrangeServer(
            $"HTTP/1.1 421 X\r\nContent-Type: application/problem+json\r\nContent-Length: {Body.Length}\r\n\r\n{Body}");

        var run = await CommandLine.RunAsync([], ["bench", "--json", "--url", server.Address]);

        Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Output));
        Assert.Equal("raft: The host name raft.test is not allowed.", Assert.Single(LinesOf(run.Error)));
    }

    [Fact]
    public async Task Nodes_of_two_clusters_are_not_measured_as_one()
    {
        await using var other = await TestNode.StartAsync();

        var run = await CommandLine.RunAsync([], ["bench", "--json", "--url", cluster.Urls[0], "--url", other.Url.ToString()]);

        Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Output));
        Assert.Contains("Name nodes of one cluster.", Assert.Single(LinesOf(run.Error)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_without_a_leader_is_not_measured()
    {
        await using var node = await TestNode.StartWithLostMemberAsync(
            "raft.client { request-timeout = 300ms, failover-after = 200ms }", contact: (_, group) => group.Node);

        var run = await CommandLine.RunAsync([], ["bench", "--json", "--url", node.Url.ToString()]);

        Assert.Equal((ExitCode.NotNow, ""), (run.ExitCode, run.Output));
        Assert.Single(LinesOf(run.Error));
    }

    [Fact]
    public async Task Failed_requests_are_counted_and_the_first_one_is_explained()
    {
        await using var node = await TestNode.StartAsync();
        var writes = 0;
        await using var service = await TestService.StartAsync(node, app =>
        {
            app.Use((context, next) => context.Request.Method == "PUT" && Interlocked.Increment(ref writes) > 2
                ? Results.Problem("It is so.", statusCode: 503).ExecuteAsync(context)
                : next(context));
            app.MapOpenRaft(configure: options => (options.AllowChanges, options.IsKeyValueStore) = (true, true));
        });

        var run = await CommandLine.RunAsync(
            [], ["bench", "--json", "--warmup", "0", "--count", "5", "--url", $"{service.Http.BaseAddress}raft"]);

        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Equal(4, JsonSerializer.Deserialize<JsonElement>(run.Output).GetProperty("errors").GetInt32());
        Assert.Equal("raft: 4 of 5 requests failed. The first failure: It is so.", Assert.Single(LinesOf(run.Error)));
        Assert.Equal(0, (await node.GetJsonAsync("/api/kv")).GetProperty("keys").GetArrayLength());
    }

    private static string[] LinesOf(string text) => text.TrimEnd().Split(Environment.NewLine);
}
