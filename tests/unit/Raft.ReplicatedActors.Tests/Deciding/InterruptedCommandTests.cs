using Raft.Actors.Clients;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A command that a failover has interrupted, in a service without automatic backups.</summary>
public sealed class InterruptedCommandTests : WorkerTests
{
    [Fact]
    public void Its_actor_waits_for_it_if_it_has_saved_the_answers_to_queries()
    {
        var buy = new Work(Script(async (_, context) =>
        {
            if (await context.Get<Worker>("seats").AskAsync(new GetCount()) > 0) return "sold out";
            await context.Get<Worker>("payments").AskAsync(new Add(1));
            await Gate.Task;
            return $"seat {await context.Get<Worker>("seats").AskAsync(new Add(1))}";
        }));
        Now(Get("seats").AskAsync(new Add(0)));
        _ = Get("seller").AskAsync(buy);
        Node.ForgetLastCommand();

        Node.FailOver();
        OpenGate();

        Thrown<RaftUnavailableException>(Get("seller").AskAsync(buy));
        Pass(TimeSpan.FromSeconds(2));
        Assert.Equal("seat 1", Now(Get("seller").AskAsync(buy)));
    }
}
