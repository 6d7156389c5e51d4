using Raft.Actors.Stores;
using Xunit;

namespace Raft.Actors.Tests.Stores;

public sealed class DiskBudgetTests
{
    private const long GiB = 1 << 30;

    private readonly DiskBudget _budget = new();

    [Theory]
    [InlineData(3, 1)]
    [InlineData(24, 8)]
    [InlineData(3000, 1000)]
    public void A_sole_state_gets_a_third_of_its_disk(long disk, long quota)
    {
        _budget.ShareOf("a").Report(GiB);

        Assert.Equal(quota * GiB, _budget.ShareOf("a").QuotaOn(disk * GiB));
    }

    [Fact]
    public void A_state_gets_what_the_others_leave_until_they_shrink_or_are_deleted()
    {
        var own = _budget.ShareOf("own");
        _budget.ShareOf("a").Report(50 * GiB);
        _budget.ShareOf("b").Report(30 * GiB);
        Assert.Equal(20 * GiB, own.QuotaOn(300 * GiB));

        _budget.ShareOf("a").Report(10 * GiB);
        Assert.Equal(60 * GiB, own.QuotaOn(300 * GiB));

        _budget.Remove("b");
        Assert.Equal(90 * GiB, own.QuotaOn(300 * GiB));
    }

    [Fact]
    public void A_small_state_has_room_beside_one_that_takes_everything()
    {
        _budget.ShareOf("large").Report(200 * GiB);

        Assert.Equal(16 << 20, _budget.ShareOf("small").QuotaOn(300 * GiB));
    }
}
