using Microsoft.Extensions.DependencyInjection;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

public sealed class ActivationTests
{
    private readonly List<string> _log = [];

    public interface IClock : IActor
    {
        Task<int> Tick();

        Task Refuse();

        [ReadOnly]
        Task<string> Show();
    }

    [Fact]
    public void An_activation_is_a_part_of_the_first_command_and_can_start_a_timer() => Host().Test(async test =>
    {
        var clock = test.Actors.Get<IClock>("a");

        RequestContext.Set("caller", "first");
        Assert.Equal((101, 102), (await clock.Tick(), await clock.Tick()));
        await test.AdvanceAsync(TimeSpan.FromSeconds(3.5));

        Assert.Equal(106, await clock.Tick());
    });

    [Fact]
    public void It_runs_again_if_that_command_is_refused() => Host().Test(async test =>
    {
        var clock = test.Actors.Get<IClock>("a");
        await clock.Tick();
        await test.Actors.Get<IClock>("b").Tick();
        await test.Actors.Get<IClock>("c").Tick();
        await Assert.ThrowsAsync<ActorRefusedException>(clock.Refuse);

        Assert.Equal(202, await clock.Tick());
    });

    [Fact]
    public void A_query_gets_its_fields_filled_and_sees_only_the_committed_state() => Host().Test(async test =>
    {
        var clock = test.Actors.Get<IClock>("a");
        await clock.Tick();

        Assert.Equal(("A 101", "A 101"), (await clock.Show(), await clock.Show()));
    });

    [Fact]
    public void It_can_ask_other_actors_but_not_await_their_commands() => Host().Test(async test =>
    {
        Assert.Equal(101, await test.Actors.Get<IClock>("asks").Tick());

        var failed = await Assert.ThrowsAsync<ActorFailedException>(test.Actors.Get<IClock>("adds").Tick);

        Assert.Contains("OnActivateAsync can't await the command Add", failed.Message, StringComparison.Ordinal);
        Assert.Equal(0, await test.Actors.Get<ICounter>("c").Count());
    });

    [Fact]
    public void An_evicted_actor_is_deactivated_without_its_state() => Host().Test(async test =>
    {
        foreach (var name in "abc") await test.Actors.Get<IClock>($"{name}").Tick();
        await test.SettleAsync();

        Assert.Equal(["A ends: Clock uses its state in OnDeactivateAsync, where nothing is stored."], _log);
    });

    private ActorSimulation Host() => Simulate.Actors(actors => actors.Add<Clock>().Add<Counter>().MaxActiveActors = 2)
        .Services(services => services.AddSingleton(_log));

    public sealed class Clock(List<string> log) : ReplicatedActor<int>, IClock
    {
        [NotStored]
        private string _title = "";

        public async Task<int> Tick() => ++State;

        public Task Refuse() => throw new ActorRefusedException("No.");

        public async Task<string> Show() => $"{_title} {State}";

        protected override async Task OnActivateAsync(CancellationToken cancellationToken)
        {
            (_title, State) = (Context.Name.ToUpperInvariant(), State + 100);
            Context.StartTimer<IClock>("tick", TimeSpan.FromSeconds(1), self => self.Tick());
            Assert.Empty(RequestContext.Values);
            if (Context.Name == "asks") await Context.Get<ICounter>("c").Count(cancellationToken);
            if (Context.Name == "adds") await Context.Get<ICounter>("c").Add(1);
        }

        protected override async Task OnDeactivateAsync() =>
            log.Add($"{_title} ends: {Record.Exception(() => State++)?.Message}");
    }
}
