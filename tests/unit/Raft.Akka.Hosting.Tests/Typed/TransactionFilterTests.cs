using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Protocol;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

public sealed class TransactionFilterTests
{
    public interface ISeat : IActor
    {
        [Transaction]
        Task Book(bool refuses);

        Task Take();

        Task<int> Add(int amount);

        [ReadOnly]
        Task<int> Count();

        [OneWay]
        Task Note();

        [Since(2)]
        Task Audit();
    }

    [Fact]
    public void The_calls_of_a_filter_join_the_transaction_even_if_its_handler_awaits_nothing() => Simulate
        .Actors(actors => actors.Add<Seat>().PlaceBy<Seat>(_ => "hall"))
        .Services(services => services.AddSingleton<IActorFilter, Counting>())
        .Test(async test =>
        {
            await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<ISeat>("desk").Book(refuses: true));
            await test.Actors.Get<ISeat>("desk").Book(refuses: false);

            Assert.Equal(1, await test.Actors.Get<ISeat>("taken").Add(0));
        });

    [Fact]
    public void The_filters_of_a_repeated_transaction_run_as_a_transaction_and_its_handler_does_not_run() => Simulate
        .Actors(actors => actors.Add<Seat>().PlaceBy<Seat>(_ => "hall"))
        .Services(services => services.AddSingleton<IActorFilter, Charging>())
        .Test(async test =>
        {
            var once = test.Actors.Get<ISeat>("desk").WithIdempotencyKey(new IdempotencyKey("k"));
            Task BookAs(string user)
            {
                RequestContext.Set("user", user);
                return once.Book(refuses: false);
            }

            await BookAs("ann");
            await Assert.ThrowsAsync<ActorRefusedException>(() => BookAs("stranger"));
            await BookAs("bob");

            Assert.Equal((2, 1), (await test.Actors.Get<ISeat>("charged").Add(0), await test.Actors.Get<ISeat>("a").Add(0)));
        });

    [Fact]
    public void They_have_no_effect_if_one_of_their_calls_needs_a_later_version() => Simulate
        .Actors(actors => actors.Add<Seat>().PlaceBy<Seat>(_ => "hall"))
        .Services(services => services.AddSingleton<IActorFilter, Charging>())
        .Test(async test =>
        {
            var once = test.Actors.Get<ISeat>("desk").WithIdempotencyKey(new IdempotencyKey("k"));
            RequestContext.Set("user", "ann");
            await once.Book(refuses: false);

            RequestContext.Set("user", "auditor");
            await Assert.ThrowsAsync<ActorRefusedException>(() => once.Book(refuses: false));

            Assert.Equal(1, await test.Actors.Get<ISeat>("charged").Add(0));
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_one_way_call_of_a_filter_is_sent_once_for_a_repeated_command(bool isTransaction) => Simulate
        .Actors(actors => actors.Add<Seat>().PlaceBy<Seat>(_ => "hall"))
        .Services(services => services.AddSingleton<IActorFilter, Noting>())
        .Test(async test =>
        {
            var once = test.Actors.Get<ISeat>("desk").WithIdempotencyKey(new IdempotencyKey("k"));
            foreach (var trace in "first second".Split(' '))
            {
                RequestContext.Set("trace", trace);
                await (isTransaction ? once.Book(refuses: false) : once.Take());
            }

            await test.AdvanceAsync(TimeSpan.FromSeconds(5));
            Assert.Equal(1, await test.Actors.Get<ISeat>("notes").Add(0));
        });

    [Fact]
    public void A_filter_can_not_list_within_a_transaction() => Simulate
        .Actors(actors => actors.Add<Seat>().PlaceBy<Seat>(_ => "hall"))
        .Services(services => services.AddSingleton<IActorFilter, Listing>())
        .Test(async test =>
        {
            var refusal = await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<ISeat>("desk").Book(false));

            Assert.Contains("a list of actors can't be a part", refusal.Message, StringComparison.Ordinal);
        });

    [Fact]
    public void A_filter_can_ask_actors_within_a_transaction() => Simulate
        .Actors(actors => actors.Add<Seat>().PlaceBy<Seat>(_ => "hall"))
        .Services(services => services.AddSingleton<IActorFilter, Asking>())
        .Test(async test =>
        {
            await test.Actors.Get<ISeat>("desk").Book(refuses: false);
            await test.Actors.Get<ISeat>("closed").Add(1);

            await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<ISeat>("desk").Book(refuses: false));
        });

    public sealed class Asking : IActorFilter
    {
        public async Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            if (message.Name == "a" && await message.Actors.Get<ISeat>("closed").Count() > 0)
                throw new ActorRefusedException("The hall is closed.");
            await proceed();
        }
    }

    public sealed class Listing : IActorFilter
    {
        public async Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            if (message.Name == "a"
                && await Record.ExceptionAsync(async () => await message.Actors.ListAsync<ISeat>().CountAsync()) is { } thrown)
                throw new ActorRefusedException(thrown.Message);
            await proceed();
        }
    }

    public sealed class Charging : IActorFilter
    {
        public async Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            if (message.Name == "desk")
            {
                await message.Actors.Get<ISeat>("charged").Add(1);
                if (RequestContext.Get("user") is "stranger") throw new ActorRefusedException("Not for you.");
                if (RequestContext.Get("user") is "auditor") await message.Actors.Get<ISeat>("audits").Audit();
            }

            await proceed();
        }
    }

    public sealed class Noting : IActorFilter
    {
        public async Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            await proceed();
            if (message.Name == "desk") await message.Actors.Get<ISeat>("notes").Note();
        }
    }

    public sealed class Counting : IActorFilter
    {
        public async Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            if (message.Method?.Name == nameof(ISeat.Take)) await message.Actors.Get<ISeat>("taken").Add(1);
            await proceed();
        }
    }

    public sealed class Seat : ReplicatedActor<int>, ISeat
    {
        public async Task Book(bool refuses)
        {
            await Context.Get<ISeat>("a").Take();
            if (refuses) throw new ActorRefusedException("No.");
        }

        public async Task Take() => State++;

        public async Task<int> Count() => State;

        public async Task Note() => State++;

        public async Task Audit() => State++;

        public async Task<int> Add(int amount) => State += amount;
    }
}
