using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>A timer that names a method which is a transaction.</summary>
public sealed class TimerTransactionTests
{
    public interface IPurse : IActor
    {
        [Transaction]
        Task PayFee();

        Task Put(int amount);

        Task StartPaying(bool byLambda);

        [ReadOnly]
        Task<int> Amount();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_timer_runs_a_method_as_a_transaction_if_it_is_marked_as_one(bool byLambda) => Host().Test(async test =>
    {
        var purse = test.Actors.Get<IPurse>("k/a");
        await purse.Put(100);
        await purse.StartPaying(byLambda);

        await test.AdvanceAsync(TimeSpan.FromSeconds(10));

        Assert.Equal((10, 90), (await purse.Amount(), await test.Actors.Get<IPurse>("k/fees").Amount()));
    });

    [Fact]
    public void A_transaction_of_a_timer_fails_if_its_class_has_no_affinity_key() =>
        Simulate.Actors(actors => actors.Add<Unplaced>()).Test(async test =>
        {
            await test.Actors.Get<IUnplaced>("a").Start();

            await test.AdvanceAsync(TimeSpan.FromSeconds(2));

            Assert.Contains("PlaceBy<Unplaced>", Assert.Single(test.Failures).Message, StringComparison.Ordinal);
        });

    private static ActorSimulation Host() =>
        Simulate.Actors(actors => actors.Add<Purse>().PlaceBy<Purse>(name => name.Split('/')[0]));

    public interface IUnplaced : IActor
    {
        Task Start();
    }

    public sealed class Unplaced : ReplicatedActor<int>, IUnplaced
    {
        public async Task Start() => Context.StartTimer("once", TimeSpan.Zero, Timeout.InfiniteTimeSpan, TickAsync);

        [Transaction]
        private async Task TickAsync() => await Context.Get<IUnplaced>("b").Start();
    }

    public sealed class Purse : ReplicatedActor<int>, IPurse
    {
        public async Task PayFee()
        {
            var fees = Context.Get<IPurse>("k/fees");
            await fees.Put(await fees.Amount() + 30);
            State = State >= 30 ? State - 30 : throw new ActorRefusedException("No funds.");
        }

        public async Task Put(int amount) => State = amount;

        public async Task StartPaying(bool byLambda)
        {
            if (byLambda) Context.StartTimer("fee", TimeSpan.Zero, TimeSpan.FromSeconds(1), [Transaction] () => PayFee());
            else Context.StartTimer("fee", TimeSpan.Zero, TimeSpan.FromSeconds(1), PayFee);
        }

        public async Task<int> Amount() => State;
    }
}
