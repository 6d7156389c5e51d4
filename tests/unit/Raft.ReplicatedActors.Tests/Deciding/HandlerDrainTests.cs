using Raft.Actors.Configuration;
using Raft.Actors.Deciding;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A planned change of the leader lets running handlers end.</summary>
public sealed class HandlerDrainTests : WorkerTests
{
    private IRunningHandlers Running => ((IDecidingStateMachine)Bank.Machine).Running!;

    [Fact]
    public void Running_handlers_end_with_their_callees_and_no_other_one_begins()
    {
        var onward = new Work(Script((state, _) => Task.FromResult($"{++state.Count}")));
        var begun = WorkAsync("ann", async (_, context) =>
        {
            await Gate.Task;
            return await context.Get<Worker>("bob").AskAsync(onward);
        });

        var drained = Drain();
        var later = Get("dan").AskAsync(onward);
        Assert.Equal((false, 1), (drained.IsCompleted, Now(Get("eve").AskAsync(new Add(1)))));
        OpenGate();

        Assert.Equal(("1", true, false), (Now(begun), drained.IsCompleted, later.IsCompleted));
        Running.Resume();
        Node.Run();
        Assert.Equal("1", Now(later));
    }

    [Fact]
    public void A_handler_that_hangs_holds_the_change_up_only_until_the_limit()
    {
        _ = WorkAsync("ann", async (_, _) =>
        {
            await Gate.Task;
            return "";
        });
        var drained = Drain();

        Pass(Running.Limit - TimeSpan.FromSeconds(1));
        Assert.False(drained.IsCompleted);
        Pass(TimeSpan.FromSeconds(1));

        Assert.True(drained.IsCompleted);
    }

    private Task Drain()
    {
        var drained = Running.DrainAsync();
        Node.Run();
        return drained;
    }
}
