using System.Text.Json;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Clients;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Client;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary>What a token with the prefixes <c>shop/</c> and <c>é</c> reaches, beside one with <c>bank/</c>.</summary>
public sealed class LimitedTokenTests(LimitedTokenTests.Tenants tenants) : IClassFixture<LimitedTokenTests.Tenants>
{
    private readonly GuardedNode _node = tenants.Node;
    private readonly string _shop = tenants.Shop;

    /// <summary>A route that joins this list needs a test of its own here.</summary>
    [Fact]
    public async Task Every_route_refuses_it_unless_that_is_classified()
    {
        List<string> admitted = [];
        foreach (var route in _node.Node.Routes)
        {
            var pattern = route.RoutePattern.RawText!;
            foreach (var method in route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET", "PUT"])
            {
                using var answer = await _node.SendAsync(_shop, $"{method} {Regex.Replace(pattern, "{.*?}", "1")}");
                var text = await answer.Content.ReadAsStringAsync();
                Assert.DoesNotContain("bank/", text, StringComparison.Ordinal);
                if (!text.Contains("needs a token without prefixes", StringComparison.Ordinal))
                    admitted.Add($"{method} {pattern} {(int)answer.StatusCode}");
            }
        }

        Assert.Equal(
            [
                "DELETE /api/kv 400", "DELETE /api/kv/{**key} 403", "DELETE /api/leases/{id} 404",
                "DELETE /api/locks/{**name} 400", "DELETE /api/session 204",
                "GET / 200", "GET /api/changes 403", "GET /api/holders/{**name} 403",
                "GET /api/kv 403", "GET /api/kv/{**key} 403", "GET /api/leases 200", "GET /api/leases/{id} 404",
                "GET /api/locks 403", "GET /api/locks/{**name} 403", "GET /api/whoami 200", "GET /health/live 200",
                "GET /health/ready 200", "GET /openapi.json 200", "POST /api/leases 400", "POST /api/leases/{id}/keep-alive 404",
                "POST /api/session 400",
                "POST /api/txn 200", "PUT /api/holders/{**name} 400", "PUT /api/kv/{**key} 403", "PUT /api/locks/{**name} 400",
            ],
            admitted.Where(line => !line.StartsWith("GET /page/", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("shop/a", 200)]
    [InlineData("shop%2Fa", 200)]
    [InlineData("%73hop/", 200)]
    [InlineData("%C3%A9t%C3%A9", 200)]
    [InlineData("shop%2F..%2Fbank%2Fpin", 200)]
    [InlineData("bank/pin", 403)]
    [InlineData("bank/none", 403)]
    [InlineData("shop", 403)]
    [InlineData("Shop/a", 403)]
    [InlineData("/shop/a", 403)]
    [InlineData("shop%252Fa", 403)]
    [InlineData("e%CC%81", 403)]
    [InlineData("bank/pin?prefix=shop/&key=shop/a", 400)]
    [InlineData("shop/../bank/pin", 400)]
    [InlineData("shop/%2e%2E/bank/pin", 400)]
    public async Task A_key_counts_as_the_store_gets_it(string path, int status)
    {
        foreach (var method in (string[])["PUT", "GET", "HEAD", "DELETE"])
        {
            var answer = await RawHttp.SendAsync(
                _node.Node,
                $"{method} /api/kv/{path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {_shop}\r\nContent-Length: 0\r\n"
                + "Connection: close\r\n\r\n");
            Assert.StartsWith($"HTTP/1.1 {status}", answer, StringComparison.Ordinal);
        }

        Assert.Equal("1234"u8.ToArray(), (await new KeyValueClient(_node.Node.Client).GetAsync("bank/pin")).Value?.ToArray());
    }

    [Theory]
    [InlineData("prefix=shop/", 200)]
    [InlineData("prefix=shop%2Fa", 200)]
    [InlineData("", 403)]
    [InlineData("prefix=shop", 403)]
    [InlineData("prefix=bank/", 403)]
    [InlineData("prefix=shop/&prefix=bank/", 400)]
    public async Task A_list_and_a_watch_need_a_prefix_of_the_token(string query, int status)
    {
        Assert.Equal(status, await _node.StatusAsync(_shop, $"GET /api/kv?{query}"));
        Assert.Equal(status, await _node.StatusAsync(_shop, $"GET /api/changes?{query}"));
    }

    [Theory]
    [InlineData("prefix=bank/&after=0")]
    [InlineData("key=bank/pin&after=0")]
    public async Task A_watch_of_earlier_changes_needs_a_prefix_of_the_token(string query) =>
        Assert.Equal(403, await _node.StatusAsync(_shop, $"GET /api/changes?{query}"));

    [Fact]
    public async Task A_watch_has_only_the_changes_of_its_prefix()
    {
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new("Bearer", _shop);
        await using var watch = await EventStream.OpenAsync(http, $"{_node.Node.Url}".TrimEnd('/'), "changes?prefix=shop/w");

        await _node.StatusAsync(_node.Root, "PUT /api/kv/bank/w");
        await _node.StatusAsync(_node.Root, "PUT /api/kv/shop/w");

        Assert.Equal("shop/w", (await watch.NextAsync("change", _ => true)).GetProperty("key").GetString());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(255)]
    public async Task An_idempotency_key_belongs_to_its_token_and_other_prefixes_have_keys_of_their_own(int length)
    {
        async Task<HttpResponseMessage> SendAsync(string token, string key)
        {
            using var request = new HttpRequestMessage(HttpMethod.Put, $"/api/kv/{key}");
            request.Headers.Authorization = new("Bearer", token);
            request.Headers.Add("Idempotency-Key", new string('k', length));
            return await _node.Node.Http.SendAsync(request);
        }

        async Task<long> PutAsync(string token, string key) =>
            (await TestNode.JsonOf(await SendAsync(token, key))).GetProperty("index").GetInt64();

        var samePrefixes = await _node.CreateLimitedAsync($"successor{length}", "write", "é", "shop/");
        long[] first =
            [await PutAsync(_node.Root, "shop/i"), await PutAsync(_shop, "shop/i"), await PutAsync(tenants.Bank, "bank/i")];

        Assert.Distinct(first);
        foreach (var other in new[] { samePrefixes, await _node.CreateAsync($"unlimited{length}", "write") })
        {
            var refusal = await Problems.DetailOf(await SendAsync(other, "shop/i"), 400);
            Assert.Contains("by another caller", refusal, StringComparison.Ordinal);
        }

        Assert.Equal(first[1], await PutAsync(_shop, "shop/i"));
    }

    [Theory]
    [InlineData("""{"if":[{"key":"bank/pin","text":"1234"}]}""")]
    [InlineData("""{"if":[{"key":"shop/t","version":7},{"key":"bank/pin","version":1}]}""")]
    [InlineData("""{"then":[{"get":"bank/pin"}]}""")]
    [InlineData("""{"then":[{"getPrefix":"","after":"shop/"}]}""")]
    [InlineData("""{"then":[{"put":"shop/t","text":""},{"put":"bank/pin","text":""}]}""")]
    [InlineData("""{"then":[{"put":"shop/t","text":""}],"else":[{"delete":"bank/pin"}]}""")]
    [InlineData("""{"then":[{"deletePrefix":"shop"}]}""")]
    public async Task A_transaction_is_refused_as_a_whole_if_any_part_names_another_key(string json)
    {
        Assert.Equal(403, await _node.StatusAsync(_shop, "POST /api/txn", JsonElement.Parse(json)));

        Assert.Equal(404, await _node.StatusAsync(_shop, "GET /api/kv/shop/t"));
    }

    [Fact]
    public async Task A_page_stays_within_its_prefix_wherever_it_is_told_to_start()
    {
        var read = JsonElement.Parse("""{"then":[{"put":"éa","text":""},{"getPrefix":"éa","after":"a"}]}""");

        var entries = (await _node.JsonAsync(_shop, "POST /api/txn", read)).GetProperty("results")[1].GetProperty("entries");

        Assert.Equal("éa", Assert.Single(entries.EnumerateArray()).GetProperty("key").GetString());
    }

    [Fact]
    public async Task Locks_and_leases_work_within_the_prefixes_and_not_beyond()
    {
        var (own, empty, held) = (await GrantAsync(_shop), await GrantAsync(tenants.Bank), await GrantAsync(tenants.Bank));
        Assert.Equal(200, await _node.StatusAsync(tenants.Bank, $"PUT /api/locks/bank/vault?lease={held}"));
        string[] OfLease(long id) =>
        [
            $"PUT /api/kv/shop/l/k?lease={id}", $"PUT /api/locks/shop/l?lease={id}", $"PUT /api/holders/shop/l?lease={id}",
            $"GET /api/leases/{id}", $"POST /api/leases/{id}/keep-alive", $"DELETE /api/leases/{id}",
        ];
        string[] OfLock(string name) =>
        [
            $"PUT /api/locks/{name}?lease={own}", $"PUT /api/holders/{name}?lease={own}", $"GET /api/locks/{name}",
            $"GET /api/holders/{name}", $"GET /api/holders/{name}?lease={own}&waitMs=1", $"GET /api/locks?prefix={name}",
            $"DELETE /api/locks/{name}?lease={own}", $"DELETE /api/kv?prefix={name}",
        ];

        var listed = (await _node.JsonAsync(_shop, "GET /api/leases")).GetProperty("leases");

        Assert.Equal(own, Assert.Single(listed.EnumerateArray()).GetProperty("id").GetInt64());
        foreach (var line in OfLease(empty).Concat(OfLease(held)).Concat(OfLock("bank/vault")))
            Assert.Equal((line, 403), (line, await _node.StatusAsync(_shop, line)));
        foreach (var line in OfLock("shop/till").Concat(OfLease(own)))
            Assert.Equal((line, 200), (line, await _node.StatusAsync(_shop, line)));
    }

    [Fact]
    public async Task A_client_with_it_holds_a_lock_whose_key_is_listed_with_its_lease()
    {
        var token = await _node.CreateLimitedAsync("jobs", "write", "jobs/");
        using var client = new RaftKeyValueClient($"Endpoints={_node.Node.Url};Token={token}");

        await using var held = await client.Coordinator.AcquireAsync("jobs/nightly");

        var key = Assert.Single((await _node.JsonAsync(token, "GET /api/kv?prefix=jobs/")).GetProperty("keys").EnumerateArray());
        Assert.Equal(held.Lease, key.GetProperty("lease").GetInt64());
        Assert.Null(await client.Leases.GetAsync(long.MaxValue));
        var refusal = await Assert.ThrowsAsync<RaftRequestException>(() => client.Coordinator.AcquireAsync("bank/vault"));
        Assert.Contains("The lock 'bank/vault' is outside", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Its_client_sends_only_the_requests_that_it_knows()
    {
        await using var client = new ScopedClient(_node.Node.Client, new KeyScope(["shop/"]));
        var record = new Command { TimeRecord = new LeaseTimeRecord() }.ToByteArray();

        await Assert.ThrowsAsync<OutOfScopeException>(() => client.ProposeAsync(record));
        await Assert.ThrowsAsync<OutOfScopeException>(() => client.QueryAsync(new AccessQuery { Tokens = true }.ToByteArray()));
    }

    [Fact]
    public async Task Prefixes_add_nothing_to_a_role()
    {
        var reader = await _node.CreateLimitedAsync("reader", "read", "shop/");

        Assert.Equal(404, await _node.StatusAsync(reader, "GET /api/kv/shop/none"));
        Assert.Equal(403, await _node.StatusAsync(reader, "PUT /api/kv/shop/none"));
    }

    private async Task<long> GrantAsync(string token) =>
        (await _node.JsonAsync(token, "POST /api/leases", new { ttlMs = 3_600_000 })).GetProperty("id").GetInt64();

    public sealed class Tenants : IAsyncLifetime
    {
        internal GuardedNode Node { get; private set; } = null!;

        internal string Shop { get; private set; } = "";

        internal string Bank { get; private set; } = "";

        public async Task InitializeAsync()
        {
            Node = await GuardedNode.StartAsync();
            Shop = await Node.CreateLimitedAsync("shop", "write", "shop/", "é");
            Bank = await Node.CreateLimitedAsync("bank", "write", "bank/");
            await Node.StatusAsync(Bank, "PUT /api/kv/bank/pin", 1234);
        }

        public async Task DisposeAsync() => await Node.DisposeAsync();
    }
}
