using System.Net;
using System.Text;
using Raft.Client;
using Raft.Coordination;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Coordination;

/// <summary>The leases, transactions and locks of the package Raft.Client, at a real node.</summary>
public sealed class StoreClientTests(SharedNode shared) : IClassFixture<SharedNode>, IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    private readonly RaftKeyValueClient _store = new($"Endpoints={shared.Node.Url};Timeout=60");

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_lease_is_granted_renewed_listed_and_revoked_with_its_keys()
    {
        var lease = await _store.Leases.GrantAsync(Long);
        var revision = await _store.PutWithLeaseAsync("lease/ä", "1"u8.ToArray(), lease, ifRevision: 0);
        await _store.PutWithLeaseAsync("lease/b", default, lease);

        Assert.Null(await _store.PutWithLeaseAsync("lease/ä", "2"u8.ToArray(), lease, ifRevision: 0));
        var read = (await _store.GetAsync("lease/ä"))!;
        Assert.Equal(("1", 1, revision!.Value, lease), (read.Text, read.Version, read.CreateRevision, read.Lease));
        Assert.Equal(Long, await _store.Leases.KeepAliveAsync(lease));
        Assert.True(await _store.Leases.GetAsync(lease, keyLimit: 1) is { Keys: ["lease/b"], More: true, Lease.KeyCount: 2 });
        Assert.True(await _store.Leases.GetAsync(lease, keysAfter: "lease/b") is { Keys: ["lease/ä"], More: false });
        Assert.Contains(await AllAsync(_store.Leases.ListAsync()), one => (one.Id, one.TimeToLive) == (lease, Long));

        Assert.Equal((true, false), (await _store.Leases.RevokeAsync(lease), await _store.Leases.RevokeAsync(lease)));
        Assert.Null(await _store.Leases.KeepAliveAsync(lease));
        Assert.Null(await _store.Leases.GetAsync(lease));
        Assert.Null(await _store.GetAsync("lease/ä"));
        Assert.Equal(LockStatus.Absent, (await _store.Locks.EnqueueAsync("any", lease)).Status);
        var e = await Assert.ThrowsAsync<RaftRequestException>(() => _store.PutWithLeaseAsync("lease/c", default, lease));
        Assert.Equal((HttpStatusCode.NotFound, false), (e.StatusCode!.Value, e.IsOutcomeUnknown));
    }

    [Fact]
    public async Task A_key_is_put_with_a_time_to_live_that_reads_show()
    {
        await _store.PutWithTimeToLiveAsync("timed", "1"u8.ToArray(), Long);

        Assert.Null(await _store.PutWithTimeToLiveAsync("timed", default, Long * 2, ifRevision: 0));
        var read = (await _store.GetAsync("timed"))!;
        var entry = (await _store.TransactAsync(new Transaction { Then = [KeyOperation.Get("timed")] })).Results[0].Entries[0];
        Assert.All([read.TimeToLive, entry.TimeToLive], time => Assert.Equal(Long, time));
        Assert.InRange(read.Remaining!.Value, Long / 2, Long);
    }

    [Fact]
    public async Task Every_comparison_and_operation_reaches_the_store()
    {
        await _store.DeletePrefixAsync("t/");
        var created = (await _store.PutAsync("t/1", "a"))!.Value;
        var revision = (await _store.PutAsync("t/1", "b"))!.Value;
        foreach (var key in new[] { "t/2", "t/3", "t/4" }) await _store.PutAsync(key, key);
        var transaction = new Transaction
        {
            If =
            [
                Compare.Value("t/1", CompareOperator.Greater, "a"u8.ToArray()), Compare.Version("t/1", CompareOperator.Less, 3),
                Compare.CreateRevision("t/1", CompareOperator.Equal, created), Compare.Lease("t/1", CompareOperator.NotEqual, 1),
                Compare.Revision("t/1", CompareOperator.Equal, revision),
            ],
            Then =
            [
                KeyOperation.GetPrefix("t/", limit: 1, after: "t/1"), KeyOperation.Delete("t/4"),
                KeyOperation.DeletePrefix("t/", limit: 1), KeyOperation.Put("u", new byte[] { 0, 255 }),
            ],
            Else = [KeyOperation.Get("u")],
        };

        var (first, second) = (await _store.TransactAsync(transaction), await _store.TransactAsync(transaction));

        Assert.True(first is { Succeeded: true, Results: [{ Entries: [{ Key: "t/2" }], More: true }, { Deleted: 1 }, _, _] });
        Assert.False(second.Succeeded);
        Assert.Equal([0, 255], second.Results[0].Entries[0].Value.ToArray());
        await Assert.ThrowsAsync<ArgumentException>(() => _store.DeletePrefixAsync(""));
        Assert.Equal(2, await _store.DeletePrefixAsync("t/"));
        await Assert.ThrowsAsync<ArgumentException>(() => _store.DeletePrefixAsync("t\ud800"));
    }

    [Fact]
    public async Task A_lock_is_handed_over_in_order_and_observers_see_its_values()
    {
        const string Name = "jobs/a b?";
        var options = new LockOptions { TimeToLive = Long, Value = "first"u8.ToArray() };
        var first = await _store.Coordinator.AcquireAsync(Name, options);
        var waiting = _store.Coordinator.AcquireAsync(Name, options with { Value = "second"u8.ToArray() });
        await Eventually.TrueAsync(async () => (await _store.Locks.GetContendersAsync(Name)).Contenders.Count == 2);
        await using var holders = _store.Coordinator.ObserveAsync(Name).GetAsyncEnumerator();
        async Task<string?> NextAsync() =>
            await holders.MoveNextAsync() && holders.Current is { } holder ? Encoding.UTF8.GetString(holder.Value.Span) : null;

        Assert.Null(await _store.Coordinator.TryAcquireAsync(Name, TimeSpan.Zero, options));
        Assert.True(await AllAsync(_store.Locks.ListAsync("jobs/")) is [{ Name: Name, Waiters: 1 }]);
        Assert.Equal("first", await NextAsync());
        Assert.True(await first.ProclaimAsync("changed"u8.ToArray()));
        Assert.Equal("changed", await NextAsync());
        await first.DisposeAsync();
        await using var second = await waiting;

        Assert.Equal("second", await NextAsync());
        Assert.True(second.FencingToken > first.FencingToken);
        Assert.False(await _store.Locks.ProclaimAsync(Name, first.Lease, default));
        Assert.False(await _store.Locks.ReleaseAsync(Name, first.Lease));
        Assert.True(await _store.Locks.ReleaseAsync(Name, second.Lease));
        Assert.Null(await NextAsync());
        await Eventually.TrueAsync(() => Task.FromResult(second.Lost.IsCancellationRequested));
    }

    [Theory]
    [InlineData("404 Not Found", """{"title":"Unknown path","detail":"There is nothing at /api/leases."}""")]
    [InlineData("405 Method Not Allowed", "")]
    public async Task A_server_without_leases_is_passed_over_and_is_never_taken_for_an_ended_lease(string status, string body)
    {
        using var old = new StrangeServer(
            $"HTTP/1.1 {status}\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n{body}");
        using var onlyOld = new RaftKeyValueClient($"Endpoints=http://{old.Address};Timeout=60");
        using var mixed = new RaftKeyValueClient($"Endpoints=http://{old.Address},{shared.Node.Url};Timeout=60");
        var lease = await _store.Leases.GrantAsync(Long);

        var e = await Assert.ThrowsAsync<RaftRequestException>(() => onlyOld.Leases.GetAsync(lease));

        Assert.Contains("another API prefix", e.Message, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotImplemented, e.StatusCode);
        Assert.False(onlyOld.AsCoordinationStore().IsTransient(e));
        Assert.Equal(Long, await mixed.Leases.KeepAliveAsync(lease));
    }

    private static async Task<List<T>> AllAsync<T>(IAsyncEnumerable<T> items)
    {
        var all = new List<T>();
        await foreach (var item in items) all.Add(item);
        return all;
    }
}
