using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>No field of an actor keeps what a transaction has done that was then undone.</summary>
public sealed class UndoneFieldTests
{
    public interface ITill : IActor
    {
        [Transaction]
        Task<int> Sell(bool refuses);

        [Transaction]
        Task<int> Count(bool refuses);

        [Transaction]
        Task Lock(string first, string second);

        [Transaction]
        Task Pay(string[] through, string payee);

        Task Pass(string[] through, string payee);

        Task<int> Add(int amount);
    }

    [Fact]
    public void A_block_of_numbers_whose_reservation_was_undone_is_not_handed_out() => Host().Test(async test =>
    {
        var (one, other) = (test.Actors.Get<ITill>("one"), test.Actors.Get<ITill>("other"));
        await Assert.ThrowsAsync<ActorRefusedException>(() => one.Sell(refuses: true));

        Assert.Equal((1, 101), (await one.Sell(refuses: false), await other.Sell(refuses: false)));
    });

    [Fact]
    public void A_transaction_that_refuses_before_any_command_keeps_its_fields() => Host().Test(async test =>
    {
        var till = test.Actors.Get<ITill>("one");
        await Assert.ThrowsAsync<ActorRefusedException>(() => till.Count(refuses: true));

        Assert.Equal(2, await till.Count(refuses: false));
    });

    [Theory]
    [InlineData("")]
    [InlineData("middle")]
    public void A_run_after_a_deadlock_does_not_take_its_work_for_done(string through) => Host().Test(async test =>
    {
        var older = test.Actors.Get<ITill>("older").Lock("a", "payer");
        await test.AdvanceAsync(TimeSpan.FromMilliseconds(500));

        await test.Actors.Get<ITill>("payer").Pay(through.Split(' ', StringSplitOptions.RemoveEmptyEntries), payee: "a");

        await older;
        Assert.Equal(5, await test.Actors.Get<ITill>("a").Add(0));
    });

    private static ActorSimulation Host() => Simulate.Actors(actors => actors.Add<Till>().PlaceBy<Till>(_ => "shop"));

    public sealed class Till(TimeProvider time) : ReplicatedActor<int>, ITill
    {
        [NotStored]
        private readonly HashSet<string> _paid = [];

        [NotStored]
        private (int Next, int End) _block;

        [NotStored]
        private int _calls;

        public async Task<int> Sell(bool refuses)
        {
            if (_block.Next == _block.End && await Context.Get<ITill>("numbers").Add(100) is var end) _block = (end - 100, end);
            return refuses ? throw new ActorRefusedException("No.") : ++_block.Next;
        }

        public async Task<int> Count(bool refuses) => ++_calls > 0 && refuses ? throw new ActorRefusedException("No.") : _calls;

        public async Task Lock(string first, string second)
        {
            await Context.Get<ITill>(first).Add(0);
            await Task.Delay(TimeSpan.FromSeconds(2), time);
            await Context.Get<ITill>(second).Add(0);
        }

        public Task Pay(string[] through, string payee) => Pass(through, payee);

        public async Task Pass(string[] through, string payee)
        {
            if (through is [var next, .. var rest]) await Context.Get<ITill>(next).Pass(rest, payee);
            else if (_paid.Add(payee)) await Context.Get<ITill>(payee).Add(5);
        }

        public async Task<int> Add(int amount) => State += amount;
    }
}
