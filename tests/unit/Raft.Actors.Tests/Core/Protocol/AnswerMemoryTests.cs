using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Configuration;
using Raft.Actors.Tests.Nodes;
using Xunit;

namespace Raft.Actors.Tests.Protocol;

public sealed class AnswerMemoryTests
{
    private readonly HeapBudget _heap = HeapBudget.Ample;

    [Fact]
    public void An_answer_that_comes_after_its_caller_has_left_is_not_awaited_and_holds_nothing()
    {
        var memory = new AnswerMemory(_heap);
        memory.Dispose();

        memory.Add(10_000);

        Assert.False(memory.IsRead);
        Assert.Equal(0, _heap[HeapHolder.Pages]);
    }

    [Fact]
    public void Answers_that_come_later_count_too_and_may_take_half_as_much_again()
    {
        var (client, waiting) = (new RecordingRef("client"), new List<IPendingQuery>());
        using var memory = new AnswerMemory(new HeapBudget(heapBytes: 3 * 20_000));
        var queries = new PendingQueries(Keep, new RecordingRef("node"), TestSettings.With(""));
        for (var id = 0; id < 4; id++)
            queries.TryBegin(new AnswerQueries(client, []), new Query(id, default) { Memory = memory }, LogIndex.Zero);

        foreach (var query in waiting) query.Answer(new byte[10_000]);
        queries.SendReplies();

        var replies = client.Received.Cast<ClientReplies>().SelectMany(batch => batch.Replies);
        Assert.Equal([false, false, false, true], replies.Select(reply => reply is Overloaded));

        bool Keep(ReadOnlyMemory<byte> payload, IPendingQuery query)
        {
            waiting.Add(query);
            return true;
        }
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
