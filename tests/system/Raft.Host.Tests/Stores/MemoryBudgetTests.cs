using Raft.Actors.Protocol;
using Raft.Actors.RocksDb;
using Xunit;

namespace Raft.Host.Tests.Stores;

public sealed class MemoryBudgetTests
{
    private readonly MemoryBudget _budget = new(288);

    [Theory]
    [InlineData(256, 24, 128)]
    [InlineData(512, 48, 352)]
    [InlineData(1024, 96, 768)]
    [InlineData(2048, 512, 1424)]
    public void The_heap_of_a_tight_container_ends_before_the_kernel_would_kill_the_process(long container, long cache, long safe)
    {
        var memory = Memory(container * 3 / 4, container);

        Assert.True(memory.IsTight(cache << 20));
        Assert.Equal(safe << 20, memory.SafeHeapBytes(cache << 20));
    }

    [Theory]
    [InlineData(256, 128)]
    [InlineData(512, 288)]
    [InlineData(1024, 752)]
    public void Loads_count_only_on_the_heap_that_fits_into_a_small_container(long container, long usable) =>
        Assert.Equal(usable << 20, Memory(container * 3 / 4, container).UsableHeapBytes);

    [Theory]
    [InlineData(1536, 2048)]
    [InlineData(448, 512)]
    [InlineData(512, 512)]
    public void A_large_container_a_limit_of_the_user_and_no_container_keep_the_whole_heap(long heap, long memory)
    {
        Assert.False(Memory(heap, memory).IsTight((heap / 8) << 20));
        Assert.Equal(heap << 20, Memory(heap, memory).SafeHeapBytes((heap / 8) << 20));
        Assert.Equal(heap << 20, Memory(heap, memory).UsableHeapBytes);
    }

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

    private static ProcessMemory Memory(long heap, long memory) => new(heap << 20, (memory << 20) * 9 / 10);
}
