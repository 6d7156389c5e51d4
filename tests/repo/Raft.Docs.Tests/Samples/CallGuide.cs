using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples;

/// <summary>docs/actors/calls.md.</summary>
public sealed class CallGuide
{
    [Fact]
    public void The_examples_keep_the_rules_when_their_callers_are_lost() => Simulate
        .Actors(actors => actors.Add<Account>().Add<Order>())
        .Test(async test =>
        {
            var (order, ann, bob) = (test.Actors.Get<IOrder>("1"), Get("ann"), Get("bob"));
            IAccount Get(string name) => test.Actors.Get<IAccount>(name);
            await ann.Deposit(100);

            await test.LoseCallerAsync(() => order.Transfer("ann", "bob", 30));
            await test.LoseCallerAsync(() => order.Buy("ann", "apples"));
            await test.LoseCallerAsync(() => order.TransferOrUndo(ann, Get("closed"), 5));
            await order.Charge(1);

            Assert.Equal((60, 30), (await ann.Balance(), await bob.Balance()));
            Assert.Empty((await test.Messages.ListAsync()).Messages);
        });

    internal interface IAccount : IActor
    {
        Task Deposit(decimal amount);

        Task Withdraw(decimal amount);

        [ReadOnly]
        Task<decimal> Balance();
    }

    internal interface IOrder : IActor
    {
        Task Charge(decimal amount);

        Task Transfer(string from, string to, decimal amount);

        Task Buy(string buyer, string product);

        Task TransferOrUndo(IAccount payer, IAccount payee, decimal amount);
    }

    internal sealed class Account : ReplicatedActor<decimal>, IAccount
    {
        public async Task Deposit(decimal amount) =>
            State += Context.Name == "closed" ? throw new ActorRefusedException("The account is closed.") : amount;

        public async Task Withdraw(decimal amount) => State -= amount;

        public async Task<decimal> Balance() => State;
    }

    internal sealed class Order : ReplicatedActor<int>, IOrder
    {
        public async Task Charge(decimal amount)
        {
            var payments = new Provider();
            await Context.Once("charge", () => payments.ChargeAsync(amount, key: Context.NewGuid()));
        }

        public async Task Transfer(string from, string to, decimal amount)
        {
            await Context.Get<IAccount>(from).Withdraw(amount);
            await Context.Get<IAccount>(to).Deposit(amount);
        }

        public async Task Buy(string buyer, string product)
        {
            var prices = new Provider();
            var price = await Context.Once($"price of {product}", () => prices.GetAsync(product));
            await Context.Get<IAccount>(buyer).Withdraw(price);
        }

        public async Task TransferOrUndo(IAccount payer, IAccount payee, decimal amount)
        {
            await payer.Withdraw(amount);
            try
            {
                await payee.Deposit(amount);
            }
            catch (ActorRefusedException)
            {
                await payer.Deposit(amount);
            }
        }
    }

    private sealed class Provider
    {
        private readonly Dictionary<string, decimal> _prices = new() { ["apples"] = 10 };
        private readonly Dictionary<Guid, decimal> _charges = [];

        public async Task ChargeAsync(decimal amount, Guid key) => _charges[key] = amount;

        public async Task<decimal> GetAsync(string product) => _prices[product];
    }
}
