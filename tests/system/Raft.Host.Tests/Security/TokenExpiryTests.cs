using System.Text.Json;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class TokenExpiryTests
{
    private readonly Calendar _time = new();

    [Fact]
    public async Task A_token_that_expires_loses_its_requests_and_its_streams_and_stays_in_the_list()
    {
        await using var node = await GuardedNode.StartAsync(time: _time);
        var end = _time.Now.AddDays(30);
        var created = await CreateAsync(node, "ann", "30d");
        var (token, lasting) = (created.GetProperty("token").GetString()!, await node.CreateAsync("bob", "read"));
        _time.Now = end.AddSeconds(-1);
        var caller = await TestNode.JsonOf(await node.SendAsync(token, "GET /api/whoami"));
        Assert.Equal(200, await node.StatusAsync(token, "PUT /api/kv/x"));
        using var stream = await node.SendAsync(token, "GET /api/events");

        _time.Now = end;

        Assert.Equal(401, await node.StatusAsync(token, "GET /api/kv"));
        Assert.Equal(401, await node.StatusAsync(token, "PUT /api/kv/x"));
        Assert.Equal(200, await node.StatusAsync(lasting, "GET /api/kv"));
        await Assert.ThrowsAsync<HttpRequestException>(
            () => stream.Content.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(1)));
        var list = (await TestNode.JsonOf(await node.SendAsync(node.Root, "GET /api/tokens"))).GetProperty("tokens");
        Assert.Equal([true, false], list.EnumerateArray().Select(listed => listed.GetProperty("expired").GetBoolean()));
        Assert.All([created, caller, list[0]], answer => Assert.Equal(end, answer.GetProperty("expiresAt").GetDateTimeOffset()));
    }

    [Fact]
    public async Task A_token_that_expires_creates_none_that_outlives_it()
    {
        await using var node = await GuardedNode.StartAsync(time: _time);
        var wanted = new { name = "ann", role = "admin", expiresIn = "1d" };
        var ann = (await TestNode.JsonOf(await node.SendAsync(node.Root, "POST /api/tokens", wanted))).GetProperty("token");
        Task<int> CreateAsync(object body) => node.StatusAsync(ann.GetString(), "POST /api/tokens", body);

        Assert.Equal(400, await CreateAsync(new { name = "bob", role = "read" }));
        Assert.Equal(400, await CreateAsync(new { name = "bob", role = "read", expiresIn = "25h" }));
        Assert.Equal(200, await CreateAsync(new { name = "bob", role = "read", expiresIn = "24h" }));
    }

    [Fact]
    public async Task A_login_ends_when_the_token_behind_it_expires()
    {
        await using var node = await HttpsNode.StartAsync(new() { Time = _time });
        var wanted = new { name = "ann", role = "admin", expiresIn = "5m" };
        var ann = await node.FieldAsync("token", node.Root, "POST /api/tokens", wanted);
        var code = (await node.FieldAsync("url", ann, "POST /api/login-links")).Split('=')[^1];
        var session = await node.FieldAsync("token", null, "POST /api/session", new { code });
        Assert.Equal("2030-01-01T00:05:00+00:00", await node.FieldAsync("expiresAt", session, "POST /api/login-links"));

        _time.Now = _time.Now.AddMinutes(5);

        Assert.Equal(401, await HttpsNode.StatusAsync(node.Secure, session, "GET /api/whoami"));
    }

    [Fact]
    public async Task A_server_that_is_cut_off_lets_a_known_token_expire()
    {
        await using var node = await GuardedNode.StartAsync(time: _time);
        var client = node.Node.Group.CreateClient();
        var other = new TokenCache(new AccessClient(() => client), readRoot: () => null, _time);
        var token = (await CreateAsync(node, "ann", "1h")).GetProperty("token").GetString()!;
        Assert.NotNull(await other.FindAsync(token, mayBeStale: true));

        await client.DisposeAsync();
        _time.Now = _time.Now.AddHours(1);

        Assert.Null(await other.FindAsync(token, mayBeStale: true));
    }

    /// <summary>The longest name shows that the token stays within the size that the release accepts, too.</summary>
    [Fact]
    public async Task An_expiring_token_has_no_hash_where_an_earlier_release_looks_for_it()
    {
        await using var node = await GuardedNode.StartAsync();
        await CreateAsync(node, new string('a', 64), "3650d");

        var read = await new AccessClient(() => node.Node.Client)
            .QueryAsync(new AccessQuery { Tokens = true }, ReadConsistency.Linearizable, CancellationToken.None);

        Assert.Empty(Assert.Single(TokenList.Parser.ParseFrom(read.Answer.Span).Tokens).Hash);
    }

    [Fact]
    public async Task A_bad_lifetime_creates_no_token()
    {
        await using var node = await GuardedNode.StartAsync();

        foreach (var expiresIn in (object[])["", "30", "0s", "-1d", "3651d", "soon", $"{new string('9', 30)}d", 30])
        {
            var body = new { name = "a", role = "read", expiresIn };
            Assert.Equal(400, await node.StatusAsync(node.Root, "POST /api/tokens", body));
        }

        var run = await CommandLine.RunAsync(node.Node, "token", "create", "a", "--expires", "30");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("--expires must be a duration with a unit", run.Error, StringComparison.Ordinal);
        Assert.Equal(404, await node.StatusAsync(node.Root, "DELETE /api/tokens/a"));
    }

    private static async Task<JsonElement> CreateAsync(GuardedNode node, string name, string expiresIn) =>
        await TestNode.JsonOf(await node.SendAsync(node.Root, "POST /api/tokens", new { name, role = "write", expiresIn }));

    private sealed class Calendar : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
