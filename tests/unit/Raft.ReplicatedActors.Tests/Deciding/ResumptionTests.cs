using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Once a handler has awaited a command, its group finishes it.</summary>
public sealed class ResumptionTests : WorkerTests
{
    private int _runs;

    [Theory]
    [InlineData("failover")]
    [InlineData("restart")]
    [InlineData("restore")]
    public void A_handler_whose_caller_is_gone_is_finished(string change)
    {
        _ = Get("ann").AskAsync(Transfer());
        Node.ForgetLastCommand();

        if (change == "restore") Node.Cluster = new ClusterId("restored");
        if (change == "failover") Node.FailOver();
        else Bank.Restart();
        OpenGate();

        Assert.Equal((1, 1, 1), (CountOf("ann"), CountOf("from"), CountOf("to")));
        Assert.Equal((0, 0), (Bank.Machine.Store.Records.OpenCount, Failed().Count));
    }

    [Fact]
    public void Other_commands_of_its_actor_wait_behind_it()
    {
        _ = Get("ann").AskAsync(Transfer());
        Node.ForgetLastCommand();
        var earlier = Get("ann").AskAsync(new Add(10));

        Node.FailOver();
        var later = Get("ann").AskAsync(new Add(100));
        Pass(TimeSpan.FromSeconds(20));
        Assert.False(earlier.IsCompleted || later.IsCompleted);
        OpenGate();

        Assert.Equal((11, 111), (Now(earlier), Now(later)));
    }

    [Fact]
    public void A_caller_that_comes_again_joins_the_run()
    {
        var call = Get("ann").AskAsync(Transfer());

        Node.FailOver();
        OpenGate();

        Assert.Equal(("1", 2), (Now(call), _runs));
    }

    [Fact]
    public void A_caller_that_comes_after_the_end_gets_the_answer_without_another_run()
    {
        var call = Get("ann").AskAsync(Transfer());
        var comeAgain = Node.ForgetLastCommand();
        Node.FailOver();
        OpenGate();
        Bank.Restart();

        Pass(TimeSpan.FromMinutes(59));
        comeAgain();

        Assert.Equal(("1", 2, 1), (Now(call), _runs, CountOf("to")));
    }

    [Fact]
    public void An_answer_that_nobody_fetches_ends_with_the_callers_session()
    {
        _ = Get("ann").AskAsync(Transfer());
        Node.ForgetLastCommand();
        Node.FailOver();
        OpenGate();
        Assert.NotEqual(0, Bank.Machine.Store.Records.Bytes);

        Pass(TimeSpan.FromMinutes(61));
        Now(Get("bob").AskAsync(new Add(1)));

        Assert.Equal(0, Bank.Machine.Store.Records.Bytes);
    }

    [Fact]
    public void Two_changes_of_the_leader_do_not_delay_it()
    {
        var call = Get("ann").AskAsync(Transfer());

        for (var change = 0; change < 2; change++)
        {
            Node.FailOver();
            foreach (var report in Bank.Reports) _ = Node.ProposeAsync(report.ToByteArray());
        }

        OpenGate();
        Assert.Equal("1", Now(call));
    }

    [Fact]
    public void A_callee_is_finished_once_although_it_names_the_term_of_a_former_leader()
    {
        var transfer = Transfer();
        var call = WorkAsync("boss", (_, context) => context.Get<Worker>("ann").AskAsync(transfer));
        Node.FailOver();

        // This release shuts out the calls of the first term.
        Now(WorkAsync("eve", async (_, context) => $"{await context.Get<Worker>("log").AskAsync(new Add(1))}"));
        Node.FailOver();
        OpenGate();

        Assert.Equal(("1", 1, 1, 1), (Now(call), CountOf("ann"), CountOf("from"), CountOf("to")));
        Assert.Equal(0, Bank.Machine.Store.Records.Bytes);
    }

    [Fact]
    public void Two_resumed_handlers_that_await_each_other_end_as_a_cycle()
    {
        Task<string> MeetAsync(string name, string other) => WorkAsync(name, async (_, context) =>
        {
            await context.Get<Worker>("log").AskAsync(new Add(1));
            await Gate.Task;
            return $"{await context.Get<Worker>(other).AskAsync(new Add(1))}";
        });
        Task[] calls = [MeetAsync("ann", "bob"), MeetAsync("bob", "ann")];

        Node.FailOver();
        OpenGate();
        Pass(TimeSpan.FromSeconds(2));

        Assert.Single(calls, call => call.IsCompletedSuccessfully);
        Assert.Contains("wait for each other", Thrown<ActorRefusedException>(calls.Single(call => call.IsFaulted)));
    }

    [Fact]
    public void A_command_does_not_take_effect_if_its_step_is_lost()
    {
        Now(Get("from").AskAsync(new Add(0)));
        Node.HoldsCommits = true;
        _ = Get("ann").AskAsync(Transfer());
        Node.ForgetLastCommand();

        Node.HoldsCommits = false;
        Node.FailOver();

        Assert.Equal((0, 0), (CountOf("from"), Bank.Machine.Store.Records.OpenCount));
    }

    [Fact]
    public void A_callee_that_may_work_outside_begins_only_when_its_step_is_committed()
    {
        var book = new Work(Script((_, _) => Task.FromResult($"{++_runs}")));
        Now(Get("bob").AskAsync(new Add(0)));
        Node.HoldsCommits = true;

        _ = WorkAsync("ann", (_, context) => context.Get<Worker>("bob").AskAsync(book));
        var before = _runs;
        Node.Commit();

        Assert.Equal((0, 1), (before, _runs));
    }

    [Fact]
    public void It_is_finished_if_it_is_interrupted_while_its_callee_works_outside()
    {
        var slow = new Work(Script(async (_, _) =>
        {
            await Gate.Task;
            return "done";
        }));
        _ = WorkAsync("ann", async (state, context) => state.Text = await context.Get<Worker>("bob").AskAsync(slow));
        Node.ForgetLastCommand();

        Node.FailOver();
        OpenGate();

        Assert.Equal("done", TextOf("ann"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Whichever_entries_of_a_chain_survive_its_first_handler_is_finished(int committed)
    {
        var transfer = Transfer();
        Gate.SetResult();
        Now(Get("from").AskAsync(new Add(0)));
        Node.HoldsCommits = true;
        _ = WorkAsync("boss", async (state, context) => state.Text = await context.Get<Worker>("ann").AskAsync(transfer));
        Node.ForgetLastCommand();

        Node.Commit(committed);
        Node.HoldsCommits = false;
        Node.FailOver();

        Assert.Equal(("1", 1, 1), (TextOf("boss"), CountOf("from"), CountOf("to")));
    }

    [Fact]
    public void The_step_precedes_the_decision_of_a_callee_that_has_begun_without_waiting_for_it()
    {
        var transfer = Transfer();
        Gate.SetResult();
        Now(Get("from").AskAsync(new Add(0)));
        Node.HoldsCommits = true;
        _ = Get("ann").AskAsync(transfer);
        Node.ForgetLastCommand();

        Node.Commit(1);
        Node.HoldsCommits = false;
        Node.FailOver();

        Assert.Equal((1, 1), (CountOf("from"), CountOf("to")));
    }

    [Fact]
    public void If_its_decision_is_lost_it_runs_again_before_the_commands_that_wait()
    {
        var next = new Work(Script(async (state, context) =>
        {
            await context.Get<Worker>("log").AskAsync(new Add(1));
            await Gate.Task;
            return $"{++state.Count}";
        }));
        Send(next, to: "desk");
        var other = Get("desk").AskAsync(next);

        Node.HoldsCommits = true;
        OpenGate();
        Node.HoldsCommits = false;
        Node.ExpireNext();

        Assert.Equal(("2", 2), (Now(other), CountOf("log")));
    }

    [Fact]
    public void A_handler_waits_until_all_members_can_keep_its_record()
    {
        Node.MembersFormat = Formats.Rows;
        Gate.SetResult();
        var call = Get("ann").AskAsync(Transfer());
        Assert.Equal(0, CountOf("from"));

        Node.MembersFormat = Formats.Records;
        Now(Get("bob").AskAsync(new Add(1)));
        Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(("1", 1), (Now(call), CountOf("from")));
    }

    [Fact]
    public void In_a_new_service_it_does_not_wait_for_a_member_that_has_yet_to_start()
    {
        Node.HasSilentMember = true;
        Gate.SetResult();

        Assert.Equal("1", Now(Get("ann").AskAsync(Transfer())));
    }

    private Work Transfer() => new(Script(async (state, context) =>
    {
        _runs++;
        if (state.Count++ > 0) return "overtaken";
        await context.Get<Worker>("from").AskAsync(new Add(1));
        await Gate.Task;
        return $"{await context.Get<Worker>("to").AskAsync(new Add(1))}";
    }));
}
