using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Records;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A later run gets the same time, ids and answers, however late it comes.</summary>
public sealed class RerunTests : WorkerTests
{
    private int _runs;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_sees_the_date_and_the_random_values_of_the_first_run(bool failsOver)
    {
        List<string> seen = [];
        Send(async (state, context) =>
        {
            seen.Add($"{context.UtcNow:O} {context.NewGuid()} {context.Random.Next()}");
            await context.Get<Worker>("bob").AskAsync(new Note(seen[^1]));
            if (++_runs == 1) await (failsOver ? Gate.Task : throw new IOException());
            return state.Text = "done";
        });

        Bank.Now += TimeSpan.FromHours(3);
        if (failsOver) Bank.Restart();
        Node.Run();

        Assert.Equal([TextOf("bob"), TextOf("bob")], seen);
        Assert.Equal("done", TextOf("ann"));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void A_message_that_is_retried_for_hours_pays_each_of_a_thousand_people_once()
    {
        Send(async (state, context) =>
        {
            for (var i = 0; i < 1000; i++) await context.Get<Worker>("bank").AskAsync(new Add(1));
            return ++_runs < 3 ? throw new IOException() : state.Text = "done";
        });

        Pass(TimeSpan.FromHours(2));
        Bank.Restart();
        Pass(TimeSpan.FromHours(2));

        Assert.Equal(("done", 1000, 0), (TextOf("ann"), CountOf("bank"), Bank.Machine.Store.Records.Bytes));
    }

    [Fact]
    public void After_a_failover_a_failure_is_the_recorded_one()
    {
        var flaky = new Work(Script((state, _) => ++_runs == 1 ? throw new IOException() : Task.FromResult($"{++state.Count}")));
        var call = WorkAsync("ann", async (_, context) =>
        {
            var failure = await Record.ExceptionAsync(() => context.Get<Worker>("bob").AskAsync(flaky));
            await context.Get<Worker>("dan").AskAsync(new Note(failure is null ? "done" : "failed"));
            await Gate.Task;
            return "";
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal(("", "failed", 0), (Now(call), TextOf("dan"), CountOf("bob")));
    }

    [Fact]
    public void Once_gets_an_outside_value_one_time_and_each_run_gets_the_stored_copy()
    {
        var (own, copies) = (new List<int>(), new List<List<int>>());
        var call = WorkAsync("ann", async (_, context) =>
        {
            copies.Add(await context.Once("price", () =>
            {
                own.Add(10 + own.Count);
                return own;
            }));
            await context.Get<Worker>("bob").AskAsync(new Add(copies[^1].Sum()));
            await Gate.Task;
            return "";
        });

        Bank.Restart();
        OpenGate();

        Assert.Equal(("", 10), (Now(call), CountOf("bob")));
        Assert.Equal([[10], [10]], copies);
        Assert.NotSame(own, copies[0]);
    }

    [Fact]
    public void Two_values_can_not_share_a_name()
    {
        var call = WorkAsync("ann", async (_, context) =>
            await context.Once("n", () => "a") + await context.Once("n", () => "b"));

        Assert.Contains("uses the name 'n' for two calls", Thrown<ActorFailedException>(call));
    }

    [Fact]
    public void A_loop_that_has_overcome_an_exception_of_its_function_does_not_call_that_again()
    {
        var tries = 0;
        var call = WorkAsync("ann", async (_, context) =>
        {
            Task<int> ChargeAsync() => context.Once<int>("charge", () => ++tries == 1 ? throw new IOException() : tries);
            if (await Record.ExceptionAsync(ChargeAsync) is not null) await ChargeAsync();
            await context.Get<Worker>("bob").AskAsync(new Add(1));
            await Gate.Task;
            return "done";
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal(("done", 2), (Now(call), tries));
    }

    [Fact]
    public void Once_is_refused_where_it_could_not_keep_its_value()
    {
        var together = Get("ann").AskAsync(new WorkTogether(Script((_, context) => context.Once("n", () => "a"))));
        var pending = WorkAsync("bob", async (_, context) => $"{await context.Once("n", () => ValueTask.FromResult(1))}");

        Assert.Contains("runs in a transaction, and Context.Once", Thrown<ActorFailedException>(together));
        Assert.Contains("returns a ValueTask", Thrown<ActorFailedException>(pending));
    }

    [Fact]
    public void A_retry_skips_a_Once_that_has_succeeded_and_runs_one_that_has_thrown()
    {
        var (charges, mails) = (0, 0);
        Send(async (state, context) =>
        {
            await context.Once("charge", () => Task.FromResult(++charges));
            await context.Once("mail", () => ++mails == 1 ? throw new IOException() : Task.CompletedTask);
            return state.Text = "done";
        });

        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal(("done", 1, 2), (TextOf("ann"), charges, mails));
    }

    [Theory]
    [InlineData("calls an actor")]
    [InlineData("sends or starts something")]
    public void The_function_of_a_Once_can_not_reach_the_actors(string what)
    {
        var call = WorkAsync("ann", (_, context) => context.Once("x", async () =>
        {
            if (what == "calls an actor") await context.Get<Worker>("bob").AskAsync(new Add(1));
            else context.Tell<Worker>("bob", new Add(1));
            return "";
        }));

        Assert.Contains($"{what} inside Context.Once", Thrown<ActorFailedException>(call));
        Assert.Equal(0, CountOf("bob"));
    }

    [Theory]
    [InlineData("""{"A":1}""", 1, """{"A":1,"B":0}""", 2, true)]
    [InlineData("""{"A":1,"B":0}""", 1, """{"A":1}""", 2, true)]
    [InlineData("""{"A":1}""", 1, """{"A":2,"B":0}""", 2, false)]
    [InlineData("""{"A":1}""", 1, """{"A":1,"B":0}""", 1, false)]
    [InlineData("""{"A":1}""", 1, """{"A":1,"Fee":2}""", 2, false)]
    [InlineData("""{"A":1,"Fee":2}""", 1, """{"A":1}""", 2, false)]
    [InlineData("""{"A":1}""", 1, """{"A":1,"IsFree":true}""", 2, false)]
    [InlineData("""{"A":1,"B":2}""", 1, """{"A":2,"B":1}""", 2, false)]
    [InlineData("""{"A":1,"B":{"x":1,"y":2}}""", 1, """{"A":1,"B":{"y":2,"x":1}}""", 2, false)]
    [InlineData("""{"A":null}""", 1, """{"A":0}""", 1, false)]
    [InlineData("""{"A":[]}""", 1, """{"A":[[]]}""", 2, false)]
    [InlineData("""{}""", 1, """{"Id":"00000000-0000-0000-0000-000000000000","At":"0001-01-01T00:00:00"}""", 2, true)]
    [InlineData("""{}""", 1, """{"Code":"00"}""", 2, false)]
    [InlineData("""{"A":[1,2]}""", 1, """{"A":[2,1]}""", 2, false)]
    [InlineData("""{"A":[0]}""", 1, """{"A":[0,0]}""", 2, false)]
    [InlineData("""{"A":[{"N":1}],"B":2}""", 1, """{"A":[{"N":1,"Memo":null}],"C":"","B":2,"D":[],"E":0.0}""", 2, true)]
    public void A_member_that_only_one_build_has_must_be_empty(string first, int build, string second, int other, bool isSame) =>
        Assert.Equal(isSame, StepOf(first, build).HasArgumentsOf(StepOf(second, other)));

    [Fact]
    public void A_later_run_lists_the_actors_that_the_first_one_has_listed()
    {
        foreach (var number in Enumerable.Range(0, 300)) Now(Get($"payee/{number}").AskAsync(new Add(1)));
        var call = WorkAsync("ann", async (_, context) =>
        {
            var count = await context.Actors.ListAsync<Worker>("payee/").CountAsync();
            await context.Get<Worker>("payee/new").AskAsync(new Add(count));
            await Gate.Task;
            return $"{count}";
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal(("300", 300), (Now(call), CountOf("payee/new")));
    }

    [Fact]
    public void A_handler_that_passes_its_own_idempotency_key_on_fails_at_once()
    {
        (var key, Bank.RemembersKeys) = (new IdempotencyKey("order/7"), true);
        var work = new Work(Script(async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new Add(1), key)}"));

        Assert.Contains("passes its own idempotency key on", Thrown<ActorFailedException>(Get("ann").AskAsync(work, key)));
        Assert.Equal((0, 0), (CountOf("bob"), Failed().Count));
    }

    [Fact]
    public void A_command_with_another_idempotency_key_is_another_command() =>
        Assert.False(StepOf("{}", 1, new IdempotencyKey("a")).HasArgumentsOf(StepOf("{}", 2, new IdempotencyKey("b"))));

    [Fact]
    public void A_step_keeps_only_the_beginning_of_large_arguments() =>
        Assert.InRange(StepOf($$"""{"A":"{{new string('x', 100_000)}}"}""", 1).CalculateSize(), 0, 200);

    private static RecordStep StepOf(string json, int build, IdempotencyKey? key = null) => Steps.Of(
        StepKind.Command,
        new Call { Kind = "Worker", Name = "bob", Message = ByteString.CopyFromUtf8(json), ShapeId = (ulong)build },
        "Add",
        key);
}
