using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Coordination;
using Xunit;

namespace Raft.Actors.Tests.Groups;

/// <summary>Leases, transactions and locks of a running group, as a service uses them.</summary>
public sealed class StoreCoordinationTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly LockOptions Lasting = new() { TimeToLive = TimeSpan.FromMinutes(10) };

    private readonly ActorSystem _system;
    private readonly RaftGroup _group;
    private readonly KeyValueClient _store;

    public StoreCoordinationTests()
    {
        _system = ActorSystem.Create("raft", ConfigurationFactory.ParseString("""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp.maximum-frame-size = 1MiB
            raft { node-id = n1, members = ["n1=127.0.0.1:4053"], allow-in-memory-journal = on, transfer-at-shutdown = off }
            raft.client.request-timeout = 60s
            raft.max-leases = 3
            """).WithFallback(RaftConfig.Reference));
        _group = RaftGroup.Start(_system, new RaftSettings(_system.Settings.Config), () => new KeyValueStore());
        _store = new KeyValueClient(_group.CreateClient());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system.Terminate();

    [Fact]
    public async Task A_lock_has_one_holder_and_passes_on_when_its_key_is_deleted()
    {
        await using var first = await _store.Coordinator.AcquireAsync("job", Lasting);
        Assert.Null(await _store.Coordinator.TryAcquireAsync("job", TimeSpan.FromMilliseconds(20), Lasting));
        var waiting = _store.Coordinator.AcquireAsync("job", Lasting);
        var lost = new TaskCompletionSource();
        first.Lost.Register(lost.SetResult);

        await _store.DeleteAsync(first.Key, WriteCondition.None);

        await using var second = await waiting.WaitAsync(Patience);
        await lost.Task.WaitAsync(Patience);
        Assert.True(second.FencingToken > first.FencingToken);
        Assert.Equal((false, true), (await first.ProclaimAsync("1"u8.ToArray()), await second.ProclaimAsync("2"u8.ToArray())));
        Assert.Equal("2"u8.ToArray(), (await _store.Coordinator.ObserveAsync("job").FirstAsync())!.Value.ToArray());
        Assert.Equal(second.Lease, Assert.Single((await _store.Locks.ListAsync()).Locks).Holder.Lease);
    }

    [Fact]
    public async Task A_lease_that_nobody_keeps_alive_expires()
    {
        var lease = await _store.Leases.GrantAsync(LeaseClient.MinTimeToLive);
        await _store.Locks.EnqueueAsync("job", lease);

        await using var next = await _store.Coordinator.AcquireAsync("job", Lasting).WaitAsync(Patience);

        Assert.Null(await _store.Leases.KeepAliveAsync(lease));
        Assert.Equal(Lasting.TimeToLive, await _store.Leases.KeepAliveAsync(next.Lease));
        await Assert.ThrowsAsync<LeaseNotFoundException>(() => _store.PutWithLeaseAsync("a", default, lease));
    }

    [Fact]
    public async Task At_the_limit_of_leases_only_grants_are_refused()
    {
        List<long> leases = [];
        for (var i = 0; i < 3; i++) leases.Add(await _store.Leases.GrantAsync(Lasting.TimeToLive));

        var refusal = await Assert.ThrowsAsync<NoSpaceException>(() => _store.Coordinator.AcquireAsync("job", Lasting));

        Assert.Contains("raft.max-leases", refusal.Message, StringComparison.Ordinal);
        await _store.PutWithLeaseAsync("a", default, leases[0]);
        await _store.Leases.RevokeAsync(leases[0]);
        await using var handle = await _store.Coordinator.AcquireAsync("job", Lasting);
    }

    [Fact]
    public async Task A_group_counts_versions_from_its_first_new_command_which_stays_idempotent()
    {
        await _store.PutAsync("dir/a", default, WriteCondition.None);
        var created = await _store.PutAsync("dir/a", default, WriteCondition.None);
        Assert.Equal(0, (await _store.GetAsync("dir/a")).Version);
        var key = new IdempotencyKey("first");
        var lease = await _store.Leases.GrantAsync(Lasting.TimeToLive, key);
        Assert.Equal(lease, await _store.Leases.GrantAsync(Lasting.TimeToLive, key));
        await _store.PutAsync("dir/a", default, WriteCondition.None);

        var result = await _store.TransactAsync(new Transaction
        {
            If = [Compare.Version("dir/a", CompareOperator.Equal, 2), Compare.Absent("dir/b")],
            Then = [KeyOperation.Put("dir/b", default), KeyOperation.GetPrefix("dir/")],
        });

        Assert.Equal([created.Revision, result.Index], result.Results[1].Entries.Select(entry => entry.CreateRevision));
        Assert.Equal(2, await _store.DeletePrefixAsync("dir/"));
    }

    [Fact]
    public async Task An_empty_prefix_deletes_nothing()
    {
        await _store.PutAsync("kept/a", default, WriteCondition.None);

        await Assert.ThrowsAsync<ArgumentException>(() => _store.DeletePrefixAsync(""));

        Assert.Equal(1, await _store.DeletePrefixAsync("kept/"));
    }
}
