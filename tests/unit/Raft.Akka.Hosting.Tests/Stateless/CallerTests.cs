using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;
using Raft.Simulation.Scenarios;

namespace Raft.Hosting.Tests.Stateless;

/// <summary>A stateless worker is a part of its caller: the calls that it makes are its caller's own.</summary>
public sealed class CallerTests
{
    private readonly Office _office = new();

    public interface IRelay : IActor
    {
        Task<int> Pass();
    }

    [Fact]
    public void Its_commands_and_messages_take_effect_once_although_failovers_run_its_handler_again()
    {
        _office.Job = async (own, what, token) =>
        {
            await own.Actors.Get<IPurse>("from").Add(-1);
            await own.Actors.Get<IPurse>("count").AddLater(1);
            return what == "outer"
                ? await own.Actors.Get<IClerk>("b").Run("", token)
                : $"{await own.Actors.Get<IPurse>("to").Add(2)}";
        };

        _office.Simulated().WithFailovers(new SeedRange(1, 3)).Test(async test =>
        {
            var ann = test.Actors.Get<IPurse>("ann");

            await test.LoseCallerAsync(() => ann.Consult("outer"));
            for (var i = 2; i <= 5; i++) Assert.Equal($"{2 * i}", await ann.Consult("outer"));
            await test.SettleAsync();

            Assert.Equal([5, -10, 10, 10], await ReadAsync(test.Actors, "ann", "from", "to", "count"));
        });
    }

    [Fact]
    public void The_group_finishes_a_handler_whose_worker_has_awaited_a_command() => _office.Simulated().Test(async test =>
    {
        _office.Job = async (own, _, _) =>
            $"{await own.Actors.Get<IPurse>("from").Add(-1)} {await own.Actors.Get<IPurse>("to").Add(1)}";

        await test.LoseCallerAsync(() => test.Actors.Get<IPurse>("ann").Consult(""));

        Assert.Equal([1, -1, 1], await ReadAsync(test.Actors, "ann", "from", "to"));
    });

    [Fact]
    public void A_result_that_differs_and_shapes_a_command_needs_Once()
    {
        var count = 0;
        _office.Job = (_, _, _) => Task.FromResult(new string('x', ++count));
        void Pay(Func<ActorContext, Task<string>> price) => _office.Simulated().Test(test =>
        {
            _office.Act = async (context, _) => $"{await context.Get<IPurse>("bob").Add((await price(context)).Length)}";
            return test.Actors.Get<IPurse>("ann").Act("");
        });

        Pay(context => context.Once("price", () => context.Get<IClerk>("a").Run("")));

        var thrown = Assert.Throws<ScenarioException>(() => Pay(context => context.Get<IClerk>("a").Run("")));
        Assert.Contains("ran again and differs", thrown.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "", new[] { 1, 1, 1 })]
    [InlineData(false, "refuse", new[] { 0, 1, 0 })]
    [InlineData(true, "", new[] { 1, 1, 1 })]
    [InlineData(true, "refuse", new[] { 0, 0, 0 })]
    public void Its_messages_leave_with_the_handlers_commit_and_its_commands_join_a_transaction(
        bool isTransaction, string how, int[] expected) => _office.Simulated().Test(async test =>
    {
        _office.Job = async (own, what, _) =>
        {
            await own.Actors.Get<IPurse>("awaited").Add(1);
            await own.Actors.Get<IPurse>("told").AddLater(1);
            return what == "refuse" ? throw new ActorRefusedException("No.") : what;
        };
        var ann = test.Actors.Get<IPurse>("ann");

        var thrown = await Record.ExceptionAsync(() => isTransaction ? ann.ConsultTogether(how) : ann.Consult(how));
        await test.SettleAsync();

        Assert.Equal(how == "" ? null : "No.", thrown?.Message);
        Assert.Equal(expected, await ReadAsync(test.Actors, "ann", "awaited", "told"));
    });

    [Fact]
    public void In_a_query_its_calls_can_only_be_queries() => _office.Simulated().Test(async test =>
    {
        _office.Job = async (own, what, _) =>
            $"{await (what == "read" ? own.Actors.Get<IPurse>("bob").Read() : own.Actors.Get<IPurse>("bob").Add(1))}";
        var ann = test.Actors.Get<IPurse>("ann");

        Assert.Equal("0", await ann.ConsultReading("read"));
        var thrown = await Assert.ThrowsAsync<ActorFailedException>(() => ann.ConsultReading("add"));
        Assert.Equal("Purse.ConsultReading is a query and can't send commands.", thrown.Message);
    });

    [Fact]
    public void Its_command_to_its_callers_actor_closes_a_cycle() => _office.Simulated().Test(async test =>
    {
        _office.Job = async (own, what, _) => $"{await own.Actors.Get<IPurse>(what).Add(1)}";

        await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<IPurse>("ann").Consult("ann"));
    });

    [Fact]
    public void A_reference_in_its_field_serves_whoever_calls_next() => _office.Simulated().Test(async test =>
    {
        IPurse? kept = null;
        _office.Job = async (own, what, _) =>
        {
            await (kept ??= own.Actors.Get<IPurse>("bob")).Add(1);
            return what == "" ? what : throw new ActorRefusedException(what);
        };

        await test.Actors.Get<IPurse>("ann").Consult("");
        await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<IPurse>("ann").ConsultTogether("No."));

        Assert.Equal(1, await test.Actors.Get<IPurse>("bob").Read());
    });

    [Fact]
    public void A_workflow_calls_it_in_a_step() => _office.Simulated().Test(async test =>
    {
        _office.Job = async (own, what, _) => $"{what} {await own.Actors.Get<IPurse>("bob").Add(1)}";

        Assert.Equal("step 1", await test.Actors.GetWorkflow<Errand>("a").RunAsync("step"));
    });

    [Theory]
    [InlineData(false, "call")]
    [InlineData(true, "call")]
    [InlineData(true, "broadcast")]
    public void Work_that_it_leaves_running_can_do_nothing_for_its_caller(bool isInHandler, string how) =>
        _office.Simulated().Test(async test =>
        {
            Task? left = null;
            _office.Job = (own, what, _) =>
            {
                left = ActLaterAsync(own, own.Actors.Get<IPurse>("bob"), own.Actors.GetBroadcast<Memo>("hall"));
                return Task.FromResult(what);
            };

            await (isInHandler ? test.Actors.Get<IPurse>("ann").ConsultTogether("") : test.Actors.Get<IClerk>("a").Run(""));
            await test.AdvanceAsync(TimeSpan.FromSeconds(2));

            var thrown = await Assert.ThrowsAsync<InvalidOperationException>(() => left!);
            Assert.StartsWith("The stateless worker Clerk has returned", thrown.Message, StringComparison.Ordinal);
            Assert.Equal([0], await ReadAsync(test.Actors, "bob"));

            async Task ActLaterAsync(Clerk clerk, IPurse purse, IBroadcast<Memo> hall)
            {
                await clerk.Pause(TimeSpan.FromSeconds(1));
                await (how == "call" ? purse.Add(1) : hall.SendAsync(new Memo("")));
            }
        });

    [Fact]
    public void A_loop_that_it_has_started_goes_on_with_the_applications_client() => _office.Simulated().Test(async test =>
    {
        Task? loop = null;
        _office.Job = (own, what, _) =>
        {
            loop = AddLaterAsync(own);
            return Task.FromResult(what);
        };

        await test.Actors.Get<IClerk>("a").Run("");
        await loop!;

        Assert.Equal([1], await ReadAsync(test.Actors, "bob"));

        async Task AddLaterAsync(Clerk clerk)
        {
            await clerk.Pause(TimeSpan.FromSeconds(1));
            await test.Actors.Get<IPurse>("bob").Add(1);
        }
    });

    [Fact]
    public void An_unknown_outcome_of_its_call_stays_one() => _office.Simulated().Test(async test =>
    {
        _office.Job = (_, what, _) => throw new OutcomeUnknownException(what);

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => test.Actors.Get<IClerk>("a").Run("Perhaps."));
    });

    [Fact]
    public void It_calls_no_actor_once_its_handler_has_ended() => _office.Simulated().Test(async test =>
    {
        _office.Job = async (own, _, _) =>
        {
            await own.Pause(TimeSpan.FromSeconds(1), CancellationToken.None);
            return $"{await own.Actors.Get<IPurse>("bob").Add(1)}";
        };
        _office.Act = (context, what) =>
        {
            _ = context.Get<IClerk>("a").Run(what);
            return Task.FromResult(what);
        };

        await test.Actors.Get<IPurse>("ann").Act("");
        await test.AdvanceAsync(TimeSpan.FromSeconds(2));

        Assert.Equal([0], await ReadAsync(test.Actors, "bob"));
    });

    [Theory]
    [InlineData("wait for Errand 'a'")]
    [InlineData("watch an actor")]
    [InlineData("watch a broadcast")]
    public void It_waits_for_no_workflow_and_watches_nothing(string what) => _office.Simulated().Test(async test =>
    {
        _office.Job = async (own, _, token) => what switch
        {
            "watch an actor" => $"{await own.Actors.Get<IPurse>("bob").WatchAsync<Memo>(null, token).FirstAsync(token)}",
            "watch a broadcast" => $"{await own.Actors.GetBroadcast<Memo>("hall").WatchAsync(token).FirstAsync(token)}",
            _ => await own.Actors.GetWorkflow<Errand>("a").RunAsync("step", token),
        };

        var thrown = await Assert.ThrowsAsync<ActorFailedException>(() => test.Actors.Get<IClerk>("a").Run(""));

        Assert.StartsWith($"The stateless worker Clerk can't {what}:", thrown.Message, StringComparison.Ordinal);
        Assert.Single(test.Failures);
    });

    [Theory]
    [InlineData("own")]
    [InlineData("injected")]
    public void A_workflow_that_calls_it_outside_a_step_pauses(string how) => _office.Simulated().Test(async test =>
    {
        await test.Actors.GetWorkflow<Errand>("a").StartAsync(how);
        await test.SettleAsync();

        Assert.Contains(
            "calls the stateless worker Clerk, whose result its history would lack: do that in a Step",
            Assert.Single(test.Failures).Message,
            StringComparison.Ordinal);
        Assert.Equal(0, _office.Created);
    });

    [Fact]
    public void A_handler_that_awaits_one_does_not_count_as_awaiting_only_actors()
    {
        static bool WorksOutside<TActor>(string method)
            where TActor : ReplicatedActor
        {
            var catalog = new ReplicatedActorsOptions().Add<TActor>().AddWorker<Clerk>().ToCatalog();
            return catalog.KindOf(typeof(TActor)).Find(method)!.MayWorkOutside;
        }

        Assert.Equal((true, false), (WorksOutside<ToWorker>(nameof(IRelay.Pass)), WorksOutside<ToActor>(nameof(IRelay.Pass))));
    }

    [Fact]
    public void Filters_and_the_request_context_surround_it_as_they_do_an_actor()
    {
        var filter = new Noting();
        _office.Job = (_, _, _) =>
        {
            var seen = RequestContext.Get("tenant")!;
            RequestContext.Set("tenant", "changed");
            return Task.FromResult(seen);
        };
        _office.Simulated(services => services.AddSingleton<IActorFilter>(filter)).Test(async test =>
        {
            RequestContext.Set("tenant", "north");

            Assert.Equal("north+", await test.Actors.Get<IClerk>("b").Run(""));
            Assert.Equal("north+", await test.Actors.Get<IPurse>("ann").ConsultReading(""));
            Assert.Equal("north", RequestContext.Get("tenant"));
            Assert.Equal(["out Run b", "in Run b ", "out Run a", "in Run a ann"], filter.Notes);
            await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<IClerk>("secret").Run(""));
        });
    }

    [Fact]
    public void Work_that_it_leaves_running_has_no_request_context() => _office.Simulated().Test(async test =>
    {
        Task<string?>? left = null;
        _office.Job = (own, what, _) =>
        {
            left = ReadLaterAsync(own);
            return Task.FromResult(what);
        };
        RequestContext.Set("tenant", "north");

        await test.Actors.Get<IClerk>("a").Run("");

        Assert.Null(await left!);

        static async Task<string?> ReadLaterAsync(Clerk clerk)
        {
            await clerk.Pause(TimeSpan.FromSeconds(1));
            return RequestContext.Get("tenant");
        }
    });

    private static async Task<List<int>> ReadAsync(IActorClient actors, params string[] names) =>
        [.. await Task.WhenAll(names.Select(name => actors.Get<IPurse>(name).Read()))];

    public sealed class ToWorker : ReplicatedActor<int>, IRelay
    {
        public async Task<int> Pass() => await Context.Get<IClerk>("a").Work(TimeSpan.Zero);
    }

    public sealed class ToActor : ReplicatedActor<int>, IRelay
    {
        public async Task<int> Pass() => await Context.Get<IPurse>("a").Add(1);
    }

    private sealed class Noting : IActorFilter
    {
        public List<string> Notes { get; } = [];

        public Task OnOutgoingAsync(ActorMessage message, Func<Task> proceed)
        {
            if (message.Actor != typeof(Clerk)) return proceed();
            Notes.Add($"out {message.Method!.Name} {message.Name}");
            RequestContext.Set("tenant", $"{RequestContext.Get("tenant")}+");
            return proceed();
        }

        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            if (message.Actor == typeof(Clerk)) Notes.Add($"in {message.Method!.Name} {message.Name} {message.Sender?.Name}");
            return message.Name == "secret" ? throw new ActorRefusedException("No.") : proceed();
        }
    }
}
