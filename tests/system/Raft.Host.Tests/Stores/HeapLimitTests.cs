using Raft.Actors.RocksDb;
using Xunit;

namespace Raft.Host.Tests.Stores;

public sealed class HeapLimitTests
{
    [Theory]
    [InlineData(512, 48, 288)]
    [InlineData(256, 24, 128)]
    [InlineData(2048, 512, 1360)]
    public void The_heap_leaves_the_engine_its_room_but_keeps_half_of_a_container(long container, long cache, long heap) =>
        Assert.Equal(heap << 20, Lowered(container * 3 / 4, container, cache));

    [Theory]
    [InlineData(1536, 2048, 192)]
    [InlineData(448, 512, 48)]
    [InlineData(512, 512, 48)]
    public void The_limit_stays_in_a_large_container_if_the_user_has_set_it_and_without_any(long heap, long memory, long cache) =>
        Assert.Null(Lowered(heap, memory, cache));

    private static long? Lowered(long heap, long memory, long cache) =>
        HeapLimit.Lowered(heap << 20, (memory << 20) * 9 / 10, cache << 20);
}
