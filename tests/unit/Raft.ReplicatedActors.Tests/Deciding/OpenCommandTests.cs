using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers that were half done at the point to which a service is restored.</summary>
public sealed class OpenCommandTests() : WorkerTests(isArchived: true)
{
    [Fact]
    public void Nothing_overtakes_a_message_that_was_half_done()
    {
        var message = RestoreDuring(Transfer());

        Thrown<RaftUnavailableException>(Get("ann").AskAsync(new Add(5)));
        _ = Bank.DeliverAsync(message);

        Assert.Equal((6, 1, 1), (Now(Get("ann").AskAsync(new Add(5))), CountOf("from"), CountOf("to")));
        Assert.Equal(0, Bank.Machine.Store.Calls.Open.Count);
    }

    [Fact]
    public void Only_repetitions_overtake_an_awaited_command_that_was_half_done()
    {
        var transfer = Transfer();
        var message = RestoreDuring(
            new Work(Script(async (_, context) =>
            {
                await context.Get<Worker>("bob").AskAsync(new Add(0));
                return await context.Get<Worker>("bob").AskAsync(transfer);
            })),
            unanswered: 2);

        Thrown<RaftUnavailableException>(Get("bob").AskAsync(new Add(5)));
        _ = Bank.DeliverAsync(message);

        Assert.Equal((1, 1, 1), (CountOf("bob"), CountOf("from"), CountOf("to")));
    }

    [Theory]
    [InlineData(true, "6")]
    [InlineData(false, "5")]
    public void A_transaction_waits_for_a_half_done_command_but_not_for_ever(bool comesAgain, string count)
    {
        var message = RestoreDuring(Transfer());
        Pass(TimeSpan.FromSeconds(60));
        Pass(TimeSpan.FromSeconds(59));
        var add = Script(async (_, context) => $"{await context.Get<Worker>("ann").AskAsync(new Add(5))}");

        var transaction = Get("ann/clerk").AskAsync(new WorkTogether(add));
        if (comesAgain) _ = Bank.DeliverAsync(message);
        else Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(count, Now(transaction));
    }

    [Theory]
    [InlineData("nothing", 1)]
    [InlineData("time", 0)]
    [InlineData("a change", 0)]
    [InlineData("another half", 1)]
    public void After_a_failover_its_actor_waits_briefly_and_a_restore_never_runs_it_after_a_later_one(string later, int resumed)
    {
        _ = Get("ann").AskAsync(Transfer());
        Node.ForgetLastCommand();
        Node.FailOver();
        Thrown<RaftUnavailableException>(Get("ann").AskAsync(new Add(5)));
        if (later != "nothing") Pass(TimeSpan.FromSeconds(2));
        if (later == "a change") Now(Get("ann").AskAsync(new Add(5)));
        if (later == "another half") _ = Get("ann").AskAsync(Transfer());

        Node.Cluster = new ClusterId("restored");
        Bank.Restart();

        Assert.Equal(resumed, Bank.Resumed.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_awaited_command_is_finished_once_with_or_without_its_caller(bool comesAfterCaller)
    {
        var transfer = Transfer();
        var message = RestoreDuring(new Work(Script((_, context) => context.Get<Worker>("bob").AskAsync(transfer))), 2);
        if (comesAfterCaller) _ = Bank.DeliverAsync(message);
        foreach (var release in Node.Outbox.All.Where(_ => comesAfterCaller).ToArray()) _ = Bank.DeliverAsync(release);

        Node.NextHasKey = true;
        Now(Node.ProposeAsync(Bank.Resumed.Single().Command.Memory));

        Assert.Equal((1, 1, 1), (CountOf("bob"), CountOf("from"), CountOf("to")));
    }

    [Fact]
    public void The_record_of_an_awaited_command_has_the_term_of_its_newest_run()
    {
        var transfer = Transfer();
        _ = WorkAsync("ann", (_, context) => context.Get<Worker>("bob").AskAsync(transfer));
        Node.ForgetLastCommand();

        Node.FailOver();

        var open = Bank.Machine.Store.Calls.Open.All.Single(one => one.Actor == "Worker/bob");
        Assert.Equal(Node.Term.Value, ActorCommand.Parser.ParseFrom(open.Command).Call.Caller.Term);
    }

    [Fact]
    public void A_group_gives_no_point_until_the_handlers_from_before_its_upgrade_have_ended()
    {
        Node.MembersFormat = Formats.Inboxes;
        _ = Get("ann").AskAsync(Transfer());
        Assert.True(Bank.Machine.AwaitsFormat);

        Node.MembersFormat = Formats.Rows;
        Now(Get("bob").AskAsync(new Add(1)));
        Assert.Equal((Formats.Rows, true), (Bank.Machine.Format, Bank.Machine.AwaitsFormat));

        OpenGate();
        Assert.False(Bank.Machine.AwaitsFormat);
    }

    private Work Transfer() => new(Script(async (state, context) =>
    {
        if (state.Count++ > 0) return "overtaken";
        await context.Get<Worker>("from").AskAsync(new Add(1));
        await Gate.Task;
        return $"{await context.Get<Worker>("to").AskAsync(new Add(1))}";
    }));

    /// <summary>Returns the message that brings the work to ann, and that the restored group has yet to deliver.</summary>
    private Raft.Actors.Effects.Effect RestoreDuring(Work work, int unanswered = 1)
    {
        Now(WorkAsync("cat", (_, context) =>
        {
            context.Tell<Worker>("ann", work);
            return Task.FromResult("");
        }));
        var message = Node.Outbox.All.Single();
        _ = Bank.DeliverAsync(message);
        for (; unanswered > 0; unanswered--) Node.ForgetLastCommand();
        Node.Cluster = new ClusterId("restored");
        Bank.Restart();
        OpenGate();
        return message;
    }
}
