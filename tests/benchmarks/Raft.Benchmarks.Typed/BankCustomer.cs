using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

/// <summary>A customer of SmallBank, with a checking and a savings account.</summary>
internal interface IBankCustomer : IActor
{
    [ReadOnly]
    Task<long> Balance();

    Task Deposit(long checking, long savings);

    /// <summary>Returns what was charged: one more than the amount if both accounts together don't cover it.</summary>
    Task<long> WriteCheck(long amount);

    Task SendPayment(string to, long amount);

    /// <summary>Moves both balances to another customer's checking account.</summary>
    Task Amalgamate(string to);
}

/// <summary>The state of a customer.</summary>
internal sealed record Balances(long Checking = 0, long Savings = 0);

/// <inheritdoc cref="IBankCustomer"/>
internal sealed class BankCustomer : ReplicatedActor<Balances>, IBankCustomer
{
    private long Total => State.Checking + State.Savings;

    public async Task<long> Balance() => Total;

    public async Task Deposit(long checking, long savings) => State = new(State.Checking + checking, State.Savings + savings);

    public async Task<long> WriteCheck(long amount)
    {
        var charged = Total < amount ? amount + 1 : amount;
        State = State with { Checking = State.Checking - charged };
        return charged;
    }

    [Transaction]
    public async Task SendPayment(string to, long amount)
    {
        State = State with { Checking = State.Checking - amount };
        await Context.Get<IBankCustomer>(to).Deposit(amount, 0);
    }

    [Transaction]
    public async Task Amalgamate(string to)
    {
        var total = Total;
        State = new Balances();
        await Context.Get<IBankCustomer>(to).Deposit(total, 0);
    }
}
