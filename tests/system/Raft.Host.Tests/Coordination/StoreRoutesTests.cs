using System.Net;
using System.Text;
using System.Text.Json;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Coordination;

/// <summary>Leases, transactions and locks, as a program without a client library sends them.</summary>
public sealed class StoreRoutesTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private readonly TestNode _node = shared.Node;

    [Fact]
    public async Task A_key_reports_its_numbers_and_ends_with_its_lease()
    {
        var lease = await GrantAsync();
        var created = await _node.PutAsync("/api/kv/owned", "1");
        await _node.PutAsync($"/api/kv/owned?lease={lease}", "2");

        using var read = await _node.Http.GetAsync("/api/kv/owned");
        var shown = await _node.GetJsonAsync($"/api/leases/{lease}");
        await DoAsync("DELETE", $"/api/leases/{lease}");

        string[] names = ["Raft-Key-Version", "Raft-Create-Revision", "Raft-Lease"];
        Assert.Equal(["2", $"{created}", $"{lease}"], names.Select(name => read.Headers.GetValues(name).Single()));
        Assert.Equal("""["owned"]""", shown.GetProperty("keys").GetRawText());
        Assert.Equal(HttpStatusCode.NotFound, (await _node.Http.GetAsync("/api/kv/owned")).StatusCode);
        await ProblemAsync(404, "POST", $"/api/leases/{lease}/keep-alive");
        Assert.Contains("has ended", await ProblemAsync(404, "PUT", $"/api/kv/owned?lease={lease}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST", "/api/leases", """{"ttlMs":"60000"}""")]
    [InlineData("POST", "/api/txn", """{"then":[{"put":"once","text":"1"},{"get":"once"}]}""")]
    [InlineData("DELETE", "/api/kv?prefix=once", null)]
    public async Task A_write_with_a_known_idempotency_key_gets_the_first_response(string method, string path, string? body)
    {
        var key = Guid.NewGuid().ToString();

        var (first, second) = (await DoAsync(method, path, body, key), await DoAsync(method, path, body, key));

        Assert.Equal(first.GetRawText(), second.GetRawText());
        Assert.NotEqual(first.GetRawText(), (await DoAsync(method, path, body)).GetRawText());
    }

    [Fact]
    public async Task A_transaction_takes_the_branch_that_its_comparisons_choose_and_keeps_binary_values()
    {
        const string Create = """
            {"if":[{"key":"bin","createRevision":"0"}],"then":[{"put":"bin","value":"AP8="}],"else":[{"get":"bin"}]}
            """;

        var (first, second) = (await DoAsync("POST", "/api/txn", Create), await DoAsync("POST", "/api/txn", Create));

        var index = first.GetProperty("index").GetInt64();
        Assert.Equal((true, false), (first.GetProperty("succeeded").GetBoolean(), second.GetProperty("succeeded").GetBoolean()));
        Assert.Equal(
            $$"""[{"key":"bin","value":"AP8=","revision":{{index}},"createRevision":{{index}},"version":1,"lease":0}]""",
            second.GetProperty("results")[0].GetProperty("entries").GetRawText());
        Assert.Equal([0, 255], await _node.Http.GetByteArrayAsync("/api/kv/bin"));
    }

    [Theory]
    [InlineData("", "must be JSON like")]
    [InlineData("null", "must be JSON like")]
    [InlineData("""{"compare":[],"then":[{"delete":"kept"}]}""", "unknown field 'compare'")]
    [InlineData("""{"if":[{"key":"kept"}],"then":[{"delete":"kept"}]}""", "if[0] needs a key and exactly one")]
    [InlineData("""{"if":[{"key":"kept","version":1,"lease":0}]}""", "if[0] needs a key and exactly one")]
    [InlineData("""{"if":[{"key":"kept","version":1,"operator":">="}]}""", "must be =, !=, < or >")]
    [InlineData("""{"if":[{"key":"kept","version":1.5}]}""", "invalid at if[0].version")]
    [InlineData("""{"then":[{"put":"kept","value":"red"}]}""", "then[0].value must be Base64")]
    [InlineData("""{"then":[{"put":"kept"}]}""", "then[0] must be one of")]
    [InlineData("""{"then":[{"get":"a"},null]}""", "then[1] must be one of")]
    [InlineData("""{"then":[{"get":"a","delete":"kept"}]}""", "then[0] must be one of")]
    [InlineData("""{"then":[{"deletePrefix":"k","after":"kept"}]}""", "then[0] must be one of")]
    [InlineData("""{"then":[{"deletePrefix":"k","limit":-1}]}""", "negative")]
    [InlineData("""{"then":[{"put":"","text":""}]}""", "empty")]
    [InlineData("""{"then":[{"deletePrefix":""}]}""", "then[0] has an empty prefix")]
    [InlineData("""{"then":[{"put":"\ud800","text":""}]}""", "invalid at then[0].put")]
    [InlineData("""{"then":[{"put":"kept","text":""},{"deletePrefix":"k"}]}""", "twice")]
    public async Task An_invalid_transaction_gets_a_reason_and_changes_nothing(string body, string reason)
    {
        await _node.PutAsync("/api/kv/kept", "x");

        Assert.Contains(reason, await ProblemAsync(400, "POST", "/api/txn", body), StringComparison.Ordinal);

        Assert.Equal("x", await _node.Http.GetStringAsync("/api/kv/kept"));
    }

    [Theory]
    [InlineData("DELETE", "/api/kv", null)]
    [InlineData("DELETE", "/api/kv?prefix=", null)]
    [InlineData("DELETE", "/api/kv/?prefix=k", null)]
    [InlineData("PUT", "/api/kv/kept?lease=", "y")]
    [InlineData("PUT", "/api/kv/kept?lease=1a", "y")]
    [InlineData("POST", "/api/leases", """{"ttlMs":15}""")]
    [InlineData("POST", "/api/leases", """{"ttlMs":9223372036854775807}""")]
    [InlineData("POST", "/api/leases", """{"ttl":15}""")]
    [InlineData("PUT", "/api/locks/a", "")]
    [InlineData("PUT", "/api/locks/?lease=1", "")]
    [InlineData("GET", "/api/holders/a?waitMs=30001", null)]
    [InlineData("GET", "/api/holders/a?lease=1&revision=1", null)]
    public async Task A_request_with_a_missing_or_invalid_parameter_changes_nothing(string method, string path, string? body)
    {
        await _node.PutAsync("/api/kv/kept", "x");

        await ProblemAsync(400, method, path, body);

        Assert.Equal("x", await _node.Http.GetStringAsync("/api/kv/kept"));
    }

    [Fact]
    public async Task A_deletion_by_prefix_says_whether_its_limit_has_left_keys()
    {
        foreach (var key in new[] { "p/1", "p/2", "p/3", "q" }) await _node.PutAsync($"/api/kv/{key}", "x");

        JsonElement[] answers =
            [await DoAsync("DELETE", "/api/kv?prefix=p/&limit=2"), await DoAsync("DELETE", "/api/kv?prefix=p/")];

        Assert.Equal(["2 True", "1 False"], answers.Select(one => $"{one.GetProperty("deleted")} {one.GetProperty("more")}"));
        Assert.Equal("x", await _node.Http.GetStringAsync("/api/kv/q"));
    }

    [Fact]
    public async Task A_wait_ends_when_the_holder_releases_the_lock()
    {
        var (first, second) = (await GrantAsync(), await GrantAsync());
        var held = await DoAsync("PUT", $"/api/locks/a/b?lease={first}");
        var queued = await DoAsync("PUT", $"/api/locks/a%2Fb?lease={second}");
        var timedOut = await DoAsync("GET", $"/api/holders/a/b?lease={second}&waitMs=1");

        var waiting = DoAsync("GET", $"/api/holders/a/b?lease={second}&waitMs=30000");
        await DoAsync("DELETE", $"/api/locks/a/b?lease={first}");

        JsonElement[] states = [held, queued, timedOut, await waiting];
        Assert.Equal(["held", "waiting", "waiting", "held"], states.Select(state => state.GetProperty("status").GetString()));
        Assert.True(states[^1].GetProperty("fencingToken").GetInt64() > held.GetProperty("fencingToken").GetInt64());
    }

    [Theory]
    [InlineData("600", 600_000)]
    [InlineData("1h30m", 5_400_000)]
    public async Task A_put_and_a_list_report_the_time_to_live(string ttl, long milliseconds)
    {
        var put = await DoAsync("PUT", $"/api/kv/timed?ttl={ttl}");

        var listed = (await DoAsync("GET", "/api/kv?prefix=timed")).GetProperty("keys")[0];
        Assert.All([put, listed], key => Assert.Equal(milliseconds, key.GetProperty("ttlMs").GetInt64()));
    }

    [Fact]
    public async Task The_first_time_to_live_is_followed_by_a_snapshot_at_which_earlier_releases_stop()
    {
        await DoAsync("PUT", "/api/kv/timed?ttl=1h");

        await Eventually.TrueAsync(async () => (await DoAsync("GET", "/api/status")).GetProperty("snapshotIndex").GetInt64() > 0);
    }

    [Theory]
    [InlineData("ttl=")]
    [InlineData("ttl=0")]
    [InlineData("ttl=-5")]
    [InlineData("ttl=1e99")]
    [InlineData("ttl=5&ttl=6")]
    [InlineData("ttl=5&lease=3")]
    [InlineData("""{"put":"never","text":"","ttlMs":0}""")]
    [InlineData("""{"put":"never","text":"","ttlMs":9223372036854775807}""")]
    [InlineData("""{"put":"never","text":"","ttlMs":500,"lease":3}""")]
    [InlineData("""{"delete":"never","ttlMs":500}""")]
    public async Task A_time_to_live_that_can_t_be_honoured_is_refused(string given)
    {
        var problem = given[0] == '{'
            ? await ProblemAsync(400, "POST", "/api/txn", $$"""{"then":[{{given}}]}""")
            : await ProblemAsync(400, "PUT", $"/api/kv/never?{given}");

        Assert.Contains("ttl", problem, StringComparison.Ordinal);
        await ProblemAsync(404, "GET", "/api/kv/never");
    }

    private async Task<long> GrantAsync() =>
        (await DoAsync("POST", "/api/leases", """{"ttlMs":600000}""")).GetProperty("id").GetInt64();

    private async Task<JsonElement> DoAsync(string method, string path, string? body = null, string? idempotencyKey = null)
    {
        using var answer = await SendAsync(method, path, body, idempotencyKey);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return await TestNode.JsonOf(answer);
    }

    private async Task<string> ProblemAsync(int status, string method, string path, string? body = null)
    {
        using var answer = await SendAsync(method, path, body, idempotencyKey: null);
        return await Problems.DetailOf(answer, status);
    }

    private async Task<HttpResponseMessage> SendAsync(string method, string path, string? body, string? idempotencyKey)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        if (idempotencyKey is not null) request.Headers.Add("Idempotency-Key", idempotencyKey);
        return await _node.Http.SendAsync(request);
    }
}
