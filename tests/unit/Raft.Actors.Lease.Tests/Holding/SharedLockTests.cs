using Raft.Actors.Lease.Holding;
using Xunit;

namespace Raft.Actors.Lease.Tests.Holding;

/// <summary>The contract of a lease, in virtual time.</summary>
public sealed class SharedLockTests
{
    [Fact]
    public void One_owner_holds_a_lock_until_it_releases_it_however_often_it_has_acquired_it()
    {
        var (world, a, b) = Two();
        var first = world.Await(a.AcquireAsync())!;

        Assert.Same(first, world.Await(a.AcquireAsync()));
        Assert.True(world.Await(b.ReleaseAsync()));
        world.Pass(100);
        Assert.Null(world.Await(b.AcquireAsync()));
        Assert.True(world.Await(a.ReleaseAsync()));

        Assert.False(a.Holds());
        Assert.True(world.Await(b.AcquireAsync())!.Token > first.Token);
        Assert.Empty(a.Warnings.Concat(b.Warnings));
    }

    [Fact]
    public void Two_owners_in_one_process_exclude_each_other()
    {
        var (world, a, _) = Two();
        var neighbour = a with { Owner = new LockOwner("neighbour") };
        world.Await(a.AcquireAsync());

        Assert.Null(world.Await(neighbour.AcquireAsync()));
        world.Await(neighbour.ReleaseAsync());

        Assert.True(a.Holds());
    }

    [Fact]
    public void A_restarted_process_waits_for_its_predecessor_although_it_has_its_name()
    {
        var world = new World();
        using var death = new CancellationTokenSource();
        world.Await(world.Start("a", death.Token).AcquireAsync());

        World.Inline(death.Cancel);
        var again = world.Start("a");

        world.Pass(15);
        Assert.Null(world.Await(again.AcquireAsync()));
        world.Pass(5);
        Assert.NotNull(world.Await(again.AcquireAsync()));
    }

    [Fact]
    public void An_acquisition_waits_a_moment_for_a_holder_that_is_handing_over()
    {
        var (world, a, b) = Two();
        world.Await(a.AcquireAsync());

        var acquiring = b.AcquireAsync();
        world.Pass(0.5);
        world.Await(a.ReleaseAsync());

        Assert.NotNull(world.Await(acquiring));
    }

    [Fact]
    public void A_holder_that_is_cut_off_learns_of_the_loss_a_margin_before_anybody_else_can_acquire_the_lock()
    {
        var (world, a, _) = Two();
        var lost = world.Await(a.AcquireAsync())!.WhenLostAsync();

        a.CutOff();
        world.Await(lost);
        Assert.False(a.Holds());
        world.Pass(World.Times.Margin.TotalSeconds);

        Assert.Single(world.Store.Places);
        Assert.Contains("has lost its leases", Assert.Single(a.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_holder_keeps_its_margin_although_the_store_returns_and_it_wants_the_lock_again()
    {
        var (world, a, _) = Two();
        var first = world.Await(a.AcquireAsync())!;
        a.Connection.Fates = _ => Fate.Refused;
        world.Await(first.WhenLostAsync());

        a.Reconnect();
        var again = a.AcquireAsync();
        world.Pass(World.Times.Margin.TotalSeconds - 0.1);

        Assert.Equal(first.Token, world.Store.Places[0].Contender.FencingToken);
        Assert.True(world.Await(again)!.Token > first.Token);
    }

    [Fact]
    public void A_holder_outlasts_an_outage_of_half_the_time_to_live()
    {
        var (world, a, _) = Two();
        world.Await(a.AcquireAsync());

        a.Connection.Fates = _ => Fate.Refused;
        world.Pass(10);
        a.Reconnect();
        world.Pass(60);

        Assert.True(a.Holds());
    }

    [Fact]
    public void A_released_lock_stays_taken_until_its_holder_has_stopped()
    {
        var (world, a, b) = Two();
        var stopped = new TaskCompletionSource();
        world.Await(a.AcquireAsync());

        Assert.ThrowsAny<OperationCanceledException>(() => world.Await(a.ReleaseAsync(stopped.Task)));
        world.Pass(60);
        Assert.Null(world.Await(b.AcquireAsync()));
        World.Inline(stopped.SetResult);
        world.Pass(World.Times.Interval.TotalSeconds + 0.1);

        Assert.NotNull(world.Await(b.AcquireAsync()));
    }

    [Fact]
    public void A_release_ends_an_acquisition_that_was_under_way()
    {
        var (world, a, _) = Two();

        _ = a.AcquireAsync();
        world.Await(a.ReleaseAsync());

        Assert.False(a.Holds());
        Assert.Empty(world.Store.Places);
    }

    [Fact]
    public void An_acquisition_that_timed_out_and_arrives_later_does_not_block_the_lock()
    {
        var (world, a, b) = Two();
        a.Connection.Next(Request.Enqueue, new Fate(TimeSpan.FromSeconds(31), TimeSpan.FromSeconds(32)));

        Assert.ThrowsAny<OperationCanceledException>(() => world.Await(a.AcquireAsync()));
        world.Pass(30);

        Assert.False(a.Holds());
        Assert.NotNull(world.Await(b.AcquireAsync()));
    }

    [Fact]
    public void A_release_that_arrives_late_does_not_end_the_next_acquisition()
    {
        var (world, a, b) = Two();
        world.Await(a.AcquireAsync());
        a.Connection.Next(Request.Delete, Fate.Late(seconds: 10));

        world.Await(a.ReleaseAsync());
        world.Await(a.AcquireAsync());
        world.Pass(15);

        Assert.True(a.Holds());
        Assert.Null(world.Await(b.AcquireAsync()));
    }

    [Fact]
    public void A_thousand_locks_cost_one_lease_and_a_few_requests_in_each_interval()
    {
        var (world, a, _) = Two();
        Assert.All(world.Await(Task.WhenAll(Enumerable.Range(0, 1000).Select(i => a.AcquireAsync($"{i}")))), Assert.NotNull);
        Assert.InRange(a.Connection.MostUnderWay, 2, LockStore.MaxRequests + 1);

        a.Connection.Sent.Clear();
        world.Pass(10 * World.Times.Interval.TotalSeconds);

        Assert.Equal(10, a.Connection.Sent.Count(request => request == Request.KeepAlive));
        Assert.InRange(a.Connection.Sent.Count(request => request == Request.Read), 1, 10 * (ProcessLocks.AuditedInTurn + 1));
        Assert.Empty(a.Connection.Sent.Except([Request.KeepAlive, Request.Read]));
    }

    [Theory]
    [InlineData(99, 1)]
    [InlineData(5, 7)]
    public void A_deleted_key_is_noticed_and_that_of_the_newest_lock_at_once(int deleted, int intervals)
    {
        var (world, a, _) = Two();
        world.Await(Task.WhenAll(Enumerable.Range(0, 100).Select(i => a.AcquireAsync($"{i}"))));

        var name = world.Store.Places[deleted].Name;
        world.Store.Places.RemoveAt(deleted);
        world.Pass(intervals * (World.Times.Interval.TotalSeconds + 0.1));

        Assert.False(a.Holds(name));
    }

    [Fact]
    public void A_store_that_gives_the_id_of_a_lease_to_another_process_does_not_make_two_holders()
    {
        var world = new World();
        var a = world.Start("a");
        world.Pass(0.1);

        world.Store.Wipe();
        var b = world.Start("b");
        world.Await(b.AcquireAsync());

        Assert.Null(world.Await(a.AcquireAsync()));
        Assert.True(b.Holds());
    }

    [Fact]
    public void A_process_asks_for_its_lease_before_it_needs_one_and_says_once_that_it_gets_none()
    {
        var (world, a, _) = Two();
        Assert.Null(a.Locks.Lease.Problem);

        a.CutOff();
        world.Pass(120);

        Assert.Equal("Cut.", a.Locks.Lease.Problem);
        Assert.Single(a.Warnings, warning => warning.Contains("keeps trying", StringComparison.Ordinal));
    }

    private static (World World, Process A, Process B) Two()
    {
        var world = new World();
        var (a, b) = (world.Start("a"), world.Start("b"));
        world.Pass(0.1);
        return (world, a, b);
    }
}
