using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers that run again, and whose calls then come in another order.</summary>
public sealed class ReorderedCallTests : WorkerTests
{
    private int _runs;

    [Fact]
    public void A_branch_that_failed_before_its_call_does_not_take_the_answer_of_the_next_branch()
    {
        Send(async (state, context) =>
        {
            var isFirst = ++_runs == 1;
            async Task<string> Branch(string item) =>
                isFirst && item == "b" ? throw new IOException() : await Note(context, item);
            return state.Text = string.Concat(await Task.WhenAll(Branch("a"), Branch("b"), Branch("c")));
        });

        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((2, "acb", "abc"), (_runs, TextOf("bob"), TextOf("ann")));
    }

    [Theory]
    [InlineData("ac", "abc", "acb")]
    [InlineData("abc", "cab", "abc")]
    [InlineData("c", "abc", "cab")]
    [InlineData("aa", "baa", "aab")]
    public void After_a_restart_parallel_calls_take_effect_once_and_get_their_own_answers(string first, string second, string all)
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            var answers = await Task.WhenAll((++_runs == 1 ? first : second).Select(item => Note(context, $"{item}")));
            await Gate.Task;
            return string.Concat(answers);
        });

        Bank.Restart();
        OpenGate();

        Assert.Equal((second, all), (Now(call), TextOf("bob")));
    }

    [Fact]
    public void A_loop_that_was_complete_may_go_in_another_order()
    {
        var call = WorkAsync("ann", async (state, context) =>
        {
            foreach (var item in ++_runs == 1 ? "abc" : "cba") state.Text += await Note(context, $"{item}");
            await Gate.Task;
            return state.Text;
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal(("cba", "abc"), (Now(call), TextOf("bob")));
    }

    [Fact]
    public void A_new_command_waits_for_a_slower_branch_that_has_the_earlier_one()
    {
        var slow = new TaskCompletionSource();
        var call = WorkAsync("ann", async (_, context) =>
        {
            var first = ++_runs == 1 ? Task.FromResult("") : Note(context, "a");
            if (_runs == 2) await slow.Task;
            var second = await Note(context, "b");
            await Gate.Task;
            return await first + second;
        });

        Node.FailOver();
        Pass(TimeSpan.FromSeconds(20));
        Assert.Equal("b", TextOf("bob"));
        slow.SetResult();
        OpenGate();

        Assert.Equal(("ab", "ba"), (Now(call), TextOf("bob")));
    }

    [Fact]
    public void Branches_get_stable_ids_from_Once()
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            await Task.WhenAll((++_runs == 1 ? "b" : "ab").Select(async item =>
                await context.Get<Worker>("bob").AskAsync(new Tag(await context.Once($"{item}", context.NewGuid)))));
            await Gate.Task;
            return "done";
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal(("done", 2), (Now(call), CountOf("bob")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_one_way_call_that_an_earlier_run_has_sent_ahead_does_not_leave_with_the_commit_again(bool failsOver)
    {
        Send(async (_, context) =>
        {
            if (++_runs == 1) OneWay(context, "a");
            await Note(context, "b");
            if (_runs == 1) await (failsOver ? Gate.Task : throw new IOException());
            OneWay(context, "a");
            return "";
        });

        if (failsOver) Node.FailOver();
        Pass(TimeSpan.FromSeconds(2));
        await Bank.DeliverAsync();

        Assert.Equal((2, "ab", 0), (_runs, TextOf("bob"), Failed().Count));
    }

    [Fact]
    public async Task A_one_way_call_is_not_sent_ahead_of_a_failed_message()
    {
        var failingOnce = new Work(Script((_, _) => ++_runs == 1 ? throw new IOException() : Task.FromResult("")));
        Now(WorkAsync("ann", (_, context) =>
        {
            context.Tell<Worker>("bob", failingOnce);
            context.Tell<Worker>("bob", new Append("1"));
            return Task.FromResult("");
        }));
        await Bank.DeliverAsync();

        Now(WorkAsync("ann", async (_, context) =>
        {
            OneWay(context, "2");
            await Note(context, "a");
            OneWay(context, "3");
            return await Note(context, "b");
        }));
        await Bank.DeliverAsync();
        Pass(TimeSpan.FromSeconds(2));

        Assert.Equal("ab123", TextOf("bob"));
    }

    [Fact]
    public async Task In_a_retry_a_one_way_call_behind_a_Tell_still_leaves_with_the_commit()
    {
        Send(async (_, context) =>
        {
            OneWay(context, "a");
            await Note(context, "b");
            context.Tell<Worker>("bob", new Append("c"));
            OneWay(context, "d");
            return ++_runs == 1 ? throw new IOException() : "";
        });

        Pass(TimeSpan.FromSeconds(2));
        await Bank.DeliverAsync();

        Assert.Equal((2, "abcd"), (_runs, TextOf("bob")));
    }

    [Fact]
    public void A_callee_that_is_interrupted_and_comes_again_in_another_place_repeats_none_of_its_own_calls()
    {
        Work Through(string name) => new(Script(async (_, context) =>
        {
            await context.Get<Worker>(name).AskAsync(new Add(1));
            await Gate.Task;
            return name;
        }));
        var (dan, eve) = (Through("dan"), Through("eve"));
        var call = WorkAsync("ann", async (_, context) => string.Concat(await Task.WhenAll(
            (++_runs == 1 ? [eve] : new[] { dan, eve }).Select(work => context.Get<Worker>("bob").AskAsync(work)))));

        Node.FailOver();
        OpenGate();

        Assert.Equal(("daneve", 1, 1), (Now(call), CountOf("dan"), CountOf("eve")));
    }

    private static void OneWay(ActorContext context, string text) =>
        context.Add(new TellActor(typeof(Worker), "bob", new Append(text)), isOneWayCall: true);

    private static Task<string> Note(ActorContext context, string item) => context.Get<Worker>("bob").AskAsync(new Note(item));
}
