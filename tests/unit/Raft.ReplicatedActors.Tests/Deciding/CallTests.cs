using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers that await other actors.</summary>
public sealed class CallTests : WorkerTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_handler_that_runs_again_repeats_no_call_and_gets_the_first_results(bool usesInjectedClient)
    {
        var sent = new List<Guid>();
        var call = WorkAsync("ann", async (_, context) =>
        {
            var bob = usesInjectedClient ? Get("bob") : context.Get<Worker>("bob");
            sent.Add(context.NewGuid());
            var tag = await bob.AskAsync(new Tag(sent[^1]));
            var results = $"{tag} {await bob.AskAsync(new Add(1))} {await bob.AskAsync(new Add(1))}";
            await Gate.Task;
            return results;
        });

        Bank.Restart();
        OpenGate();
        Pass(TimeSpan.FromSeconds(1));

        Assert.Equal((2, $"{sent[0]} 2 3", 3), (sent.Count, Now(call), CountOf("bob")));
    }

    [Fact]
    public void The_calls_of_another_command_are_other_calls()
    {
        var work = new Work(Script(async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new Add(1))}"));

        Assert.Equal(["1", "2"], [Now(Get("ann").AskAsync(work)), Now(Get("ann").AskAsync(work))]);
    }

    [Fact]
    public void A_refusal_is_thrown_in_the_caller_and_stays_a_refusal_when_the_caller_runs_again()
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            var take = context.Get<Worker>("bob").AskAsync(new Add(-1));
            await Gate.Task;
            return $"{await take}";
        });
        Now(Get("bob").AskAsync(new Add(5)));

        Node.FailOver();
        OpenGate();

        Assert.Equal(("There is not enough.", 5), (Thrown<ActorRefusedException>(call), CountOf("bob")));
    }

    [Fact]
    public async Task A_call_within_the_group_costs_an_entry_for_each_actor_and_one_for_the_step()
    {
        var work = new Work(Script(async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new Add(1))}"));
        Now(Get("ann").AskAsync(work));
        var before = Node.Log.Count;

        Now(Get("ann").AskAsync(work));
        await Bank.DeliverAsync();

        Assert.Equal((3, 0), (Node.Log.Count - before, Header().Calls.Count));
    }

    [Fact]
    public async Task The_callers_decision_releases_the_answers_and_shuts_out_the_late_call_of_a_former_leader()
    {
        _ = WorkAsync("ann", async (_, context) =>
        {
            await context.Get<Worker>("bob").AskAsync(new Add(1));
            await Gate.Task;
            return "";
        });
        var late = Call.Parser.ParseFrom(Entries.ParseCommand(Node.Log[^1].Command)!.Decision.Envelope);
        (late.Kind, late.Name, late.Type, late.Message) = ("Worker", "bob", "Add", ByteString.CopyFromUtf8("""{"Count":1}"""));
        Node.FailOver();
        OpenGate();

        Pass(AnsweredCalls.Retention);
        Now(Get("ann").AskAsync(new Add(1)));
        await Bank.ProposeAsync(new ActorCommand { Groups = 1, Version = 1, Call = late }.ToByteArray(), CancellationToken.None);

        Assert.Empty(Header().Calls);
        Assert.Equal(1, CountOf("bob"));
    }

    [Fact]
    public async Task A_call_that_may_still_be_on_its_way_is_not_released_but_expires()
    {
        var slow = new Work(Script(async (_, _) =>
        {
            await Gate.Task;
            return "";
        }));
        Now(WorkAsync("ann", (state, context) =>
        {
            _ = context.Get<Worker>("bob").AskAsync(slow);
            return Task.FromResult("");
        }));
        OpenGate();

        await Bank.DeliverAsync();
        Assert.Single(Header().Calls);

        Pass(AnsweredCalls.Retention);
        Now(Get("ann").AskAsync(new Add(1)));
        Assert.Empty(Header().Calls);
    }

    [Fact]
    public void A_command_that_has_not_taken_effect_when_its_handler_ends_is_withdrawn()
    {
        Now(WorkAsync("ann", (state, context) =>
        {
            _ = context.Get<Worker>("bob").AskAsync(new Add(1));
            return Task.FromResult("");
        }));

        Assert.Equal((0, 0), (CountOf("bob"), Bank.Machine.Store.Calls.KeptCount));
    }

    [Fact]
    public void A_full_table_of_answers_forgets_none_and_takes_no_new_call_until_one_expires()
    {
        var (table, known) = (new AnsweredCalls(), new Call { CallId = ByteString.CopyFromUtf8("known") });
        table.Add(known.CallId, UnsafeByteOperations.UnsafeWrap(new byte[AnsweredCalls.MaxBytes]), TimeSpan.Zero, actor: "");

        Assert.Equal(
            (false, true, false),
            (table.IsFullFor(known, default), table.IsFullFor(new(), default), table.IsFullFor(new(), AnsweredCalls.Retention)));
    }

    [Fact]
    public void A_cycle_of_calls_is_refused_at_once_with_its_chain()
    {
        var next = new Dictionary<string, string> { ["ann"] = "bob", ["bob"] = "cat", ["cat"] = "ann" };

        var call = WorkAsync("ann", (_, context) => context.Get<Worker>(next[context.Name]).AskAsync(new Work("script 0")));

        Assert.Equal(
            "These actors would wait for each other: Worker/ann → Worker/bob → Worker/cat → Worker/ann. Use Tell for one call.",
            Thrown<ActorRefusedException>(call));
    }

    [Fact]
    public void An_actor_that_waits_answers_the_query_of_the_one_it_waits_for_with_its_committed_state()
    {
        var back = new Work(Script(async (_, context) => $"{await context.Get<Worker>("ann").AskAsync(new GetCount())}"));

        Assert.Equal("0", Now(WorkAsync("ann", (state, context) =>
        {
            state.Count = 5;
            return context.Get<Worker>("bob").AskAsync(back);
        })));
    }

    [Fact]
    public void Queries_that_call_each_other_without_end_are_refused()
    {
        var look = new Look(Script((_, context) => context.Get<Worker>("ann").AskAsync(new Look("script 0"))));

        Assert.StartsWith("More than 32", Thrown<ActorRefusedException>(Get("ann").AskAsync(look)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("overloaded", "command", 0)]
    [InlineData("full", "command", 0)]
    [InlineData("read-only", "command", 1)]
    [InlineData("overloaded", "key", 0)]
    [InlineData("overloaded", "query", 0)]
    public async Task A_call_that_is_held_up_is_sent_again_after_a_pause(string obstacle, string kind, int keptAnswers)
    {
        var attempts = 0;
        var call = WorkAsync("ann", async (_, context) =>
        {
            Bank.Obstacle = () => ++attempts > 2 ? null : obstacle switch
            {
                "overloaded" => (Exception)new OverloadedException(obstacle),
                "full" => new NoSpaceException(obstacle),
                _ => new RaftUnavailableException(obstacle),
            };
            var bob = context.Get<Worker>("bob");
            await (kind switch
            {
                "command" => bob.AskAsync(new Add(1)),
                "key" => bob.AskAsync(new Add(1), new IdempotencyKey("once")),
                _ => bob.AskAsync(new GetCount()),
            });
            return "done";
        });

        for (var passed = 1; passed <= 2; passed++)
        {
            Assert.Equal((passed, false), (attempts, call.IsCompleted));
            Pass(TimeSpan.FromSeconds(1));
        }

        await Bank.DeliverAsync();
        Assert.Equal(("done", kind == "query" ? 0 : 1, keptAnswers), (Now(call), CountOf("bob"), Header().Calls.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_call_that_is_held_up_ends_with_its_handler_whose_timeout_says_why(bool isAwaited)
    {
        var attempts = 0;
        var call = WorkAsync("ann", async (_, context) =>
        {
            Bank.Obstacle = () => new NoSpaceException($"No space {++attempts}.");
            var add = context.Get<Worker>("bob").AskAsync(new Add(1));
            return isAwaited ? $"{await add}" : "";
        });

        Pass(TimeSpan.FromSeconds(33));
        var before = attempts;
        Pass(TimeSpan.FromSeconds(33));

        Assert.Equal(before, attempts);
        if (isAwaited) Assert.Contains("Add was held up: No space", Thrown<OutcomeUnknownException>(call));
    }

    private SnapshotHeader Header()
    {
        var snapshot = Bank.Snapshot();
        return SnapshotHeader.Parser.ParseFrom(snapshot.AsSpan(sizeof(int), BitConverter.ToInt32(snapshot)));
    }
}
