using Raft.Actors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Transactions of one affinity key that run at the same time.</summary>
public sealed class TransactionLockTests : WorkerTests
{
    private readonly List<string> _runs = [];

    public TransactionLockTests() => Now(Get("other").AskAsync(new Add(0)));

    [Fact]
    public void Those_of_different_actors_do_not_wait_for_each_other()
    {
        _ = MoveAsync("a", "b", Gate.Task);
        Node.HoldsCommits = true;

        _ = (MoveAsync("c", "d"), MoveAsync("e", "f"));

        Assert.Equal(2, Node.Uncommitted);
    }

    [Fact]
    public void In_a_deadlock_only_the_youngest_runs_again_and_nothing_is_logged()
    {
        Task<string>[] all = [MoveAsync("a", "b", Gate.Task), MoveAsync("b", "c", Gate.Task), MoveAsync("c", "a", Gate.Task)];

        OpenGate();

        Assert.All(all, one => Now(one));
        Assert.Equal(("a b c c", 2, 2, 2), (string.Join(' ', _runs), CountOf("k/a"), CountOf("k/b"), CountOf("k/c")));
        Assert.Empty(Bank.Failures);
    }

    [Fact]
    public void A_run_that_gives_way_does_not_count_even_if_it_catches_that()
    {
        _ = MoveAsync("a", "b", Gate.Task);
        var catching = Get("k/b").AskAsync(new WorkTogether(Script(async (state, context) =>
        {
            state.Count += await context.Get<Worker>("k/c").AskAsync(new Add(10));
            return (await Record.ExceptionAsync(() => context.Get<Worker>("k/a").AskAsync(new Add(1))))?.Message ?? "done";
        })));

        OpenGate();

        Assert.Equal(("done", 2, 11, 10), (Now(catching), CountOf("k/a"), CountOf("k/b"), CountOf("k/c")));
    }

    [Fact]
    public void A_run_that_gives_way_but_does_not_end_loses_its_actors()
    {
        var older = MoveAsync("a", "b", Gate.Task);
        var stubborn = Get("k/b").AskAsync(new WorkTogether(Script(async (_, context) =>
            await Record.ExceptionAsync(() => context.Get<Worker>("k/a").AskAsync(new Add(1))) is null
                ? "done"
                : await new TaskCompletionSource<string>().Task)));

        OpenGate();
        Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(("1", "done"), (Now(older), Now(stubborn)));
    }

    [Fact]
    public void One_that_hangs_does_not_use_up_the_time_of_the_next()
    {
        var (stuck, next) = (MoveAsync("a", "b", Gate.Task), MoveAsync("c", "a"));

        for (var i = 0; i < 11; i++) Pass(TimeSpan.FromSeconds(3));

        Thrown<ActorFailedException>(stuck);
        Assert.Equal("1", Now(next));
    }

    [Fact]
    public void A_command_does_not_wait_for_all_transactions_that_come_after_it()
    {
        _ = MoveAsync("hot", "b", Gate.Task);
        var command = Get("k/hot").AskAsync(new Add(0));
        for (var i = 0; i < 30; i++) _ = MoveAsync($"{i}", "hot");

        OpenGate();

        Assert.Equal((9, 31), (Now(command), CountOf("k/hot")));
    }

    [Fact]
    public void Many_among_few_actors_all_take_effect_once()
    {
        var random = new Random(1);
        Task<string>[] all =
            [.. Enumerable.Range(0, 300).Select(i => MoveAsync($"{i % 5}", $"{(i + random.Next(1, 5)) % 5}", Gate.Task))];

        OpenGate();

        Assert.All(all, one => Now(one));
        Assert.Equal(600, Enumerable.Range(0, 5).Sum(i => CountOf($"k/{i}")));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_burst_that_locks_a_few_actors_in_any_order_needs_only_a_few_runs_of_each(int shared)
    {
        const int Burst = 100;
        var (random, runs) = (new Random(1), 0);
        Task<string> Begin(int number)
        {
            int[] actors = [.. Enumerable.Range(0, shared)];
            random.Shuffle(actors);
            return Get($"k/order {number}").AskAsync(new WorkTogether(Script(async (_, context) =>
            {
                runs++;
                foreach (var actor in actors) await AddAsync(context, $"{actor}");
                await Gate.Task;
                return "";
            })));
        }

        Task<string>[] all = [.. Enumerable.Range(0, Burst).Select(Begin)];
        OpenGate();

        Assert.All(all, one => Now(one));
        Assert.All(Enumerable.Range(0, shared), actor => Assert.Equal(Burst, CountOf($"k/{actor}")));
        Assert.InRange(runs, Burst, 2 * shared * Burst);
    }

    [Theory]
    [InlineData("c", false)]
    [InlineData("c", true)]
    [InlineData("a", false)]
    [InlineData("a", true)]
    public void One_gives_way_to_a_command_that_awaits_a_locked_actor_and_then_goes_before_the_next(string locked, bool isNested)
    {
        var nested = new WorkTogether(Script((_, context) => AddAsync(context, locked)));
        Task<string>[] commands = [.. Enumerable.Range(0, 5).Select(_ => WorkAsync("k/b", async (_, context) =>
        {
            await Gate.Task;
            return await (isNested ? context.Get<Worker>("k/d").AskAsync(nested) : AddAsync(context, locked));
        }))];
        var (runs, slowly) = (0, new TaskCompletionSource());
        var transaction = Get("k/a").AskAsync(new WorkTogether(Script(async (_, context) =>
        {
            await AddAsync(context, "c");
            if (++runs > 1) await slowly.Task;
            return await AddAsync(context, "b");
        })));

        OpenGate();
        Pass(TimeSpan.FromMilliseconds(50));
        slowly.SetResult();
        Node.Run();

        Assert.All(commands, one => Now(one));
        Assert.Equal(("1", 6), (Now(transaction), CountOf("k/a") + CountOf("k/c")));
        Assert.Empty(Bank.Failures);
    }

    /// <summary>A call with an idempotency key is not withdrawn when its handler ends, so it is still in the queue.</summary>
    [Fact]
    public void One_that_gives_way_ends_the_deadlock_so_an_earlier_call_of_its_actor_is_not_refused()
    {
        var command = WorkAsync("k/b", async (_, context) =>
        {
            await Gate.Task;
            return await AddAsync(context, "a");
        });
        var patience = new TaskCompletionSource();
        var impatient = WorkAsync("k/a", async (_, context) =>
        {
            await Task.WhenAny(context.Get<Worker>("k/b").AskAsync(new Add(10), new IdempotencyKey("once")), patience.Task);
            return "";
        });
        patience.SetResult();
        Node.Run();
        Now(impatient);
        var transaction = MoveAsync("a", "b");

        OpenGate();
        Pass(TimeSpan.FromMilliseconds(50));
        Pass(TimeSpan.FromMilliseconds(50));

        Assert.Equal(("1", "a a"), (Now(command), string.Join(' ', _runs)));
        Now(transaction);
        Assert.Equal((2, 11), (CountOf("k/a"), CountOf("k/b")));
    }

    [Fact]
    public void One_whose_own_branches_wait_for_each_other_is_refused_without_effect()
    {
        Work Calling(string other) => new(Script(async (_, context) =>
        {
            await Gate.Task;
            return await AddAsync(context, other);
        }));
        var crossed = Get("k/a").AskAsync(new WorkTogether(Script(async (_, context) => string.Concat(await Task.WhenAll(
            context.Get<Worker>("k/b").AskAsync(Calling("c")), context.Get<Worker>("k/c").AskAsync(Calling("b")))))));

        OpenGate();
        Pass(TimeSpan.FromMilliseconds(50));

        Assert.Contains("would wait for each other", Thrown<ActorRefusedException>(crossed), StringComparison.Ordinal);
        Assert.Equal((0, 0), (CountOf("k/b"), CountOf("k/c")));
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Among_commands_that_await_in_one_direction_all_take_effect_once(int seed)
    {
        var random = new Random(seed);
        Task<string> Begin(bool isTransaction)
        {
            int[] actors = [0, 1, 2, 3, 4, 5];
            random.Shuffle(actors);
            if (!isTransaction) Array.Sort(actors, 0, 3);
            var script = Script(async (_, context) =>
            {
                await Gate.Task;
                return await AddAsync(context, $"{actors[1]}") + await AddAsync(context, $"{actors[2]}");
            });
            return Get($"k/{actors[0]}").AskAsync<string>(isTransaction ? new WorkTogether(script) : new Work(script));
        }

        Task<string>[] all = [.. Enumerable.Range(0, 100).Select(i => Begin(isTransaction: i % 2 == 0))];
        OpenGate();
        for (var i = 0; i < 400; i++) Pass(TimeSpan.FromMilliseconds(50));

        Assert.All(all, one => Now(one));
        Assert.Equal(200, Enumerable.Range(0, 6).Sum(i => CountOf($"k/{i}")));
    }

    [Theory]
    [InlineData("d")]
    [InlineData("c")]
    public void A_cycle_of_commands_through_their_transactions_has_one_call_refused(string secondBank)
    {
        Task<string> CallAsync(string from, string through, string to) => WorkAsync($"k/{from}", async (_, context) =>
        {
            await Gate.Task;
            return await context.Get<Worker>($"k/{through}").AskAsync(new WorkTogether(Script((_, own) => AddAsync(own, to))));
        });
        var (first, second) = (CallAsync("a", "c", "b"), CallAsync("b", secondBank, "a"));

        OpenGate();
        for (var i = 0; i < 40; i++) Pass(TimeSpan.FromMilliseconds(50));

        Assert.Contains("would wait for each other", Thrown<ActorRefusedException>(first), StringComparison.Ordinal);
        Assert.Equal("1", Now(second));
    }

    [Fact]
    public void One_gives_way_to_a_message_for_which_the_next_call_of_its_sender_waits()
    {
        var transaction = MoveAsync("a", "b", Gate.Task);
        Now(WorkAsync("k/b", (_, context) =>
        {
            context.Tell<Worker>("k/a", new Add(10));
            return Task.FromResult("");
        }));
        _ = Bank.BeginDelivery(staysInOutbox: true);
        var command = WorkAsync("k/b", (_, context) => AddAsync(context, "a"));

        OpenGate();
        Pass(TimeSpan.FromMilliseconds(50));
        Assert.Equal(10, CountOf("k/a"));
        _ = Bank.BeginDelivery();
        for (var i = 0; i < 10; i++) Pass(TimeSpan.FromMilliseconds(50));

        Assert.Equal(("11", "1"), (Now(command), Now(transaction)));
    }

    [Fact]
    public void A_deadlock_that_a_granted_lock_closes_is_broken_at_once()
    {
        _ = MoveAsync("x", "y", Gate.Task);
        var held = new TaskCompletionSource();
        var older = Get("k/b").AskAsync(new WorkTogether(Script(async (_, context) =>
        {
            await held.Task;
            return string.Concat(await Task.WhenAll(AddAsync(context, "x"), AddAsync(context, "a")));
        })));
        var younger = MoveAsync("a", "x");
        held.SetResult();
        Node.Run();

        OpenGate();

        Assert.Equal(("21", "3"), (Now(older), Now(younger)));
    }

    private static async Task<string> AddAsync(ActorContext context, string name) =>
        $"{await context.Get<Worker>($"k/{name}").AskAsync(new Add(1))}";

    private Task<string> MoveAsync(string from, string to, Task? first = null) =>
        Get($"k/{from}").AskAsync(new WorkTogether(Script(async (state, context) =>
        {
            _runs.Add(from);
            state.Count++;
            await (first ?? Task.CompletedTask);
            return $"{await context.Get<Worker>($"k/{to}").AskAsync(new Add(1))}";
        })));
}
