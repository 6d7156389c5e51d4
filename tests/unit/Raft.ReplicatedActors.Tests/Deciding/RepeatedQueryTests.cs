using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers whose queries decide which commands they await, and that run again.</summary>
public sealed class RepeatedQueryTests : WorkerTests
{
    private int _runs;

    [Fact]
    public void After_a_restart_a_handler_does_not_take_its_second_command_for_the_first()
    {
        var call = WorkAsync("ann", (_, context) => DepositAsync(context, () => Gate.Task));

        Bank.Restart();
        OpenGate();

        Assert.Equal(("110", 110), (Now(call), CountOf("bob")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_message_that_is_retried_hours_later_takes_the_same_branch(bool isInCallee)
    {
        var deposit = new Work(Script((_, context) => DepositAsync(context, FailOnce)));
        await SendAsync(isInCallee ? new Work(Script((_, context) => context.Get<Worker>("dan").AskAsync(deposit))) : deposit);

        Pass(TimeSpan.FromHours(2));

        Assert.Equal((2, 110), (_runs, CountOf("bob")));
    }

    [Fact]
    public async Task An_attempt_that_fails_early_passes_on_what_an_interrupted_run_has_read()
    {
        Tell(new Work(Script((_, context) => ++_runs == 2 ? throw new IOException() : DepositAsync(context, () => Gate.Task))));
        _ = Bank.BeginDelivery();
        Node.FailOver();
        await Bank.DeliverAsync();

        OpenGate();
        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((3, 110), (_runs, CountOf("bob")));
    }

    [Fact]
    public void After_a_failover_each_choice_of_a_receiver_is_the_same()
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            var (bob, dan) = (context.Get<Worker>("bob"), context.Get<Worker>("dan"));
            for (var i = 0; i < 3; i++)
                await (await bob.AskAsync(new GetCount()) <= await dan.AskAsync(new GetCount()) ? bob : dan).AskAsync(new Add(1));
            await Gate.Task;
            return "done";
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal(("done", 2, 1), (Now(call), CountOf("bob"), CountOf("dan")));
    }

    [Fact]
    public void Queries_that_begin_in_another_order_keep_their_own_answers()
    {
        var (x, y) = (Answering(() => $"x{_runs}"), Answering(() => $"y{_runs}"));
        var call = WorkAsync("ann", async (_, context) =>
        {
            var bob = context.Get<Worker>("bob");
            Look[] order = ++_runs == 1 ? [x, y] : [y, x];
            var answers = await bob.AskAsync(order[0]) + await bob.AskAsync(order[1]);
            await bob.AskAsync(new Add(1));
            await Gate.Task;
            return answers;
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal("y1x1", Now(call));
    }

    [Theory]
    [InlineData("handled", true)]
    [InlineData("thrown", false)]
    [InlineData("wrapped", false)]
    public async Task The_exception_of_a_query_is_repeated_unless_it_has_ended_the_attempt(string how, bool isRepeated)
    {
        var queries = 0;
        Exception? failure = null;
        var find = Answering(() => ++queries == 1 ? throw new KeyNotFoundException() : "found");
        await SendAsync(new Work(Script(async (state, context) =>
        {
            failure = await Record.ExceptionAsync(() => context.Get<Worker>("bob").AskAsync(find));
            state.Count = await context.Get<Worker>("bob").AskAsync(new Add(1));
            if (how == "handled") await FailOnce();
            else if (failure is not null) throw how == "thrown" ? failure : new IOException("lookup", failure);
            return "";
        })));

        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((isRepeated, 1), (failure is not null, CountOf("ann")));
    }

    [Fact]
    public async Task A_slow_query_loses_a_race_in_the_retry_too()
    {
        var late = new TaskCompletionSource<string>();
        var look = new Look(Script((_, _) => late.Task));
        await SendAsync(new Work(Script(async (_, context) =>
        {
            late = new TaskCompletionSource<string>();
            var slow = context.Get<Worker>("bob").AskAsync(look);
            var first = await Task.WhenAny(slow, context.Get<Worker>("dan").AskAsync(new GetCount()));
            await context.Get<Worker>(first == slow ? "bob" : "dan").AskAsync(new Add(1));
            late.SetResult("");
            await slow;
            await context.Get<Worker>("eve").AskAsync(new Add(1));
            await FailOnce();
            return "";
        })));

        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((2, 0, 1), (_runs, CountOf("bob"), CountOf("dan")));
    }

    [Fact]
    public void No_command_leaves_before_the_answers_behind_it_are_committed()
    {
        Now(Get("bob").AskAsync(new Add(0)));
        Scripts.Seen.Clear();
        Node.HoldsCommits = true;

        _ = WorkAsync("ann", (_, context) => DepositAsync(context, () => Gate.Task));
        Assert.DoesNotContain("add 10", Scripts.Seen);
        Node.Commit();

        Assert.Contains("add 10", Scripts.Seen);
    }

    [Fact]
    public void A_later_command_waits_for_its_own_answers_too()
    {
        _ = WorkAsync("ann", async (_, context) =>
        {
            var bob = context.Get<Worker>("bob");
            await bob.AskAsync(new Add(1 + await bob.AskAsync(new GetCount())));
            await Gate.Task;
            return $"{await bob.AskAsync(new Add(10 * await bob.AskAsync(new GetCount())))}";
        });
        Node.HoldsCommits = true;

        OpenGate();
        Assert.DoesNotContain("add 10", Scripts.Seen);
        Node.Commit();

        Assert.Contains("add 10", Scripts.Seen);
    }

    [Fact]
    public void Queries_that_no_command_follows_write_nothing()
    {
        Now(Get("bob").AskAsync(new Add(1)));
        var before = Node.Log.Count;

        Now(WorkAsync("ann", async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new GetCount())}"));

        Assert.Equal(before + 1, Node.Log.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_retry_asks_again_if_no_command_has_taken_effect_since_the_answer(bool awaitsFailingCommand)
    {
        var failing = new Work(Script((_, _) => throw new IOException()));
        await SendAsync(new Work(Script(async (state, context) =>
        {
            await context.Get<Worker>("dan").AskAsync(new Add(1));
            state.Count = await context.Get<Worker>("bob").AskAsync(new GetCount());
            if (state.Count > 0) return "";
            return awaitsFailingCommand ? await context.Get<Worker>("dan").AskAsync(failing) : throw new IOException();
        })));

        Now(Get("bob").AskAsync(new Add(7)));
        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((7, 1), (CountOf("ann"), CountOf("dan")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_run_fails_if_an_answer_that_was_too_large_to_keep_has_changed(bool changes)
    {
        var look = Answering(() => new string(changes && _runs > 1 ? 'y' : 'x', 100_000));
        var call = WorkAsync("ann", async (_, context) =>
        {
            _runs++;
            await context.Get<Worker>("bob").AskAsync(look);
            await context.Get<Worker>("bob").AskAsync(new Add(1));
            await Gate.Task;
            return "done";
        });

        Node.FailOver();
        OpenGate();

        var answer = changes ? Thrown<ActorFailedException>(call) : Now(call);
        Assert.Contains(changes ? "can't repeat its earlier run" : "done", answer, StringComparison.Ordinal);
        Assert.Equal(1, CountOf("bob"));
    }

    [Fact]
    public void A_run_can_not_go_beyond_the_queries_that_an_earlier_one_had_room_for()
    {
        var first = new QueryJournal([], now: default);
        for (var i = 0; i < QueryJournal.MaxQueries + 5; i++) first.End(first.Begin(new Call(), "Get"), Outcomes.Done(default));

        var second = new QueryJournal(first.Precede(new Call(), command: null), now: default);
        for (var i = 0; i < QueryJournal.MaxQueries; i++) Assert.False(second.Begin(new Call(), "Get").Outcome.IsEmpty);

        Assert.Throws<ActorDefinitionException>(() => second.Begin(new Call(), "Get"));
        Assert.Throws<ActorDefinitionException>(() => second.Precede(new Call(), command: null));
    }

    [Fact]
    public void A_command_that_follows_a_query_is_sent_even_if_the_handler_does_not_await_it()
    {
        Now(WorkAsync("ann", async (state, context) =>
        {
            var bob = context.Get<Worker>("bob");
            _ = bob.AskAsync(new Add(1 + await bob.AskAsync(new GetCount())));
            return "";
        }));

        Assert.Equal(1, CountOf("bob"));
    }

    [Fact]
    public async Task The_decision_releases_the_answers_of_all_runs()
    {
        _ = WorkAsync("ann", (_, context) => DepositAsync(context, () => Gate.Task));
        Node.FailOver();
        OpenGate();

        await Bank.DeliverAsync();

        Assert.Equal(0, Bank.Machine.ReadLimits().First().Used);
    }

    private static async Task<string> DepositAsync(ActorContext context, Func<Task> welcome)
    {
        var bob = context.Get<Worker>("bob");
        if (await bob.AskAsync(new GetCount()) == 0)
        {
            await bob.AskAsync(new Add(10));
            await welcome();
        }

        return $"{await bob.AskAsync(new Add(100))}";
    }

    private Task FailOnce() => ++_runs == 1 ? throw new IOException() : Task.CompletedTask;

    private Look Answering(Func<string> answer) => new(Script((_, _) => Task.FromResult(answer())));

    private void Tell(Work work) => Now(WorkAsync("cat", (_, context) =>
    {
        context.Tell<Worker>("ann", work);
        return Task.FromResult("");
    }));

    private async Task SendAsync(Work work)
    {
        Tell(work);
        await Bank.DeliverAsync();
    }
}
