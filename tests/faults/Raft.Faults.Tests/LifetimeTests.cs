using Raft.Faults.Leases;
using Xunit;

namespace Raft.Faults.Tests;

public sealed class LifetimeTests
{
    [Theory]
    [InlineData("@@ 1 started a\n@@ 4 stopped a\n", long.MaxValue, false)]
    [InlineData("@@ 1 started a\n@@ 6 stopped a\n", long.MaxValue, true)]
    [InlineData("@@ 1 started a\n@@ 2 stopped b\n", long.MaxValue, true)]
    [InlineData("@@ 1 started a\n@@ 2 stopped a\n@@ 7 started a\n", long.MaxValue, true)]
    [InlineData("@@ 1 started a\n", 4, false)]
    [InlineData("@@ 1 started b\n", long.MaxValue, false)]
    public void An_actor_runs_until_it_has_stopped_or_its_process_has_ended(string output, long end, bool ranTwice)
    {
        var lifetimes = Lifetime.Of(0, [.. Sighting.In(output)], end).Append(new Lifetime("a", 1, From: 5, To: 9));

        Assert.Equal(ranTwice ? ["a"] : [], Lifetime.RanTwice(lifetimes));
    }
}
