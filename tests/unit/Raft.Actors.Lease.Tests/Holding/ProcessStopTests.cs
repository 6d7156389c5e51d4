using Raft.Actors.Lease.Holding;
using Xunit;

namespace Raft.Actors.Lease.Tests.Holding;

/// <summary>The end of processes, in virtual time.</summary>
public sealed class ProcessStopTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(18);

    [Fact]
    public void A_lock_is_freed_when_its_work_has_stopped_and_its_owner_does_not_get_it_again()
    {
        var (world, stopped) = (new World(), new TaskCompletionSource());
        var (a, b) = (world.Start("a") with { Owner = new LockOwner("a", () => stopped.Task) }, world.Start("b"));
        world.Await(a.AcquireAsync());

        var ending = Begin(world, a).EndAsync(Patience);

        Assert.Null(world.Await(b.AcquireAsync()));
        World.Inline(stopped.SetResult);
        Assert.True(world.Await(ending));
        Assert.Null(world.Await(a.AcquireAsync()));
        Assert.Empty(world.Store.Places);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lock_stays_taken_if_its_work_is_unknown_or_does_not_stop(bool isKnown)
    {
        var world = new World();
        var a = world.Start("a") with { Owner = new LockOwner("a", isKnown ? () => new TaskCompletionSource().Task : null) };
        world.Await(a.AcquireAsync());

        world.Await(Begin(world, a).EndAsync(Patience));

        Assert.Equal("x", Assert.Single(world.Store.Places).Name);
    }

    [Fact]
    public void A_node_stays_until_the_others_that_stop_have_freed_their_locks()
    {
        var world = new World();
        var (node, slow) = (Begin(world, world.Start("a")), Begin(world, world.Start("b")));

        var ending = node.EndAsync(Patience);

        world.Pass(10);
        Assert.False(ending.IsCompleted);
        world.Await(slow.EndAsync(TimeSpan.Zero));
        world.Pass(0.5);
        Assert.True(ending.IsCompleted);
    }

    [Fact]
    public void A_process_that_begins_to_stop_before_it_has_a_lease_is_awaited_too()
    {
        var world = new World();
        new ProcessStop(world.Start("young").Locks, "akka/", world.Time).Begin();

        var ending = Begin(world, world.Start("a")).EndAsync(Patience);

        world.Pass(10);
        Assert.False(ending.IsCompleted);
    }

    [Theory]
    [InlineData(false, 19)]
    [InlineData(true, 3)]
    public void A_node_gives_up_when_another_process_never_ends_or_the_store_is_gone(bool isCutOff, int seconds)
    {
        var world = new World();
        var node = world.Start("a");
        var (stop, _) = (Begin(world, node), Begin(world, world.Start("b")));
        if (isCutOff) node.CutOff();

        var ending = stop.EndAsync(Patience);

        world.Pass(seconds);
        Assert.True(ending.IsCompletedSuccessfully);
    }

    private static ProcessStop Begin(World world, Process process)
    {
        var stop = new ProcessStop(process.Locks, "akka/", world.Time);
        world.Pass(0.1);
        stop.Begin();
        world.Pass(0.1);
        return stop;
    }
}
