using Microsoft.Extensions.DependencyInjection;
using Raft.Simulation;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;

namespace Raft.Hosting.Tests.Typed;

public sealed class TestHostTests
{
    public interface IMailer : IActor
    {
        Task<int> Send(string text);
    }

    [Fact]
    public void An_assertion_fails_as_it_is() => Assert.Throws<Xunit.Sdk.EqualException>(() =>
        Counters().Test(async test => Assert.Equal(2, await test.Actors.Get<ICounter>("a").Add(1))));

    [Fact]
    public void A_failed_test_shows_the_exception_of_a_handler() => Assert.Contains(
        "A handler has failed before: System.InvalidOperationException: A bug.",
        Assert.Throws<ScenarioException>(() => Counters().Test(test => test.Actors.Get<ICounter>("a").Crash())).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_test_that_waits_for_something_outside_is_told_so() => Assert.StartsWith(
        "The test awaits something that the simulation does not control",
        Assert.Throws<ScenarioException>(() => Counters().Test(_ => new TaskCompletionSource().Task)).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Effects_reach_their_receivers()
    {
        var sent = new List<string>();
        Mailers(sent).Test(async test =>
        {
            await test.Actors.Get<IMailer>("a").Send("hello");
            await test.SettleAsync();

            Assert.Equal(["hello"], sent);
        });
    }

    [Fact]
    public void Failovers_find_an_actor_that_relies_on_a_field() => Assert.StartsWith(
        "With the failovers of seed",
        Assert.Throws<ScenarioException>(() => Mailers([]).WithFailovers(new SeedRange(1, 3)).Test(async test =>
        {
            for (var i = 1; i <= 8; i++) Assert.Equal(i, await test.Actors.Get<IMailer>("a").Send("hello"));
        })).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Random_calls_of_a_simulation_can_name_methods() => Assert.Contains(
        "too many",
        Assert.Single(Counters()
            .Calls(_ => ActorCall.To<ICounter>("a", counter => counter.Add(1)))
            .Always(states => states.Of<Counter, int>().Values.Sum() > 3 ? "too many" : null)
            .With(options => options with { Nodes = 1, Groups = 1 })
            .Run(new SeedRange(1, 1))),
        StringComparison.Ordinal);

    private static ActorSimulation Counters() => Simulate.Actors(actors => actors.Add<Counter>());

    private static ActorSimulation Mailers(List<string> sent) => Simulate
        .Actors(actors => actors.Add<Mailer>()
            .Deliver<string>(services => async (text, _, _) => services.GetRequiredService<List<string>>().Add(text)).Groups = 1)
        .Services(services => services.AddSingleton(sent));

    public sealed class Mailer : ReplicatedActor<int>, IMailer
    {
        [NotStored]
        private int _sent;

        public async Task<int> Send(string text)
        {
            Context.Emit(text);
            return ++_sent;
        }
    }
}
