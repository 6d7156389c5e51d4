using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers that run again, and whose calls then come in another order or with other arguments.</summary>
public sealed class ReorderedCallTests : WorkerTests
{
    private static readonly TimeSpan OwnerWait = TimeSpan.FromSeconds(1);

    private int _runs;

    [Fact]
    public async Task A_branch_that_failed_before_its_call_does_not_take_the_answer_of_the_next_branch()
    {
        await SendAsync(async (state, context) =>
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
    [InlineData("c", "abc", "cba")]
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
    public void A_call_whose_answer_belonged_to_a_later_one_is_sent_after_all()
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            foreach (var item in ++_runs == 1 ? "acd" : "abcd") await context.Get<Worker>("bob").TellAsync(new Append($"{item}"));
            await Gate.Task;
            return "done";
        });

        Node.FailOver();
        OpenGate();
        Pass(OwnerWait);

        Assert.Equal(("done", "acdb"), (Now(call), TextOf("bob")));
    }

    [Fact]
    public async Task A_run_that_has_used_the_answer_of_another_call_fails_and_the_next_one_succeeds()
    {
        await SendAsync(async (state, context) =>
        {
            foreach (var item in ++_runs == 1 ? "acd" : "abcd") state.Text += await Note(context, $"{item}");
            return _runs == 1 ? throw new IOException() : "";
        });

        Pass(TimeSpan.FromSeconds(2));
        Pass(OwnerWait);
        Assert.Equal((2, ""), (_runs, TextOf("ann")));
        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((3, "acdb", "abcd"), (_runs, TextOf("bob"), TextOf("ann")));
    }

    [Fact]
    public void A_call_with_new_arguments_takes_the_place_that_the_others_leave_and_is_logged()
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            var answers = await Task.WhenAll((++_runs == 1 ? "xab" : "aby").Select(item => Note(context, $"{item}")));
            await Gate.Task;
            return string.Concat(answers);
        });

        Node.FailOver();
        OpenGate();
        Pass(OwnerWait);

        Assert.Equal(("abx", "xab"), (Now(call), TextOf("bob")));
        Assert.Contains("sent Note to Worker/bob with new arguments", Assert.Single(Bank.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void The_time_in_its_arguments_does_not_make_a_command_another_one()
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            var bob = context.Get<Worker>("bob");
            var answers = await Task.WhenAll(
                (++_runs == 1 ? "b" : "ab").Select(item => bob.AskAsync(new Note($"{item}", context.UtcNow))));
            await Gate.Task;
            return string.Concat(answers);
        });

        Pass(TimeSpan.FromSeconds(1));
        Node.FailOver();
        OpenGate();
        Pass(OwnerWait);

        Assert.Equal(("ab", "ba"), (Now(call), TextOf("bob")));
    }

    [Fact]
    public void Commands_that_differ_only_in_a_date_are_different_commands()
    {
        Pass(TimeSpan.FromMilliseconds(250));
        var call = WorkAsync("ann", async (_, context) =>
        {
            int[] days = ++_runs == 1 ? [8] : [1, 8];
            await Task.WhenAll(days.Select(day =>
                context.Get<Worker>("bob").AskAsync(new Note("x", context.UtcNow.AddDays(day)))));
            await Gate.Task;
            return "done";
        });

        Pass(TimeSpan.FromMilliseconds(1500));
        Node.FailOver();
        OpenGate();

        Assert.Equal("done", Now(call));
        Assert.Equal(["note of day 9", "note of day 2"], Scripts.Seen.Where(seen => seen.StartsWith('n')));
    }

    [Fact]
    public void A_command_waits_for_a_slower_branch_instead_of_taking_its_answer()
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
        Pass(OwnerWait / 2);
        slow.SetResult();
        OpenGate();

        Assert.Equal(("ab", "ba"), (Now(call), TextOf("bob")));
    }

    [Fact]
    public async Task In_a_retry_a_command_with_a_new_id_takes_the_place_of_the_most_similar_one()
    {
        await SendAsync(async (state, context) =>
        {
            var answers = await Task.WhenAll(
                (++_runs == 1 ? "ca" : "abc").Select(item => Note(context, $"{item}", Guid.NewGuid())));
            return _runs == 1 ? throw new IOException() : state.Text = string.Concat(answers);
        });

        Pass(TimeSpan.FromSeconds(2));
        Pass(OwnerWait);

        Assert.Equal((2, "cab", "abc"), (_runs, TextOf("bob"), TextOf("ann")));
    }

    [Theory]
    [InlineData("new ids")]
    [InlineData("ids of the context")]
    [InlineData("answers to equal calls")]
    public void A_run_fails_if_its_branches_have_taken_each_others_places(string arguments)
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            await Task.WhenAll((++_runs == 1 ? "b" : "ab").Select(async item => await (arguments switch
            {
                "new ids" => Note(context, $"{item}", Guid.NewGuid()),
                "ids of the context" => Note(context, $"{item}", context.NewGuid()),
                _ => Note(context, $"{item}{await context.Get<Worker>("dan").AskAsync(new Add(1))}"),
            })));
            await Gate.Task;
            return "done";
        });

        Node.FailOver();
        OpenGate();
        Pass(OwnerWait);

        Assert.Contains("calls of Note on Worker/bob got mixed up", Thrown<ActorFailedException>(call), StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_attempt_commits_what_a_misled_one_has_passed_on()
    {
        await SendAsync(async (state, context) =>
        {
            foreach (var item in ++_runs == 1 ? "b" : "ab")
                await context.Get<Worker>($"{item}").TellAsync(new Append(await Note(context, $"{item}")));
            return _runs == 1 ? throw new IOException() : state.Text = "done";
        });

        for (var i = 0; i < 20; i++) Pass(OwnerWait);

        Assert.Equal((true, "b", ""), (_runs > 3, TextOf("a"), TextOf("ann")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_one_way_call_that_an_earlier_run_has_sent_ahead_does_not_leave_with_the_commit_again(bool failsOver)
    {
        await SendAsync(
            async (_, context) =>
            {
                void OneWay() => context.Add(new TellActor(typeof(Worker), "bob", new Append("a")), isOneWayCall: true);
                if (++_runs == 1) OneWay();
                await Note(context, "b");
                if (_runs == 1) await (failsOver ? Gate.Task : throw new IOException());
                OneWay();
                return "";
            },
            isInterrupted: failsOver);

        Pass(TimeSpan.FromSeconds(2));
        await Bank.DeliverAsync();

        Assert.Equal((2, "ab"), (_runs, TextOf("bob")));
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
            context.Add(new TellActor(typeof(Worker), "bob", new Append("2")), isOneWayCall: true);
            await Note(context, "a");
            context.Add(new TellActor(typeof(Worker), "bob", new Append("3")), isOneWayCall: true);
            return await Note(context, "b");
        }));
        await Bank.DeliverAsync();
        Pass(TimeSpan.FromSeconds(2));

        Assert.Equal("ab123", TextOf("bob"));
    }

    [Fact]
    public async Task In_a_retry_a_one_way_call_behind_a_Tell_still_leaves_with_the_commit()
    {
        await SendAsync(async (_, context) =>
        {
            context.Add(new TellActor(typeof(Worker), "bob", new Append("a")), isOneWayCall: true);
            await Note(context, "b");
            context.Tell<Worker>("bob", new Append("c"));
            context.Add(new TellActor(typeof(Worker), "bob", new Append("d")), isOneWayCall: true);
            return ++_runs == 1 ? throw new IOException() : "";
        });

        Pass(TimeSpan.FromSeconds(2));
        await Bank.DeliverAsync();

        Assert.Equal((2, "abcd"), (_runs, TextOf("bob")));
    }

    [Fact]
    public async Task A_handler_without_branches_succeeds_if_a_value_moves_between_its_commands()
    {
        await SendAsync(async (state, context) =>
        {
            foreach (var item in ++_runs == 1 ? "aa" : "ba") await context.Get<Worker>("bob").TellAsync(new Append($"{item}"));
            return _runs == 1 ? throw new IOException() : state.Text = "done";
        });

        Pass(TimeSpan.FromSeconds(2));
        Pass(OwnerWait);

        Assert.Equal(("done", "aa"), (TextOf("ann"), TextOf("bob")));
    }

    [Fact]
    public async Task A_retry_that_leaves_out_an_earlier_command_is_logged()
    {
        await SendAsync(async (_, context) =>
        {
            await context.Get<Worker>($"receiver {++_runs}").AskAsync(new Add(1));
            return _runs == 1 ? throw new IOException() : "";
        });

        Pass(TimeSpan.FromSeconds(2));

        Assert.StartsWith("did not repeat a command", Assert.Single(Bank.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_that_only_has_a_new_id_in_its_query_and_its_command_succeeds()
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            await context.Get<Worker>("bob").AskAsync(new GetLength(Serial: ++_runs));
            await Note(context, "a", Guid.NewGuid());
            await Gate.Task;
            return "done";
        });

        Node.FailOver();
        OpenGate();
        Pass(OwnerWait);

        Assert.Equal(("done", "a"), (Now(call), TextOf("bob")));
    }

    [Fact]
    public void A_call_waits_for_the_commit_of_its_copy_from_a_former_leader()
    {
        Node.LosesCalls = true;
        var call = WorkAsync("ann", async (_, context) =>
            string.Concat(await Task.WhenAll((++_runs == 1 ? "b" : "ab").Select(item => Note(context, $"{item}")))));
        Node.FailOver();
        (Node.LosesCalls, Node.HoldsCommits) = (false, true);

        _ = Node.ProposeAsync(Node.LostCalls[0]);
        _ = Node.ProposeAsync(Node.LostCalls[2]);
        Node.HoldsCommits = false;
        Node.Run();

        Assert.Equal((false, "b"), (call.IsCompleted, TextOf("bob")));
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

        Node.ForgetLastCommand();
        Node.FailOver();
        OpenGate();
        Pass(OwnerWait);

        Assert.Equal(("daneve", 1, 1), (Now(call), CountOf("dan"), CountOf("eve")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_query_about_the_present_gets_its_first_answer(bool failsOver)
    {
        await SendAsync(
            async (state, context) =>
            {
                var bob = context.Get<Worker>("bob");
                if (await bob.AskAsync(new GetLength(DateTimeOffset.UnixEpoch, context.UtcNow.AddHours(-1))) == 0)
                    state.Text += await Note(context, "a");
                if (++_runs == 1) await (failsOver ? Gate.Task : throw new IOException());
                return state.Text += await Note(context, "b");
            },
            isInterrupted: failsOver);

        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal(("ab", "ab"), (TextOf("bob"), TextOf("ann")));
    }

    [Theory]
    [InlineData("skips its command", false)]
    [InlineData("sends another", false)]
    [InlineData("sends the same", true)]
    public void A_run_whose_query_has_other_arguments_and_another_answer_must_send_the_same_commands(string then, bool succeeds)
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            var isNew = await context.Get<Worker>("bob").AskAsync(new GetLength(Serial: ++_runs)) == 0;
            if (isNew || then != "skips its command") await Note(context, isNew || succeeds ? "a" : "b");
            await Gate.Task;
            return "done";
        });

        Node.FailOver();
        OpenGate();
        Pass(OwnerWait);

        var answer = succeeds ? Now(call) : Thrown<ActorFailedException>(call);
        Assert.Contains(succeeds ? "done" : "asked Worker/bob with other arguments", answer, StringComparison.Ordinal);
        Assert.Equal("a", TextOf("bob"));
    }

    private static Task<string> Note(ActorContext context, string item, Guid id = default) =>
        context.Get<Worker>("bob").AskAsync(new Note(item, Id: id));

    private string TextOf(string name) => Now(Get(name).AskAsync(new Look(Script((state, _) => Task.FromResult(state.Text)))));

    private async Task SendAsync(Func<WorkerState, ActorContext, Task<string>> script, bool isInterrupted = false)
    {
        var work = new Work(Script(script));
        Now(WorkAsync("cat", (_, context) =>
        {
            context.Tell<Worker>("ann", work);
            return Task.FromResult("");
        }));
        if (isInterrupted)
        {
            _ = Bank.BeginDelivery();
            Pass(TimeSpan.FromSeconds(1));
            Node.FailOver();
        }

        await Bank.DeliverAsync();
    }
}
