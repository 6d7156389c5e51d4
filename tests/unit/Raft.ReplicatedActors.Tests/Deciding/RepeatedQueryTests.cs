using Raft.Actors.Protocol;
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
    public void A_message_that_is_retried_hours_later_takes_the_same_branch(bool isInCallee)
    {
        var deposit = new Work(Script((_, context) => DepositAsync(context, FailOnce)));
        Send(isInCallee ? new Work(Script((_, context) => context.Get<Worker>("dan").AskAsync(deposit))) : deposit);

        Pass(TimeSpan.FromHours(2));

        Assert.Equal((2, 110), (_runs, CountOf("bob")));
    }

    [Fact]
    public async Task An_attempt_that_fails_early_passes_on_what_an_interrupted_run_has_read()
    {
        Send(new Work(Script((_, context) => ++_runs == 2 ? throw new IOException() : DepositAsync(context, () => Gate.Task))));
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

    [Fact]
    public void A_retry_asks_a_query_again_that_has_failed()
    {
        var queries = 0;
        Exception? failure = null;
        var find = Answering(() => ++queries == 1 ? throw new KeyNotFoundException() : "found");
        Send(new Work(Script(async (state, context) =>
        {
            failure = await Record.ExceptionAsync(() => context.Get<Worker>("bob").AskAsync(find));
            state.Count = await context.Get<Worker>("bob").AskAsync(new Add(1));
            return failure is null ? "" : throw failure;
        })));

        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((false, 1), (failure is not null, CountOf("ann")));
    }

    [Fact]
    public void A_slow_query_loses_a_race_in_the_retry_too()
    {
        var late = new TaskCompletionSource<string>();
        var look = new Look(Script((_, _) => late.Task));
        Send(new Work(Script(async (_, context) =>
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
    public void A_command_that_can_not_follow_its_step_in_the_log_waits_for_the_commit_of_the_step()
    {
        Now(Get("bob").AskAsync(new Add(0)));
        Node.HoldsCommits = true;

        _ = WorkAsync("ann", async (_, context) =>
            $"{await context.Get<Worker>("bob").AskAsync(new Add(10), new IdempotencyKey("key"))}");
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
    public void A_retry_asks_again_if_no_command_has_taken_effect_since_the_answer(bool awaitsFailingCommand)
    {
        var failing = new Work(Script((_, _) => throw new IOException()));
        Send(new Work(Script(async (state, context) =>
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

    [Fact]
    public async Task The_decision_releases_the_answers_of_all_runs()
    {
        _ = WorkAsync("ann", (_, context) => DepositAsync(context, () => Gate.Task));
        Node.FailOver();
        OpenGate();

        await Bank.DeliverAsync();

        Assert.Equal(0, Bank.Machine.Store.Calls.KeptCount);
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
}
