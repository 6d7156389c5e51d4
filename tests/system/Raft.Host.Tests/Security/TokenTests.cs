using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Host.Tests.Http;
using Raft.Host.Tests.Http.Documents;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class TokenTests
{
    [Fact]
    public async Task Without_a_token_only_pages_logins_and_health_answer()
    {
        await using var node = await GuardedNode.StartAsync();
        var open = new List<string>();
        foreach (var route in node.Node.Routes)
        {
            var path = Regex.Replace(route.RoutePattern.RawText!, "{.*?}", "x");
            foreach (var method in route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET", "PUT"])
            {
                if (await node.StatusAsync(null, $"{method} {path}") != 401) open.Add(path);
            }
        }

        Assert.Equal(
            ["/", "/api/session", "/api/session", "/health/live", "/health/ready", "/openapi.json"],
            open.Where(path => !path.StartsWith("/page/", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        Assert.Equal(401, await node.StatusAsync(null, "HEAD /API/Status/"));
        Assert.Equal(401, await node.StatusAsync(TokenSecret.New(), "GET /api/status"));
        Assert.Equal(401, await node.StatusAsync("x", "GET /api/status"));
    }

    [Theory]
    [InlineData("read", "200 200 403 403 403 403")]
    [InlineData("write", "200 200 200 403 403 403")]
    [InlineData("admin", "200 200 200 200 200 200")]
    public async Task A_role_includes_the_lower_ones(string role, string statuses)
    {
        await using var node = await GuardedNode.StartAsync();
        var token = await node.CreateAsync("ann", role);

        var found = new List<int>();
        string[] lines =
            ["GET /api/kv", "GET /metrics", "PUT /api/kv/x", "POST /api/snapshot", "GET /api/backup", "GET /api/audit"];
        foreach (var line in lines) found.Add(await node.StatusAsync(token, line));

        Assert.Equal(statuses, string.Join(' ', found));
    }

    [Fact]
    public async Task A_backup_has_the_hash_of_a_token_and_not_its_secret()
    {
        await using var node = await GuardedNode.StartAsync();
        var token = await node.CreateAsync("ann", "read");

        var backup = await (await node.SendAsync(node.Root, "GET /api/backup")).Content.ReadAsByteArrayAsync();

        Assert.NotEqual(-1, backup.AsSpan().IndexOf(TokenSecret.HashOf(token)));
        Assert.Equal(-1, backup.AsSpan().IndexOf(Encoding.ASCII.GetBytes(token)));
    }

    [Fact]
    public async Task A_revoked_token_loses_its_requests_and_its_streams_also_over_the_quota()
    {
        await using var node = await GuardedNode.StartAsync(overrides: "raft.max-state-bytes = 1");
        var token = await node.CreateAsync("ann", "write");
        Assert.Equal(200, await node.StatusAsync(token, "PUT /api/kv/x"));
        using var stream = await node.SendAsync(token, "GET /api/events");

        Assert.Equal(204, await node.StatusAsync(node.Root, "DELETE /api/tokens/ann"));

        Assert.Equal(401, await node.StatusAsync(token, "GET /api/kv"));
        await Assert.ThrowsAsync<HttpRequestException>(
            () => stream.Content.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_request_whose_body_arrives_after_its_token_was_revoked_changes_nothing()
    {
        await using var node = await GuardedNode.StartAsync();
        var token = await node.CreateAsync("ann", "write");
        using var slow = new TcpClient("127.0.0.1", node.Node.Url.Port);
        using var answers = new StreamReader(slow.GetStream());
        await slow.Client.SendAsync(Encoding.ASCII.GetBytes($"PUT /api/kv/x HTTP/1.1\r\nAuthorization: Bearer {token}\r\n"
            + "Host: localhost\r\nConnection: close\r\nContent-Length: 1\r\nExpect: 100-continue\r\n\r\n"));
        Assert.Equal("HTTP/1.1 100 Continue", await answers.ReadLineAsync());

        await node.StatusAsync(node.Root, "DELETE /api/tokens/ann");
        await slow.Client.SendAsync("x"u8.ToArray());

        Assert.Contains("HTTP/1.1 401", await answers.ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("read", "200 403 403 410 200")]
    [InlineData("write", "200 403 403 410 200")]
    [InlineData("admin", "200 200 409 200 200")]
    public async Task Only_an_administrator_sees_a_value_that_was_deleted_before_the_token_existed(string role, string statuses)
    {
        await using var node = await GuardedNode.StartAsync();
        var put = (await node.JsonAsync(node.Root, "PUT /api/kv/pin", "4711")).GetProperty("index").GetInt64();
        await node.StatusAsync(node.Root, "DELETE /api/kv/pin");
        var token = await node.CreateAsync("ann", role);
        var later = (await node.JsonAsync(node.Root, "PUT /api/kv/colour", "red")).GetProperty("index").GetInt64();

        var found = new List<int>();
        string[] paths =
            ["log?values=false", "log?values=true", $"receipts/{put}", $"changes?after={put - 1}", $"changes?after={later - 1}"];
        foreach (var path in paths) found.Add(await node.StatusAsync(token, $"GET /api/{path}"));

        Assert.Equal(statuses, string.Join(' ', found));
    }

    [Fact]
    public async Task Health_gives_its_reasons_only_for_a_token()
    {
        await using var node = await GuardedNode.StartAsync(members: ", \"n2=127.0.0.1:1\"");
        async Task<string?> DetailAsync(string? token) =>
            await Problems.DetailOf(await node.SendAsync(token, "GET /health/ready"), 503);

        Assert.Contains("n1", await DetailAsync(node.Root), StringComparison.Ordinal);
        Assert.Equal("Only a request with a token gets the reasons.", await DetailAsync(null));
        Assert.Equal("Only a request with a token gets the reasons.", await DetailAsync("mistyped"));
    }

    [Fact]
    public async Task Another_server_knows_a_new_token_at_once_and_a_revoked_one_after_a_second()
    {
        await using var node = await GuardedNode.StartAsync();
        var clock = new Clock();
        var other = new TokenCache(new AccessClient(() => node.Node.Client), readRoot: () => null, clock);
        Assert.Null(await other.FindAsync(TokenSecret.New(), mayBeStale: false));

        var token = await node.CreateAsync("ann", "write");
        Assert.True(await other.FindAsync(token, mayBeStale: false) is { Name: "ann", Role: Role.Write });

        await node.StatusAsync(node.Root, "DELETE /api/tokens/ann");
        clock.Advance(TokenCache.MaxAge);
        Assert.Null(await other.FindAsync(token, mayBeStale: false));
    }

    [Fact]
    public async Task A_server_that_is_cut_off_lets_known_tokens_read_and_nothing_else()
    {
        await using var node = await GuardedNode.StartAsync();
        var (clock, client) = (new Clock(), node.Node.Group.CreateClient());
        var other = new TokenCache(new AccessClient(() => client), readRoot: () => null, clock);
        var token = await node.CreateAsync("ann", "admin");
        await other.FindAsync(token, mayBeStale: false);

        await client.DisposeAsync();
        clock.Advance(TokenCache.MaxAge);

        Assert.NotNull(await other.FindAsync(token, mayBeStale: true));
        var refusal = await Assert.ThrowsAsync<RequestProblemException>(async () => await other.FindAsync(token, false));
        Assert.Equal(503, refusal.Problem.Status);
    }

    [Fact]
    public async Task The_root_token_needs_no_leader()
    {
        await using var node = await GuardedNode.StartAsync(members: ", \"n2=127.0.0.1:1\"");

        Assert.Equal(200, await node.StatusAsync(node.Root, "GET /api/actors"));
        Assert.Equal(404, await node.StatusAsync(node.Root, "POST /api/snapshot?node=n9"));
    }

    [Fact]
    public async Task A_bad_request_creates_no_token()
    {
        await using var node = await GuardedNode.StartAsync();
        await node.CreateAsync("ann", "read");

        object[] bodies =
        [
            "x", new { role = "read" }, new { role = "none", name = "bob" }, new { role = "read", name = "ROOT" },
            new { role = "read", name = "a\n" },
        ];
        foreach (var body in bodies) Assert.Equal(400, await node.StatusAsync(node.Root, "POST /api/tokens", body));
        Assert.Equal(409, await node.StatusAsync(node.Root, "POST /api/tokens", new { role = "admin", name = "ann" }));
        Assert.Equal(413, await node.StatusAsync(node.Root, "POST /api/tokens", new string('x', 5000)));
        Assert.Equal(404, await node.StatusAsync(node.Root, "DELETE /api/tokens/root"));

        var tokens = (await TestNode.JsonOf(await node.SendAsync(node.Root, "GET /api/tokens"))).GetProperty("tokens");
        Assert.Equal("read", Assert.Single(tokens.EnumerateArray()).GetProperty("role").GetString());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_audit_trail_says_who_did_what_from_where(bool auditsWrites)
    {
        await using var node = await GuardedNode.StartAsync(new() { AuditsWrites = auditsWrites });
        var token = await node.CreateAsync("ann", "admin");
        await node.StatusAsync(token, "PUT /api/kv/colour", "a secret value");
        await node.StatusAsync(token, "GET /api/kv/colour");
        await node.StatusAsync(token, "POST /api/snapshot");

        var records = (await TestNode.JsonOf(await node.SendAsync(token, "GET /api/audit"))).GetProperty("records");

        Assert.Equal(
            [
                "ann 127.0.0.1 POST /api/snapshot {}",
                .. auditsWrites ? ["ann 127.0.0.1 PUT /api/kv/colour"] : Array.Empty<string>(),
                """root 127.0.0.1 POST /api/tokens {"name":"ann","role":"admin"}""",
            ],
            records.EnumerateArray().Select(r => $"{r.GetProperty("who")} {r.GetProperty("from")} {r.GetProperty("what")}"));
    }

    [Fact]
    public async Task The_routes_answer_as_documented()
    {
        await using var node = await GuardedNode.StartAsync();
        var http = node.Node.Http;
        http.DefaultRequestHeaders.Authorization = new("Bearer", node.Root);
        var document = await ReadDocument.FetchAsync(http, "/openapi.json");
        var operations = ReadDocument.Operations(document).ToDictionary(operation => operation.Id);

        Assert.Equal("bearer", document.Components!.SecuritySchemes!["token"].Scheme);
        foreach (var id in (string[])["whoAmI", "createToken", "listTokens", "getAudit", "revokeToken"])
        {
            using var request = DocumentedCall.Request(operations[id], url: "", optional: null, value: null);
            Assert.Empty(await DocumentedCall.ProblemsAsync(http, operations[id], request, status => status < 300));
        }
    }

    /// <summary>Moves by one tick at each look, and otherwise only on request.</summary>
    private sealed class Clock : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Increment(ref _ticks);

        public void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);
    }
}
