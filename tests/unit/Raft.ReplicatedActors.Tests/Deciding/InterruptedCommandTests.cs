using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;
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

    [Fact]
    public void If_its_decision_is_lost_a_copy_of_it_goes_before_the_commands_that_wait()
    {
        var next = new Work(Script(async (state, context) =>
        {
            await context.Get<Worker>("log").AskAsync(new Add(1));
            await Gate.Task;
            return $"{++state.Count}";
        }));
        Now(Get("log").AskAsync(new Add(0)));
        var message = Bank.Catalog.CallOf(Bank.Catalog.KindOf(typeof(Worker)), "desk", next, key: null);
        (message.Source, message.Effect) = ("1@other", ActorKey.Bytes(Guid.AllBitsSet));
        var bytes = new ActorCommand { Groups = 1, Version = 1, Call = message }.ToByteArray();
        _ = Node.ProposeAsync(bytes);
        var other = Get("desk").AskAsync(next);
        _ = Node.ProposeAsync(bytes);

        Node.HoldsCommits = true;
        OpenGate();
        Node.HoldsCommits = false;
        Node.ExpireNext();

        Assert.Equal(("2", 2), (Now(other), CountOf("log")));
    }
}
