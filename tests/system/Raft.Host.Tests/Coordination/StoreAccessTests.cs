using System.Net;
using Raft.Actors.Clients;
using Raft.Client;
using Raft.Coordination;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Http;
using Raft.Host.Tests.Http;
using Raft.Host.Tests.Security;
using Raft.Programs.Configuration;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Host.Tests.Coordination;

/// <summary>Who may use leases, transactions and locks, and how many may wait.</summary>
public sealed class StoreAccessTests
{
    private const string Wait = "/api/holders/free?waitMs=30000";

    [Fact]
    public async Task A_reader_sees_leases_and_locks_and_a_writer_uses_them()
    {
        await using var guarded = await GuardedNode.StartAsync();
        var (reader, writer) = (await guarded.CreateAsync("r", "read"), await guarded.CreateAsync("w", "write"));
        var lease = await new KeyValueClient(guarded.Node.Client).Leases.GrantAsync(TimeSpan.FromHours(1));
        string[] reads = ["leases", $"leases/{lease}", "locks", "locks/a", "holders/a"];
        string[] writes =
        [
            "POST /api/txn", "DELETE /api/kv?prefix=x", $"POST /api/leases/{lease}/keep-alive", $"PUT /api/locks/a?lease={lease}",
            $"PUT /api/holders/a?lease={lease}", $"DELETE /api/locks/a?lease={lease}", $"DELETE /api/leases/{lease}",
        ];

        foreach (var read in reads) Assert.Equal((read, 200), (read, await guarded.StatusAsync(reader, $"GET /api/{read}")));
        foreach (var write in writes.Append("POST /api/leases"))
            Assert.Equal((write, 403), (write, await guarded.StatusAsync(reader, write)));
        foreach (var write in writes) Assert.Equal((write, 200), (write, await guarded.StatusAsync(writer, write)));
    }

    [Fact]
    public async Task With_tokens_a_transaction_takes_the_largest_value_and_an_audited_keep_alive_needs_no_entry()
    {
        await using var guarded = await GuardedNode.StartAsync(new ApiSecurity { AuditsWrites = true });
        var token = await guarded.CreateAsync("w", "write");
        using var store = new RaftKeyValueClient($"Endpoints={guarded.Node.Url};Token={token};Timeout=60");
        var lease = await store.Leases.GrantAsync(TimeSpan.FromHours(1));
        await store.PutWithLeaseAsync("large", new byte[256 * 1024], lease);

        await store.Leases.KeepAliveAsync(lease);

        var audit = await (await guarded.SendAsync(guarded.Root, "GET /api/audit")).Content.ReadAsStringAsync();
        Assert.Contains("/api/txn", audit, StringComparison.Ordinal);
        Assert.DoesNotContain("keep-alive", audit, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_ends_with_its_token()
    {
        await using var guarded = await GuardedNode.StartAsync();
        var token = await guarded.CreateAsync("r", "read");
        await new KeyValueClient(guarded.Node.Client).Leases.GrantAsync(TimeSpan.FromHours(1));
        Assert.Equal(200, await guarded.StatusAsync(token, "GET /api/locks"));

        var waiting = guarded.StatusAsync(token, $"GET {Wait}");
        await guarded.StatusAsync(guarded.Root, "DELETE /api/tokens/r");

        // On a busy machine the revocation can come first.
        Assert.True(await Record.ExceptionAsync(() => waiting) is HttpRequestException || await waiting == 401);
    }

    [Fact]
    public async Task The_client_of_the_commands_uses_HTTPS_and_outlasts_a_new_root_token()
    {
        await using var secure = await HttpsNode.StartAsync();
        var variables = new Variables(name => name == "RAFT_CERTS" ? Path.GetDirectoryName(secure.Folder.RootToken) : null);
        var former = secure.Root;

        async Task<int> RenewAsync(RaftKeyValueClient store)
        {
            var lease = await store.Leases.GrantAsync(TimeSpan.FromHours(1));
            secure.Folder.ReplaceRootToken();
            await Eventually.TrueAsync(async () => await HttpsNode.StatusAsync(secure.Secure, former, "POST /api/txn") == 401);
            return (await store.Leases.KeepAliveAsync(lease))!.Value.Hours;
        }

        Assert.Equal(1, await StoreConnection.UseAsync([secure.Secure.BaseAddress!], RenewAsync, variables));
    }

    [Fact]
    public async Task A_service_offers_the_changes_only_with_AllowChanges()
    {
        await using var node = await TestNode.StartAsync();
        await using var service = await TestService.StartAsync(node, app =>
        {
            app.MapOpenRaft("/view", options => options.IsKeyValueStore = true);
            app.MapOpenRaft("/raft", options => (options.IsKeyValueStore, options.AllowChanges) = (true, true));
        });
        using var view = new RaftKeyValueClient($"Endpoints={service.Http.BaseAddress}view;Timeout=60");
        using var store = new RaftKeyValueClient($"Endpoints={service.Http.BaseAddress}raft;Timeout=60");

        await using var held = await store.Coordinator.AcquireAsync("a", new LockOptions { TimeToLive = TimeSpan.FromHours(1) });

        Assert.Equal(held.FencingToken, (await view.Locks.GetHolderAsync("a"))?.FencingToken);
        var e = await Assert.ThrowsAsync<RaftRequestException>(() => view.Leases.RevokeAsync(held.Lease));
        Assert.Contains("AllowChanges", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_counts_as_a_watch_until_its_client_goes_and_ends_when_the_server_stops()
    {
        await using var node = await TestNode.StartAsync();
        await new KeyValueClient(node.Client).Leases.GrantAsync(TimeSpan.FromHours(1));
        await using var api = RaftApi.Build(
            node.Group, () => node.Client, new("127.0.0.1", 0), new ApiOptions { MaxWatches = 1 });
        await api.StartAsync();
        var url = api.Urls.Single();
        using var gone = new CancellationTokenSource();

        var first = await OccupyAsync(node.Http, url, gone.Token);
        foreach (var needsNoWait in new[] { "/api/holders/free", $"{Wait}&revision=5", $"{Wait}&lease=5" })
            Assert.Equal(HttpStatusCode.OK, (await node.Http.GetAsync(url + needsNoWait)).StatusCode);
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        await Eventually.TrueAsync(
            async () => (await node.Http.GetAsync($"{url}/api/holders/free?waitMs=1")).IsSuccessStatusCode);
        var second = await OccupyAsync(node.Http, url, CancellationToken.None);
        await api.StopAsync();

        Assert.Contains("stopping", await Problems.DetailOf(await second, 503), StringComparison.Ordinal);
    }

    /// <summary>Of two waits one is refused; returns the other.</summary>
    private static async Task<Task<HttpResponseMessage>> OccupyAsync(HttpClient http, string url, CancellationToken gone)
    {
        Task<HttpResponseMessage>[] waits = [http.GetAsync(url + Wait, gone), http.GetAsync(url + Wait, gone)];
        var refused = await Task.WhenAny(waits);
        Assert.Contains("RAFT_HTTP_MAX_WATCHES", await Problems.DetailOf(await refused, 503), StringComparison.Ordinal);
        return waits.Single(wait => wait != refused);
    }
}
