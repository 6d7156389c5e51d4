using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Reads;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>How handlers run, and what a slow or failing one costs.</summary>
public sealed class HandlerTests : WorkerTests
{
    private static readonly string[] Disposed = ["worker with a Tool disposed", "tool disposed"];

    private CancellationToken _token;

    [Fact]
    public void A_handler_that_waits_holds_up_only_the_commands_of_its_own_actor()
    {
        var (waiting, behind) = (WorkAsync("ann", WaitAsync), Get("ann").AskAsync(new Add(1)));

        Assert.Equal((1, 0), (Now(Get("bob").AskAsync(new Add(1))), CountOf("ann")));
        Assert.False(behind.IsCompleted);
        OpenGate();
        Assert.Equal(("done", 101), (Now(waiting), Now(behind)));
    }

    [Fact]
    public void A_handler_that_exceeds_its_time_fails_and_can_change_nothing_afterwards()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        var (stuck, behind) = (WorkAsync("ann", WaitAsync), Get("ann").AskAsync(new Add(1)));
        // The scopes in which the lifetime of the tool was probed have ended by now.
        Scripts.Seen.Clear();
        Pass(TimeSpan.FromSeconds(29));
        Assert.False(stuck.IsCompleted);

        Pass(TimeSpan.FromSeconds(4));

        Assert.Equal(
            "Worker did not handle Work within 30 s (HandlerTimeout); its state is unchanged.",
            Thrown<ActorFailedException>(stuck));
        Assert.True(_token.IsCancellationRequested);
        Assert.Equal(2, Now(behind));
        Assert.DoesNotContain("tool disposed", Scripts.Seen);
        OpenGate();
        Assert.Equal(3, Now(Get("ann").AskAsync(new Add(1))));
        Assert.Equal(Disposed, Scripts.Seen.Where(Disposed.Contains));
    }

    [Fact]
    public void The_time_of_a_message_does_not_run_out_before_its_handler_begins()
    {
        Now(WorkAsync("ann", (_, context) =>
        {
            context.Tell<Worker>("bob", new Add(5));
            return Task.FromResult("");
        }));
        Node.HoldsHandlers = true;
        _ = Bank.BeginDelivery();

        Pass(TimeSpan.FromSeconds(35));
        Node.HoldsHandlers = false;
        Node.RunHandler();

        Assert.Equal(5, CountOf("bob"));
    }

    [Fact]
    public void A_handler_of_a_former_leader_is_cancelled_and_can_call_nobody()
    {
        var tokens = new List<CancellationToken>();
        var call = WorkAsync("ann", async (_, context) =>
        {
            tokens.Add(context.CancellationToken);
            if (tokens.Count == 2) return "second";
            await Gate.Task;
            return $"{await Bank.Actors.Get<Worker>("bob").AskAsync(new Add(1))}";
        });

        Node.FailOver();
        OpenGate();

        Assert.Equal([true, false], tokens.Select(token => token.IsCancellationRequested));
        Assert.Equal(("second", 0), (Now(call), CountOf("bob")));
    }

    /// <summary>Only then does the runner take its thread back.</summary>
    [Fact]
    public void A_handler_of_a_former_leader_still_exceeds_its_time()
    {
        Node.HoldsHandlers = true;
        _ = Get("ann").AskAsync(new Add(1));
        var job = Node.FirstHeld;
        Node.FailOver();
        Pass(TimeSpan.FromSeconds(29));
        Assert.False(job.IsTimedOut);

        Pass(TimeSpan.FromSeconds(4));

        Assert.True(job.IsTimedOut);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void The_queue_of_an_actor_has_a_limit()
    {
        _ = WorkAsync("ann", WaitAsync);
        for (var i = 0; i < CommandSequencer.MaxWaiting; i++) _ = Get("ann").AskAsync(new Add(1));

        Thrown<OverloadedException>(Get("ann").AskAsync(new Add(1)));

        OpenGate();
        Assert.Equal(100 + CommandSequencer.MaxWaiting, CountOf("ann"));
    }

    [Fact]
    public void The_scoped_services_of_a_command_that_has_thrown_serve_no_other()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Thrown<ActorRefusedException>(Get("ann").AskAsync(new Add(-5)));
        Assert.Equal(Disposed, Scripts.Seen.TakeLast(2));
        Assert.Equal(2, Now(Get("ann").AskAsync(new Add(1))));

        Thrown<ActorFailedException>(WorkAsync("ann", (_, _) => throw new InvalidOperationException("Oh no.")));

        Assert.Equal(Disposed, Scripts.Seen.TakeLast(2));
        Assert.Equal(["Worker/ann: Oh no."], Bank.Failures);
    }

    [Fact]
    public void Objects_end_when_they_are_too_many_or_idle_or_their_node_stops_leading()
    {
        int Ended() => Scripts.Seen.Count(seen => seen == "tool disposed");
        for (var i = 0; i < 12; i++) Now(Get($"w{i}").AskAsync(new Add(1)));
        Assert.Equal(2, Ended());

        Pass(ActivationTable.IdleTime);
        Assert.Equal(12, Ended());

        Assert.Equal(2, Now(Get("w0").AskAsync(new Add(1))));
        Node.FailOver();
        Assert.Equal(13, Ended());
    }

    [Fact]
    public void A_query_can_await_and_its_context_only_reads()
    {
        Now(Get("bob").AskAsync(new Add(7)));
        Task<string> LookAsync(Func<WorkerState, ActorContext, Task<string>> script) =>
            Get("ann").AskAsync(new Look(Script(script)));

        Assert.Equal(
            "7 in 2030",
            Now(LookAsync(async (_, c) => $"{await c.Get<Worker>("bob").AskAsync(new GetCount())} in {c.UtcNow.Year}")));
        Assert.EndsWith(
            "is a query and can't send commands.",
            Thrown<ActorFailedException>(LookAsync(async (_, c) => $"{await c.Get<Worker>("bob").AskAsync(new Add(1))}")),
            StringComparison.Ordinal);
        Assert.StartsWith("The context of a query only reads", Thrown<ActorFailedException>(LookAsync((_, context) =>
        {
            context.Delete();
            return Task.FromResult("");
        })), StringComparison.Ordinal);
    }

    [Fact]
    public void Queries_that_are_stuck_time_out_and_hold_up_no_command()
    {
        var look = new Look(Script((_, context) => WaitAsync(new WorkerState(), context)));
        Task<string>[] stuck = [.. Enumerable.Range(0, Queries.MaxAwaiting + 1).Select(_ => Get("ann").AskAsync(look))];
        Assert.Equal((1, 1), (Now(Get("ann").AskAsync(new Add(1))), CountOf("ann")));

        Pass(TimeSpan.FromSeconds(33));

        Assert.Equal(Queries.MaxAwaiting, stuck.Count(query => query.IsFaulted));
        OpenGate();
        Assert.Equal(("done", 1), (Now(stuck[^1]), CountOf("ann")));
    }

    [Fact]
    public void Handlers_without_a_result_may_return_either_kind_of_task()
    {
        using var bank = new Bank(options => options.Add<Quiet>(), decides: true);
        var quiet = bank.Actors.Get<Quiet>("ann");

        _ = quiet.TellAsync(new Fill(2));
        _ = quiet.TellAsync(new Close());

        Assert.Equal(20, Now(quiet.AskAsync(new GetCount())));
        Assert.Contains("awaits nothing", Thrown<ActorFailedException>(quiet.AskAsync(new Add(1))), StringComparison.Ordinal);
    }

    [Fact]
    public void What_can_not_run_is_rejected_at_the_start()
    {
        static void Rejects(string why, Action start) =>
            Assert.Contains(why, Assert.Throws<ActorDefinitionException>(start).Message, StringComparison.Ordinal);
        static ReplicatedActorsOptions New() => new();
        using var nothing = new ServiceCollection().BuildServiceProvider();

        Rejects("is async void", () => New().Add<Unawaitable>());
        Rejects("must handle a command and return a task", () => New().Add<Hasty>());
        Rejects("call PlaceBy<Worker>", () => New().Add<Worker>().ToCatalog());
        Rejects("Call Add<Worker>() before", () => New().PlaceBy<Worker>(name => name));
        Rejects("HandlerTimeout is", () => new ReplicatedActorsOptions { HandlerTimeout = default }.Add<Quiet>().ToCatalog());
        Rejects("Worker can't be created: Unable to resolve", () => ActorKind.Of(typeof(Worker)).Factory.Try(nothing));
    }

    [Fact]
    public async Task A_unit_test_fakes_the_other_actors_and_the_date()
    {
        var context = new ActorContext("ann") { Actors = Bank.Actors, UtcNow = DateTimeOffset.UnixEpoch.AddDays(1) };

        Assert.Equal((5, 2), (await context.Get<Worker>("bob").AskAsync(new Add(5)), context.UtcNow.Day));
        Assert.Throws<ActorDefinitionException>(() => new ActorContext("ann").Get<Worker>("bob"));
    }

    private async Task<string> WaitAsync(WorkerState state, ActorContext context)
    {
        _token = context.CancellationToken;
        await Gate.Task;
        state.Count += 100;
        return "done";
    }

    public sealed class Quiet : ReplicatedActor<WorkerState>
    {
#pragma warning disable CA1068 // A handler may have its parameters in either order.
        public async Task Handle(Fill fill, CancellationToken stop, ActorContext context)
#pragma warning restore CA1068
        {
            await Task.Yield();
            if (stop == context.CancellationToken) State.Count += fill.Length;
        }

        public async ValueTask Handle(Close close)
        {
            await Task.Yield();
            State.Count *= 10;
        }

        public int Handle(Add add, ActorContext context) => context.Get<Quiet>("bob").Name.Length;

        public int Handle(GetCount query) => State.Count;
    }

    public sealed class Unawaitable : ReplicatedActor<WorkerState>
    {
        public async void Handle(Fill fill) => await Task.Yield();
    }

    public sealed class Hasty : ReplicatedActor<WorkerState>
    {
        [Transaction]
        public void Handle(Fill fill) => State.Count++;
    }
}
