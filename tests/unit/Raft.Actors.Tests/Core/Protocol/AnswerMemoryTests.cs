using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Protocol;

public sealed class AnswerMemoryTests
{
    private readonly HeapBudget _heap = HeapBudget.Ample;

    [Fact]
    public void An_answer_that_comes_after_its_caller_has_left_is_dropped_and_holds_nothing()
    {
        var memory = new AnswerMemory(_heap);
        memory.Dispose();

        Assert.False(memory.TryAdd(10_000));
        Assert.Equal(0, _heap[HeapHolder.Pages]);
    }

    [Fact]
    public void Sent_messages_give_back_no_more_than_was_held_and_small_ones_nothing()
    {
        using var memory = new AnswerMemory(_heap);
        Assert.True(memory.TryAdd(15_000));

        long After(int sent)
        {
            memory.OnSent(sent);
            return _heap[HeapHolder.Pages];
        }

        Assert.Equal([15_000, 5_000, 0], [After(100), After(10_000), After(10_000)]);
    }
}
