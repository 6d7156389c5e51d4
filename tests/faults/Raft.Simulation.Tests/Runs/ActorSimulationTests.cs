using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.ReplicatedActors;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>Replicated actors that send each other messages, under all faults.</summary>
public sealed class ActorSimulationTests
{
    /// <summary>The seed begins with the earlier release. tests/faults/simulation-ranges.txt has many more.</summary>
    [Fact, Trait(Lane.Name, Lane.CI)]
    public void The_bank_keeps_all_rules_of_actors_through_an_upgrade_and_its_run_repeats()
    {
        var simulator = new Simulator(Accounts.Simulation.ToOptions() with { Nodes = 3, Groups = 1 });

        var run = simulator.Run(seed: 3);

        Assert.Null(run.Violation);
        string[] rules =
        [
            "decisions follow commands", "replicas are equal", "decisions build on committed state", "commands take effect once",
            "nothing uncommitted is seen", "transactions are all or nothing", "reminders are not early",
            "events come once and in order", "all members read what is written", "reminders are as set", "timers are as set",
            "deleted actors begin anew", "no message is lost", "messages keep their order", "retries follow the policy",
            "parked messages stay", "messages arrive as they were sent", "queries change nothing", "no state is misread",
        ];
        Assert.All(rules, rule => Assert.True(run.Checks[rule] > 0, rule));
        Assert.Equal(run.TraceHash, simulator.Run(seed: 3).TraceHash);
    }

    [Fact]
    public void Handlers_get_services_and_may_use_guids_clocks_delays_and_other_actors()
    {
        var handled = 0;
        var failures = Short(Simulate.Actors(actors => actors.Add<Clerk>().Add<Stamper>()))
            .Services(services => services.AddSingleton(new Greeting("hello")))
            .Calls(random => ActorCall.To<Clerk>($"a{random.Next(3)}", new Count()))
            .AtTheEnd(states =>
            {
                handled = states.Of<Clerk, Notes>().Values.Count(notes => notes.Text == "hello False");
                return null;
            })
            .Run(new SeedRange(1, 1));

        Assert.Empty(failures);
        Assert.Equal(3, handled);
    }

    [Fact]
    public void A_handler_that_fails_is_named() =>
        Assert.Contains("a handler of Fragile/ann failed: Oh no.", FailureOf<Fragile>(), StringComparison.Ordinal);

    [Fact]
    public void A_handler_that_awaits_the_outside_is_told_what_it_may_await() => Assert.Contains(
        "Outsider.Handle(Count) awaits something that the simulation does not control. Await only other actors",
        FailureOf<Outsider>(),
        StringComparison.Ordinal);

    private static ActorSimulation Short(ActorSimulation simulation) =>
        simulation.With(options => options with { Nodes = 3, Groups = 2, Duration = TimeSpan.FromSeconds(5) });

    private static string FailureOf<TActor>()
        where TActor : ReplicatedActor => Assert.Single(Short(Simulate.Actors(actors => actors.Add<TActor>()))
            .With(options => options with { Faults = FaultOptions.None })
            .Calls(_ => ActorCall.To<TActor>("ann", new Count()))
            .Run(new SeedRange(1, 1)));

    private sealed record Count : ICommand<int>;

    private sealed record Greeting(string Text);

    private sealed record Notes(string Text = "", int Count = 0);

    private sealed class Clerk(Greeting greeting, TimeProvider time, IActorClient actors, ILogger<Clerk> log)
        : ReplicatedActor<Notes>
    {
        public async Task<int> Handle(Count count, CancellationToken stop)
        {
            await Task.Yield();
            await Task.Delay(TimeSpan.FromMilliseconds(20), time, stop);
            var number = await actors.Get<Stamper>("only").AskAsync(count, cancellationToken: stop);
            State = new Notes($"{greeting.Text} {log.IsEnabled(LogLevel.Error)}", number);
            return number;
        }
    }

    private sealed class Stamper : ReplicatedActor<Notes>
    {
        public int Handle(Count count) => (State = new Notes($"{Guid.NewGuid()} {DateTime.UtcNow:O}", State.Count + 1)).Count;
    }

    private sealed class Fragile : ReplicatedActor<Notes>
    {
        public int Handle(Count count) => throw new InvalidOperationException("Oh no.");
    }

    private sealed class Outsider : ReplicatedActor<Notes>
    {
        public Task<int> Handle(Count count) => new TaskCompletionSource<int>().Task;
    }
}
