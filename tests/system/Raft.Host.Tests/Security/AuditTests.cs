using System.Collections.Concurrent;
using System.Text.Json;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary>What the audit trail says of outcomes, refusals and deletions.</summary>
public sealed class AuditTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refusal_is_listed_once_as_refused_with_a_readable_key(bool auditsWrites)
    {
        await using var node = await GuardedNode.StartAsync(new() { AuditsWrites = auditsWrites });
        var (shop, viewer) = (await node.CreateLimitedAsync("shop", "write", "shop/"), await node.CreateAsync("viewer", "read"));

        await SendAsync(node, shop, "DELETE /api/kv/bank%2Fcaf%C3%A9%20x%0A");
        await SendAsync(node, shop, "POST /api/txn", Json("""{"then":[{"put":"bank/a","text":"secret"}]}"""));
        await SendAsync(node, viewer, "PUT /api/kv/colour");
        await SendAsync(node, "mistyped", "GET /api/whoami?token=secret");
        await SendAsync(node, token: null, "POST /api/session", new { code = "secret" });

        Assert.Equal(
            [
                @"shop: DELETE /api/kv/bank/café x\u000a: refused 403",
                "shop: POST /api/txn put bank/a: refused 403",
                "viewer: PUT /api/kv/colour: refused 403",
                "(unknown token): GET /api/whoami: refused 401",
                "(no token): POST /api/session: refused 403",
            ],
            (await TrailAsync(node)).Skip(2));
    }

    [Fact]
    public async Task What_an_administrator_deletes_is_recorded_and_what_an_application_deletes_is_not()
    {
        await using var node = await GuardedNode.StartAsync();
        var app = await node.CreateAsync("app", "write");
        var lease = (await node.JsonAsync(node.Root, "POST /api/leases", new { ttlMs = 600_000 })).GetProperty("id");
        var unmet = Json("""{"if":[{"key":"a","version":7}],"then":[{"get":"a"},{"deletePrefix":"b/"}]}""");

        foreach (var token in (string[])[node.Root, app])
        {
            await SendAsync(node, token, "POST /api/txn", Json("""{"then":[{"put":"shop/a","text":"1"}]}"""));
            await SendAsync(node, token, "DELETE /api/kv?prefix=shop%2F");
            await SendAsync(node, token, $"DELETE /api/leases/{lease}");
            await SendAsync(node, token, "DELETE /api/kv/missing");
            await SendAsync(node, token, "POST /api/txn", unmet);
        }

        Assert.Equal(
            [
                "root: DELETE /api/kv?prefix=shop/: done 200",
                $"root: DELETE /api/leases/{lease}: done 200",
                "root: DELETE /api/kv/missing: failed 404",
                "root: POST /api/txn delete prefix b/, get a (the condition failed, so else ran): done 200",
            ],
            (await TrailAsync(node)).Skip(1));
    }

    [Fact]
    public async Task Any_number_of_refusals_take_a_few_entries_a_minute_and_hide_none_of_a_token()
    {
        var clock = new HeldTimers();
        await using var node = await GuardedNode.StartAsync(time: clock);
        var viewer = await node.CreateAsync("viewer", "read");
        var before = await LastIndexAsync(node);

        for (var i = 0; i < 100; i++) await SendAsync(node, token: null, $"GET /api/kv/{i % 50}");
        await SendAsync(node, viewer, "DELETE /api/kv/colour");
        Assert.Equal(RefusalCounts.MaxDifferent + 1, await LastIndexAsync(node) - before);
        clock.FireAll();

        var trail = await Eventually.GetAsync(() => TrailAsync(node), lines => lines.Length == RefusalCounts.MaxDifferent + 3);
        Assert.Equal("(no token): GET /api/kv/0: refused 401 x2", trail[1]);
        Assert.Equal(["viewer: DELETE /api/kv/colour: refused 403", "(no token): other requests: refused 401 x80"], trail[^2..]);
        Assert.Equal((2 * RefusalCounts.MaxDifferent) + 2, await LastIndexAsync(node) - before);
        await SendAsync(node, token: null, "GET /api/kv/next");
        Assert.Equal("(no token): GET /api/kv/next: refused 401", (await TrailAsync(node))[^1]);
        Assert.Equal([1, 1, 2], clock.Lengths.Select(length => length.TotalMinutes));
    }

    [Fact]
    public async Task The_trail_is_filtered_and_paged_and_a_request_without_an_outcome_is_unknown()
    {
        await using var node = await GuardedNode.StartAsync();
        var old = new AuditRecord { Who = "ann", What = "POST /api/snapshot" };
        await new AccessClient(() => node.Node.Client).WriteAsync(new AccessCommand { Audit = old }, CancellationToken.None);
        foreach (var key in (string[])["a1", "b", "a2", new('ü', 500)]) await SendAsync(node, node.Root, $"DELETE /api/kv/{key}");

        var next = (await node.JsonAsync(node.Root, "GET /api/audit?contains=KV/A&limit=1")).GetProperty("next");

        Assert.Equal(["root: DELETE /api/kv/a1: failed 404"], await TrailAsync(node, $"contains=KV/A&before={next}"));
        Assert.Equal(["ann: POST /api/snapshot: unknown "], await TrailAsync(node, "outcome=unknown"));
        Assert.EndsWith("üü…: failed 404", (await TrailAsync(node))[^1], StringComparison.Ordinal);
        Assert.Equal(400, await node.StatusAsync(node.Root, "GET /api/audit?outcome=good"));
    }

    private static JsonElement Json(string text) => JsonElement.Parse(text);

    /// <summary>The next request has the same connection, so it follows the record of this one.</summary>
    private static async Task SendAsync(GuardedNode node, string? token, string line, object? body = null)
    {
        using var answer = await node.SendAsync(token, line, body);
        await answer.Content.LoadIntoBufferAsync();
    }

    private static async Task<long> LastIndexAsync(GuardedNode node) =>
        (await node.JsonAsync(node.Root, "GET /api/status")).GetProperty("lastLogIndex").GetInt64();

    /// <summary>Returns the oldest record first.</summary>
    private static async Task<string[]> TrailAsync(GuardedNode node, string query = "") =>
    [
        .. (await node.JsonAsync(node.Root, $"GET /api/audit?{query}")).GetProperty("records").EnumerateArray().Reverse()
            .Select(r => $"{r.GetProperty("who")}: {r.GetProperty("what")}: {r.GetProperty("outcome")} {r.GetProperty("status")}"
                + (r.GetProperty("count").GetInt64() is > 1 and var count ? $" x{count}" : "")),
    ];

    private sealed class HeldTimers : TimeProvider
    {
        private readonly ConcurrentQueue<Action> _due = [];

        public ConcurrentQueue<TimeSpan> Lengths { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Lengths.Enqueue(dueTime);
            _due.Enqueue(() => callback(state));
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public void FireAll()
        {
            while (_due.TryDequeue(out var fire)) fire();
        }
    }
}
