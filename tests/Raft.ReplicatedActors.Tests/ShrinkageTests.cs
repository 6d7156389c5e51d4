using Raft.ReplicatedActors.Machine;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

public sealed class ShrinkageTests
{
    [Fact]
    public void A_snapshot_is_due_each_time_that_a_sixth_of_the_state_has_moved_away()
    {
        var shrinkage = new Shrinkage();
        shrinkage.Observe(60L << 20);

        Assert.Equal([50, 41], Enumerable.Range(40, 20).Reverse().Where(mebibytes => shrinkage.OnMoved((long)mebibytes << 20)));
    }

    [Fact]
    public void A_small_state_is_not_worth_a_snapshot()
    {
        var shrinkage = new Shrinkage();
        shrinkage.Observe(1000);

        Assert.False(shrinkage.OnMoved(0));
    }
}
