using Microsoft.Extensions.DependencyInjection;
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

    public sealed class Counting(IServiceProvider services) : IActorFilter
    {
        public async Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            if (message.Method?.Name == nameof(ISeat.Take))
                await services.GetRequiredService<IActorClient>().Get<ISeat>("taken").Add(1);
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

        public async Task<int> Add(int amount) => State += amount;
    }
}
