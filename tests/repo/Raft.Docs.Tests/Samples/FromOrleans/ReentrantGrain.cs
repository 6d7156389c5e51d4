using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples.FromOrleans;

/// <summary>docs/from-orleans.md: what replaces each use of reentrancy.</summary>
public sealed class ReentrantGrain
{
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(10);

    private static ActorSimulation Shipping => Simulate.Actors(actors => actors.Add<Parcel>().Add<Booking>())
        .Services(services => services.AddSingleton<Carrier>());

    [Fact]
    public void A_query_is_answered_while_a_command_waits_for_an_outside_call() => Shipping.Test(async test =>
    {
        var (parcel, start) = (test.Actors.Get<IParcel>("1"), test.UtcNow);

        var quoted = parcel.Quote();
        Assert.Equal(0, (await parcel.Read()).Price);
        Assert.Equal(0, (await parcel.Read()).Price);
        Assert.InRange(test.UtcNow - start, TimeSpan.Zero, Slow / 10);

        await quoted;
        Assert.Equal(5, (await parcel.Read()).Price);
        Assert.True(test.UtcNow - start >= Slow);
    });

    [Fact]
    public void A_command_is_handled_while_another_actor_waits_for_the_outside_call() => Shipping.Test(async test =>
    {
        var (parcel, start) = (test.Actors.Get<IParcel>("1"), test.UtcNow);

        await parcel.Ship();
        await parcel.Annotate("fragile");

        Assert.Equal(new ParcelState(Note: "fragile"), await parcel.Read());
        Assert.InRange(test.UtcNow - start, TimeSpan.Zero, Slow / 10);
    });

    [Fact]
    public void The_answer_of_the_outside_call_comes_back_through_failovers() => Shipping
        .WithFailovers(new SeedRange(1, 2))
        .Test(async test =>
        {
            var parcel = test.Actors.Get<IParcel>("1");

            await parcel.Ship();
            await parcel.Annotate("fragile");
            await test.AdvanceAsync(3 * Slow);

            Assert.Equal(new ParcelState(Note: "fragile", Label: "label of 1"), await parcel.Read());
        });

    [Fact]
    public void A_cycle_of_a_query_and_a_one_way_call_takes_effect_once_through_failovers() => Simulate
        .Actors(actors => actors.Add<Player>().Add<Game>())
        .WithFailovers(new SeedRange(1, 2))
        .Test(async test =>
        {
            var (ann, game) = (test.Actors.Get<IPlayer>("ann"), test.Actors.Get<IGame>("chess"));

            for (var round = 0; round < 4; round++)
            {
                await ann.Play(game);
                await test.SettleAsync();
            }

            Assert.Equal(1 + 2 + 4 + 8, await ann.Score());
            Assert.Empty(test.Failures);
        });

    internal sealed record ParcelState(decimal Price = 0, string? Note = null, string? Label = null);

    internal interface IParcel : IActor
    {
        Task Quote();

        Task Ship();

        Task Annotate(string note);

        [OneWay]
        Task Booked(string label);

        [ReadOnly]
        Task<ParcelState> Read();
    }

    internal sealed class Parcel(Carrier carrier) : ReplicatedActor<ParcelState>, IParcel
    {
        public async Task Quote() => State = State with { Price = await carrier.QuoteAsync() };

        public async Task Annotate(string note) => State = State with { Note = note };

        public async Task<ParcelState> Read() => State;

        protected override ParcelState NewState() => new();

        public Task Ship() => Context.Get<IBooking>(Context.Name).Book(this);

        public async Task Booked(string label) => State = State with { Label = label };
    }

    internal interface IBooking : IActor
    {
        [OneWay]
        Task Book(IParcel parcel);
    }

    internal sealed class Booking(Carrier carrier) : ReplicatedActor<int>, IBooking
    {
        public async Task Book(IParcel parcel) => await parcel.Booked(await carrier.BookAsync(key: Context.Name));
    }

    internal sealed class Carrier(TimeProvider time)
    {
        public async Task<decimal> QuoteAsync()
        {
            await Task.Delay(Slow, time);
            return 5;
        }

        public async Task<string> BookAsync(string key)
        {
            await Task.Delay(Slow, time);
            return $"label of {key}";
        }
    }

    internal interface IGame : IActor
    {
        Task Move(IPlayer player);
    }

    internal interface IPlayer : IActor
    {
        Task Play(IGame game);

        [ReadOnly]
        Task<int> Score();

        [OneWay]
        Task Award(int points);
    }

    internal sealed class Player : ReplicatedActor<int>, IPlayer
    {
        public Task Play(IGame game) => game.Move(this);

        public async Task<int> Score() => State;

        public async Task Award(int points) => State += points;
    }

    internal sealed class Game : ReplicatedActor<int>, IGame
    {
        public async Task Move(IPlayer player) => await player.Award(await player.Score() + 1);
    }
}
