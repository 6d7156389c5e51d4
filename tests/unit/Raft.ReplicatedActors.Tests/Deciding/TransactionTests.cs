using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Commands of several actors with one affinity key that take effect together.</summary>
public sealed class TransactionTests : WorkerTests
{
    public TransactionTests()
    {
        Now(Get("bank/ann").AskAsync(new Add(10)));
        Now(Get("bank/bob").AskAsync(new Add(10)));
    }

    private (int Ann, int Bob) Counts => (CountOf("bank/ann"), CountOf("bank/bob"));

    [Fact]
    public void A_transaction_is_one_entry_sees_its_own_changes_and_nobody_else_does_before_the_commit()
    {
        Node.HoldsCommits = true;

        var call = TogetherAsync("bank/ann", async (state, context) =>
        {
            var (bob, created) = (context.Get<Worker>("bank/bob"), context.Get<Worker>("bank/new"));
            state.Count -= 3;
            await Task.WhenAll(bob.AskAsync(new Add(1)), bob.AskAsync(new Add(2)), created.AskAsync(new Add(4)));
            return $"{await bob.AskAsync(new GetCount())}";
        });

        Assert.Equal((1, (10, 10)), (Node.Uncommitted, Counts));
        Node.Commit();
        Assert.Equal(("13", (7, 13), 4), (Now(call), Counts, CountOf("bank/new")));
    }

    [Fact]
    public async Task A_transaction_that_throws_changes_and_sends_nothing()
    {
        var telling = new Work(Script((state, context) =>
        {
            context.Tell<Worker>("other", new Add(++state.Count));
            return Task.FromResult("");
        }));

        var call = TogetherAsync("bank/teller", async (_, context) =>
        {
            await context.Get<Worker>("bank/bob").AskAsync(telling);
            return $"{await context.Get<Worker>("bank/ann").AskAsync(new Add(-30))}";
        });

        await Bank.DeliverAsync();
        Assert.Equal(("There is not enough.", (10, 10), 0), (Thrown<ActorRefusedException>(call), Counts, CountOf("other")));
        Assert.Equal(11, Now(Get("bank/bob").AskAsync(new Add(1))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_refusal_can_be_caught_unless_half_of_its_command_would_remain(bool changesOthers)
    {
        var refusing = new Work(Script(async (state, context) =>
        {
            state.Count++;
            if (changesOthers) await context.Get<Worker>("bank/ann").AskAsync(new Add(5));
            throw new ActorRefusedException("No.");
        }));

        var call = TogetherAsync("bank/teller", async (_, context) =>
        {
            await Assert.ThrowsAsync<ActorRefusedException>(() => context.Get<Worker>("bank/bob").AskAsync(refusing));
            return $"{await context.Get<Worker>("bank/bob").AskAsync(new Add(1))}";
        });

        Assert.Equal((changesOthers, (10, changesOthers ? 10 : 11)), (call.IsFaulted, Counts));
    }

    [Fact]
    public void A_call_to_another_placement_key_is_refused() => Assert.Equal(
        "A transaction of the affinity key 'bank' can't call Worker/shop/cat, which has the key 'shop': use Tell, which is sent "
        + "after the commit.",
        Thrown<ActorRefusedException>(TogetherAsync("bank/ann", (_, context) => MoveAsync(context, "shop/cat"))));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_call_with_an_idempotency_key_fails_instead_of_ignoring_the_key(bool isOfCallee)
    {
        var paying = Script(async (state, context) =>
        {
            state.Count--;
            return $"{await context.Get<Worker>("bank/bob").AskAsync(new Add(1), new IdempotencyKey("payment"))}";
        });

        var call = isOfCallee
            ? TogetherAsync("bank/teller", (_, context) => context.Get<Worker>("bank/ann").AskAsync(new Work(paying)))
            : Get("bank/ann").AskAsync(new WorkTogether(paying));

        Assert.Contains("can't have an idempotency key", Thrown<ActorFailedException>(call), StringComparison.Ordinal);
        Assert.Equal((10, 10), Counts);
    }

    [Fact]
    public void A_call_whose_token_is_already_cancelled_is_not_sent()
    {
        var call = TogetherAsync("bank/ann", async (state, context) =>
        {
            state.Count--;
            await Assert.ThrowsAnyAsync<OperationCanceledException>(
                () => context.Get<Worker>("bank/bob").AskAsync(new Add(1), key: null, new CancellationToken(canceled: true)));
            return "done";
        });

        Assert.Equal(("done", (9, 10)), (Now(call), Counts));
    }

    [Fact]
    public void A_token_stops_the_wait_for_a_call_and_the_transaction_has_no_effect_even_if_that_call_ends_in_time()
    {
        using var patience = new CancellationTokenSource();
        var (slow, hasStopped) = (new Work(Script((state, _) => AddLateAsync(state))), false);
        async Task<string> AddLateAsync(WorkerState state)
        {
            await Gate.Task;
            return $"{++state.Count}";
        }

        var call = TogetherAsync("bank/ann", async (_, context) =>
        {
            var bob = context.Get<Worker>("bank/bob");
            hasStopped = await Record.ExceptionAsync(() => bob.AskAsync(slow, key: null, patience.Token))
                is OperationCanceledException;
            return await MoveAsync(context, "bank/bob");
        });
        patience.Cancel();
        Node.Run();
        Assert.True(hasStopped);

        OpenGate();

        Assert.Contains("has no effect", Thrown<ActorFailedException>(call), StringComparison.Ordinal);
        Assert.Equal((10, 10), Counts);
    }

    [Fact]
    public void Transactions_in_opposite_directions_do_not_deadlock_and_other_commands_wait_for_them()
    {
        var first = TogetherAsync("bank/ann", async (state, context) =>
        {
            await Gate.Task;
            state.Count -= 1;
            return await MoveAsync(context, "bank/bob");
        });
        var second = TogetherAsync("bank/bob", (state, context) =>
        {
            state.Count -= 1;
            return MoveAsync(context, "bank/ann");
        });
        var third = Get("bank/bob").AskAsync(new Add(100));

        OpenGate();

        Assert.Equal(("11", "10", 110), (Now(first), Now(second), Now(third)));
    }

    [Fact]
    public void A_transaction_has_its_actors_to_itself_until_its_time_is_up()
    {
        var stuck = TogetherAsync("bank/ann", async (_, context) =>
        {
            await MoveAsync(context, "bank/bob");
            await Gate.Task;
            return await MoveAsync(context, "bank/bob");
        });
        var other = Get("bank/bob").AskAsync(new Add(100));
        Assert.False(other.IsCompleted);

        Pass(TimeSpan.FromSeconds(33));
        OpenGate();

        Thrown<ActorFailedException>(stuck);
        Assert.Equal((110, (10, 110)), (Now(other), Counts));
    }

    [Fact]
    public void A_transaction_waits_for_the_pending_commands_of_the_actors_that_it_calls()
    {
        Node.HoldsCommits = true;
        _ = Get("bank/bob").AskAsync(new Add(100));
        var call = TogetherAsync("bank/ann", (_, context) => MoveAsync(context, "bank/bob"));
        Assert.Equal(1, Node.Uncommitted);

        Node.HoldsCommits = false;
        Node.ExpireNext();

        Assert.Equal("11", Now(call));
    }

    [Fact]
    public void A_transaction_that_does_not_await_its_calls_has_no_effect()
    {
        var call = TogetherAsync("bank/ann", (state, context) =>
        {
            state.Count--;
            _ = MoveAsync(context, "bank/bob");
            return Task.FromResult("");
        });

        Assert.EndsWith("await them.", Thrown<ActorFailedException>(call), StringComparison.Ordinal);
        Assert.Equal((11, 11), (Now(Get("bank/ann").AskAsync(new Add(1))), Now(Get("bank/bob").AskAsync(new Add(1)))));
    }

    [Fact]
    public void A_transaction_that_a_new_leader_runs_again_takes_effect_once()
    {
        var call = TogetherAsync("bank/ann", async (_, context) =>
        {
            var moved = await MoveAsync(context, "bank/bob");
            await Gate.Task;
            return moved;
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal(("11", (10, 11)), (Now(call), Counts));
    }

    [Fact]
    public void A_leader_refuses_an_actor_that_belongs_to_another_group()
    {
        var catalog = new ReplicatedActorsOptions { Groups = 16 }.Add<Worker>().PlaceBy<Worker>(name => name[..4]).ToCatalog();
        var (group, call) = (catalog.GroupOf("Worker", "bank/ann"), new Call { Kind = "Worker", Name = "bank/bob" });

        Assert.Null(new AffinityCheck(catalog, group).ProblemOf(call));
        Assert.EndsWith(
            "same PlaceBy<Worker>.", new AffinityCheck(catalog, group + 1).ProblemOf(call), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("throws", "it threw FormatException (No tenant here)")]
    [InlineData("null", "it returned null")]
    [InlineData("empty", "it returned an empty string")]
    public void A_name_without_a_placement_key_is_refused_in_the_caller(string name, string why)
    {
        static string KeyOf(string name) =>
            name == "throws" ? throw new FormatException("No tenant\nhere.") : name == "null" ? null! : "";
        using var bank = Scripts.NewBank(options => options.Add<HandlerTests.Quiet>().PlaceBy<HandlerTests.Quiet>(KeyOf));

        var refusal = Thrown<ActorRefusedException>(bank.Actors.Get<HandlerTests.Quiet>(name).TellAsync(new Fill(1)));

        Assert.Equal($"PlaceBy<Quiet> has no key for the name '{name}': {why}.", refusal);
    }

    private static async Task<string> MoveAsync(ActorContext context, string to) =>
        $"{await context.Get<Worker>(to).AskAsync(new Add(1))}";

    private Task<string> TogetherAsync(string name, Func<WorkerState, ActorContext, Task<string>> script) =>
        Get(name).AskAsync(new WorkTogether(Script(script)));
}
