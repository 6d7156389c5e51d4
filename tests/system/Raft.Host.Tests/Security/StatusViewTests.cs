using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Tests.Http;
using Xunit;
using static Raft.Host.Tests.Security.HttpsNode;

namespace Raft.Host.Tests.Security;

/// <summary>What plain HTTP gets on a port with HTTPS.</summary>
public sealed class StatusViewTests
{
    [Fact]
    public async Task Without_the_setting_plain_HTTP_gets_one_sentence()
    {
        await using var node = await StartAsync(new());
        var sentence = $"This port needs HTTPS: use https://127.0.0.1:{node.Node.Url.Port}/ instead.";

        foreach (var path in (string[])["/", "/api/cluster", "/api/events", "/health/live"])
            Assert.Equal(sentence, await Problems.DetailOf(await node.Plain.GetAsync(path), 403));
        node.Plain.DefaultRequestHeaders.Accept.ParseAdd("text/html");
        Assert.Equal($"{sentence}\n", await (await node.Plain.GetAsync("/")).Content.ReadAsStringAsync());
        Assert.Equal(200, await StatusAsync(node.Secure, node.Root, "GET /api/kv"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/raft")]
    public async Task Plain_HTTP_has_the_page_and_four_routes_and_takes_no_token(string basePath)
    {
        await using var node = await StartAsync(new() { BasePath = basePath, Security = new() { HasStatusView = true } });
        var open = new List<string>();
        foreach (var route in node.Node.Routes)
        {
            var path = Regex.Replace(route.RoutePattern.RawText!, "{.*?}", "x");
            foreach (var method in route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET", "PUT"])
            {
                Assert.Equal(403, await StatusAsync(node.Plain, node.Root, $"{method} {basePath}{path}"));
                var status = await StatusAsync(node.Plain, null, $"{method} {basePath}{path}");
                if (status != 403 && !path.StartsWith("/page/", StringComparison.Ordinal)) open.Add($"{method} {path} {status}");
            }
        }

        Assert.Equal(
            ["GET / 200", "GET /api/cluster 200", "GET /api/events 200", "GET /api/log 200", "GET /api/status 200"],
            open.Order(StringComparer.Ordinal));
        Assert.Equal(403, await StatusAsync(node.Plain, null, $"GET {basePath}/docs/index.html"));
        Assert.Equal(200, await StatusAsync(node.Plain, null, $"HEAD {basePath}/api/events"));
        Assert.Equal(401, await StatusAsync(node.Secure, null, $"GET {basePath}/api/cluster"));
    }

    [Fact]
    public async Task It_shows_the_shape_of_the_log_but_no_key_value_token_or_setting()
    {
        await using var node = await StartAsync(
            new() { Warning = "secret-warning", Security = new() { HasStatusView = true, AuditsWrites = true } },
            "raft.max-state-bytes = 1, raft.group = secret-group, raft.check-quorum = off");
        await node.FieldAsync("token", node.Root, "POST /api/tokens", new { name = "secret-name", role = "read" });
        node.Secure.DefaultRequestHeaders.Add("Idempotency-Key", "secret-once");
        var index = await node.FieldAsync("index", node.Root, "PUT /api/kv/secret-key", "secret-value");
        await using var events = await EventStream.OpenAsync(node.Plain, "");

        var all = await events.NextAsync("cluster", _ => true);
        var log = await node.Plain.GetStringAsync("/api/log?values=true");
        string[] texts =
        [
            $"{all}", log, await node.Plain.GetStringAsync("/api/status"), await node.Plain.GetStringAsync("/api/cluster"),
            await node.Plain.GetStringAsync("/"),
        ];

        Assert.Contains("secret-key", await node.FieldAsync("entries", node.Root, "GET /api/log"), StringComparison.Ordinal);
        Assert.All(texts, text => Assert.DoesNotMatch("secret-|max-state-bytes|MAX_STATE|127\\.0\\.0\\.1", text));
        Assert.Matches(
            $$"""{"index":{{index}},"term":\d+,"kind":"command","bytes":0,"command":null,"committed":true,"applied":true,"""
            + "\"noChange\":false}",
            log);
        Assert.Equal("leader", all.GetProperty("nodes")[0].GetProperty("status").GetProperty("role").GetString());
    }

    [Fact]
    public void No_sentence_of_a_node_is_copied()
    {
        const string Secret = "/data/secret";
        var status = InspectionDocument.Leader with { SnapshotProblem = Secret, SpaceAlarm = Secret, TamperAlarm = Secret };
        var kinds = Enum.GetNames<Actors.Monitoring.TransitionKind>().Select(kind => kind.ToLowerInvariant());
        var all = new ClusterEventAnswer(
            "n1",
            [new("n1", Secret, true, status, null), new("n2", Secret, true, null, Secret, Halted: true)],
            [],
            [.. kinds.Select(kind => new TransitionAnswer(default, "n2", kind, 7, "leader", "n2", Secret))]);

        object[] events = [all, .. all.Nodes, .. all.Events];
        Assert.All(events, data => Assert.DoesNotMatch(@"secret|10\.0\.0\.", RaftJson.Text(StatusViewAnswers.OfEvent(data))));
        var shown = JsonElement.Parse(RaftJson.Text(StatusViewAnswers.OfEvent(all)));
        Assert.Equal("n2 term 7: becomes leader", shown.GetProperty("events")[0].GetProperty("text").GetString());
        Assert.True(shown.GetProperty("nodes")[1].GetProperty("halted").GetBoolean());
    }

    [Fact]
    public async Task Why_a_node_is_unavailable_needs_a_token()
    {
        await using var node = await StartAsync(members: ", \"n2=127.0.0.1:1\"");

        foreach (var line in (string[])["GET /api/status", "GET /api/log"])
        {
            var reason = await Problems.DetailOf(await SendAsync(node.Secure, node.Root, line), 503);
            Assert.StartsWith("n1 is unavailable: ", reason, StringComparison.Ordinal);
            Assert.Equal(
                "The node is unavailable, or there is no leader. Try again, or log in for the details.",
                await Problems.DetailOf(await SendAsync(node.Plain, null, line), 503));
        }
    }

    [Fact]
    public async Task An_unknown_host_name_gets_421()
    {
        await using var node = await StartAsync();
        node.Plain.DefaultRequestHeaders.Host = "other.example";

        foreach (var path in (string[])["/", "/api/cluster", "/api/kv"])
            Assert.Equal(421, await StatusAsync(node.Plain, null, $"GET {path}"));
    }

    [Fact]
    public async Task Viewers_at_their_limit_of_streams_leave_those_of_tokens()
    {
        await using var node = await StartAsync();
        var viewers = await Task.WhenAll(
            Enumerable.Range(0, ApiLimits.MaxStatusViewStreams).Select(_ => SendAsync(node.Plain, null, "GET /api/events")));

        Assert.All(viewers, viewer => Assert.Equal(HttpStatusCode.OK, viewer.StatusCode));
        Assert.Equal(503, await StatusAsync(node.Plain, null, "GET /api/events"));
        Assert.Equal(200, await StatusAsync(node.Secure, node.Root, "GET /api/events"));
        foreach (var viewer in viewers) viewer.Dispose();
    }

    [Fact]
    public async Task Viewers_at_their_limit_of_connections_leave_those_of_tokens_at_the_same_address()
    {
        await using var node = await StartAsync(new() { Security = new() { HasStatusView = true, MaxConnections = 1 } });
        using var viewer = await SendAsync(node.Plain, null, "GET /api/events");

        using var reader = await SendAsync(node.Secure, node.Root, "GET /api/events");

        Assert.Equal(HttpStatusCode.OK, reader.StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => SendAsync(node.Secure, node.Root, "GET /api/whoami"));
    }

    [Fact]
    public async Task A_viewer_over_its_rate_gets_429_and_HTTPS_is_served()
    {
        await using var node = await StartAsync(new() { Security = new() { HasStatusView = true, MaxRate = 2 } });

        var statuses = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => StatusAsync(node.Plain, null, "GET /")));

        Assert.Equal([200, 429], statuses.Distinct().Order());
        Assert.Equal(200, await StatusAsync(node.Secure, null, "GET /"));
    }
}
