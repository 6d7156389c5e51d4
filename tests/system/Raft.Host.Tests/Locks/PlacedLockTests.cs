using Raft.Actors.Clients;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Coordination;
using Raft.Host.Tests.Services.Placement;
using Xunit;

namespace Raft.Host.Tests.Locks;

/// <summary>Leases and locks of a store under <c>raft.placement</c>.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class PlacedLockTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);
    private static readonly LockOptions Lasting = new() { TimeToLive = TimeSpan.FromMinutes(5) };

    [Fact]
    public async Task Holder_waiter_and_leases_follow_a_store_to_a_process_that_had_no_replica_of_it()
    {
        await using var fleet = new Fleet
        {
            CreatesGroups = true,
            Options = (_, raft) => (raft.Replicas, raft.HibernateAfter) = (1, TimeSpan.FromSeconds(1)),
        };
        await fleet.StartAsync(1, 2, 3, 4);
        await fleet.SettlesAsync(status => status.Processes.Count == 4);
        await fleet[1].EnsureAsync("locks", "store");
        var former = LeaderOf(await fleet.SettlesAsync(status => status.Groups.Any(group => group.Name == "locks")));
        var (here, there) = (await StoreAsync(fleet, former), await StoreAsync(fleet, (former % 3) + 1));
        var held = await here.Coordinator.AcquireAsync("job", Lasting);
        var waiting = there.Coordinator.AcquireAsync("job", Lasting);
        await Eventually.TrueAsync(async () => (await here.Locks.GetContendersAsync("job")).Contenders.Count == 2);

        await fleet[1].Placement!.DrainAsync(new NodeId($"n{former}"));
        await fleet.SettlesAsync(status => LeaderOf(status) != former);

        Assert.Equal(Lasting.TimeToLive, await here.Leases.KeepAliveAsync(held.Lease));
        Assert.True(held.IsHeld && !waiting.IsCompleted);
        var silent = await here.Leases.GrantAsync(TimeSpan.FromSeconds(4));
        await here.Locks.EnqueueAsync("other", silent);
        await held.DisposeAsync();
        await using var next = await waiting.WaitAsync(Patience);
        await using var afterExpiry = await there.Coordinator.AcquireAsync("other", Lasting).WaitAsync(Patience);
        Assert.True(next.FencingToken > held.FencingToken);
    }

    private static int LeaderOf(PlacementStatus status) =>
        status.Groups.Single(group => group.Name == "locks").Leader is { } leader ? leader.Value[1] - '0' : 0;

    private static async Task<KeyValueClient> StoreAsync(Fleet fleet, int number)
    {
        await fleet[number].EnsureAsync("locks", "store");
        return new KeyValueClient(fleet[number].GetClient("locks"));
    }
}
