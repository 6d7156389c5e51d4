using Raft.Actors.RocksDb;
using Xunit;

namespace Raft.Host.Tests.Stores;

public sealed class MemoryBudgetTests
{
    private readonly MemoryBudget _budget = new(288);

    [Theory]
    [InlineData(512, 48, 384)]
    [InlineData(256, 24, 192)]
    [InlineData(2048, 512, 1536)]
    public void A_process_that_is_short_of_room_keeps_to_three_quarters_of_its_container(long container, long cache, long mib) =>
        Assert.Equal(mib << 20, Budget(container * 3 / 4, container, cache)?.Bytes);

    [Theory]
    [InlineData(1536, 2048, 192)]
    [InlineData(448, 512, 48)]
    [InlineData(512, 512, 48)]
    public void A_large_container_a_limit_of_the_user_and_no_container_need_no_budget(long heap, long memory, long cache) =>
        Assert.Null(Budget(heap, memory, cache));

    [Fact]
    public void Garbage_is_collected_once_the_process_is_beyond_its_budget()
    {
        Assert.False(_budget.IsExceeded(288, At(1)));
        Assert.True(_budget.IsExceeded(289, At(1)));
    }

    [Fact]
    public void Live_objects_beyond_the_budget_are_collected_again_only_after_growing_by_an_eighth()
    {
        _budget.Collected(320, At(1), At(1));

        Assert.False(_budget.IsExceeded(360, At(2)));
        Assert.True(_budget.IsExceeded(361, At(2)));
    }

    [Fact]
    public void The_budget_holds_again_when_the_process_has_shrunk()
    {
        _budget.Collected(320, At(1), At(1));

        Assert.False(_budget.IsExceeded(100, At(2)));
        Assert.True(_budget.IsExceeded(289, At(3)));
    }

    [Fact]
    public void Collections_stop_the_process_for_a_tenth_of_the_time_at_most()
    {
        _budget.Collected(100, At(0), At(1));

        Assert.False(_budget.IsExceeded(350, At(9)));
        Assert.True(_budget.IsExceeded(350, At(10)));
    }

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);

    private static MemoryBudget? Budget(long heap, long memory, long cache) =>
        MemoryBudget.Of(heap << 20, (memory << 20) * 9 / 10, cache << 20);
}
