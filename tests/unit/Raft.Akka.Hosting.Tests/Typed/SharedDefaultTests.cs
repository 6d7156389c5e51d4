using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>No new actor begins with what another one has put into an object that their first states share.</summary>
public sealed class SharedDefaultTests
{
    /// <summary>The tests of a class run one at a time.</summary>
    private static Defaults _defaults = new(Shares.State);

    public interface IClock : IActor
    {
        Task Wait();
    }

    public interface ICart : IActor
    {
        Task<string> Add(string item, bool refuses = false);

        Task<string> Replace(string item);

        Task<string> AddSlowly(string item);
    }

    [Theory]
    [InlineData(Shares.State, false)]
    [InlineData(Shares.State, true)]
    [InlineData(Shares.List, false)]
    public void After_a_change_to_it_new_actors_fail_and_existing_ones_go_on(Shares shares, bool refuses) =>
        Host(new Defaults(shares)).Test(async test =>
        {
            await test.Actors.Get<ICart>("old").Replace("salt");
            var refusal = await Record.ExceptionAsync(() => test.Actors.Get<ICart>("ann").Add("tea", refuses));
            Assert.Equal(refuses ? "No." : null, refusal?.Message);

            var failed = await Assert.ThrowsAsync<ActorFailedException>(() => test.Actors.Get<ICart>("bob").Add("jam"));

            Assert.Contains("create all parts of a new state anew", failed.Message, StringComparison.Ordinal);
            Assert.Equal("salt,rice", await test.Actors.Get<ICart>("old").Add("rice"));
        });

    [Fact]
    public void One_that_runs_at_the_same_time_as_the_change_fails_too() => Host(new Defaults(Shares.List)).Test(async test =>
    {
        var slow = test.Actors.Get<ICart>("ann").AddSlowly("tea");
        await test.AdvanceAsync(TimeSpan.FromMilliseconds(500));

        await Assert.ThrowsAsync<ActorFailedException>(() => test.Actors.Get<ICart>("bob").Replace("jam"));
        await Assert.ThrowsAsync<ActorFailedException>(() => slow);
    });

    [Fact]
    public void The_application_may_change_it_if_handlers_only_replace_it()
    {
        var defaults = new Defaults(Shares.List);
        Host(defaults).Test(async test =>
        {
            Assert.Equal("tea", await test.Actors.Get<ICart>("ann").Replace("tea"));
            defaults.Empty.Items.Add("gift");

            Assert.Equal("gift,jam", await test.Actors.Get<ICart>("bob").Replace("jam"));
        });
    }

    private static ActorSimulation Host(Defaults defaults)
    {
        _defaults = defaults;
        return Simulate.Actors(actors => actors.Add<Cart>().Add<Clock>());
    }

    public enum Shares
    {
        State,
        List,
    }

    public sealed record CartState(List<string> Items);

    public sealed class Defaults(Shares shares)
    {
        public CartState Empty { get; } = new([]);

        public CartState First() => shares == Shares.State ? Empty : new(Empty.Items);
    }

    public sealed class Clock(TimeProvider time) : ReplicatedActor<int>, IClock
    {
        public Task Wait() => Task.Delay(TimeSpan.FromSeconds(2), time);
    }

    public sealed class Cart : ReplicatedActor<CartState>, ICart
    {
        public async Task<string> Add(string item, bool refuses)
        {
            State.Items.Add(item);
            return refuses ? throw new ActorRefusedException("No.") : string.Join(',', State.Items);
        }

        public async Task<string> Replace(string item) => string.Join(',', (State = new([.. State.Items, item])).Items);

        public async Task<string> AddSlowly(string item)
        {
            var items = await Add(item, refuses: false);
            await Context.Get<IClock>("clock").Wait();
            return items;
        }

        protected override CartState NewState() => _defaults.First();
    }
}
