using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers that call other actors while a backup holds their group.</summary>
public sealed class BackupTests : WorkerTests
{
    [Fact]
    public void A_handler_that_has_begun_to_call_ends_before_the_snapshots_and_no_other_begins()
    {
        var onward = new Work(Script((_, context) => AddAsync(context)));
        var begun = WorkAsync("ann", async (_, context) =>
        {
            await AddAsync(context);
            await Gate.Task;
            return await context.Get<Worker>("cat").AskAsync(onward);
        });

        Assert.False(Bank.Hold.DrainAsync().IsCompleted);
        var later = WorkAsync("dan", (_, context) => AddAsync(context));
        OpenGate();

        Assert.Equal(("2", 2, false), (Now(begun), CountOf("bob"), later.IsCompleted));
        Assert.True(Bank.Hold.DrainAsync().IsCompleted);
        EndHold();
        Assert.Equal("3", Now(later));
    }

    [Fact]
    public void A_handler_gets_no_answer_while_the_snapshots_are_taken_and_its_time_stands_still()
    {
        var slow = WorkAsync("ann", async (_, context) =>
        {
            await AddAsync(context);
            await Gate.Task;
            return await AddAsync(context);
        });
        _ = Bank.Hold.DrainAsync();
        Bank.Hold.Freeze();

        OpenGate();
        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((2, false), (CountOf("bob"), slow.IsCompleted));
        EndHold();
        Assert.Equal("2", Now(slow));
    }

    private void EndHold()
    {
        Bank.Hold.Open();
        Node.Run();
    }

    private static async Task<string> AddAsync(ActorContext context) =>
        $"{await context.Get<Worker>("bob").AskAsync(new Add(1))}";
}
