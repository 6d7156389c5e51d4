using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

public sealed class TransactionMessageTests : WorkerTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_messages_of_an_actor_that_a_transaction_calls_twice_keep_their_order(bool isFirstOneWay)
    {
        var first = new Work(Script((_, context) =>
        {
            context.Add(new TellActor(typeof(Worker), "t/bob", new Add(1)), isFirstOneWay);
            return Task.FromResult("");
        }));
        var second = new Work(Script(async (_, context) =>
        {
            context.Add(new TellActor(typeof(Worker), "t/bob", new Add(2)), isOneWayCall: true);
            return $"{await context.Get<Worker>("t/bob").AskAsync(new Tag(Guid.Empty))}";
        }));

        Now(Get("t/cat").AskAsync(new WorkTogether(Script(async (_, context) =>
            await context.Get<Worker>("t/ann").AskAsync(first) + await context.Get<Worker>("t/ann").AskAsync(second)))));
        await Bank.DeliverAsync();

        Assert.Equal(["add 1", "add 2"], Scripts.Seen.Where(seen => seen.StartsWith("add", StringComparison.Ordinal)));
    }

    /// <summary>The delivery of that message may itself be waiting for the transaction.</summary>
    [Fact]
    public void A_call_of_a_transaction_does_not_wait_for_an_earlier_message_to_its_callee()
    {
        Now(WorkAsync("t/cat", (_, context) =>
        {
            context.Tell<Worker>("t/bob", new Add(1));
            return Task.FromResult("");
        }));

        var together = Get("t/cat").AskAsync(
            new WorkTogether(Script(async (_, context) => $"{await context.Get<Worker>("t/bob").AskAsync(new Add(2))}")));

        Assert.Equal("2", Now(together));
    }
}
