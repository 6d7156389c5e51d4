using Orleans.Concurrency;
using Orleans.Placement;
using Orleans.Transactions.Abstractions;

namespace Raft.Benchmarks.Calls;

/// <summary><see cref="Typed.IBankCustomer"/> on Orleans, where only a transaction can use a transactional state.</summary>
internal interface ICustomerGrain : IGrainWithStringKey
{
    [ReadOnly]
    [Transaction(TransactionOption.Create)]
    Task<long> BalanceAsync();

    [Transaction(TransactionOption.CreateOrJoin)]
    Task DepositAsync(long checking, long savings);

    [Transaction(TransactionOption.Create)]
    Task<long> WriteCheckAsync(long amount);

    [Transaction(TransactionOption.Create)]
    Task SendPaymentAsync(string to, long amount);

    [Transaction(TransactionOption.Create)]
    Task AmalgamateAsync(string to);
}

/// <summary>Each method uses the state once, so that no transaction has to upgrade a lock.</summary>
[Reentrant]
[RandomPlacement]
internal sealed class CustomerGrain([TransactionalState("accounts")] ITransactionalState<CustomerGrainState> accounts)
    : Grain, ICustomerGrain
{
    public Task<long> BalanceAsync() => accounts.PerformRead(state => state.Checking + state.Savings);

    public Task DepositAsync(long checking, long savings) => accounts.PerformUpdate(state =>
    {
        state.Checking += checking;
        state.Savings += savings;
    });

    public Task<long> WriteCheckAsync(long amount) => accounts.PerformUpdate(state =>
    {
        var charged = state.Checking + state.Savings < amount ? amount + 1 : amount;
        state.Checking -= charged;
        return charged;
    });

    public async Task SendPaymentAsync(string to, long amount)
    {
        await accounts.PerformUpdate(state => state.Checking -= amount);
        await GrainFactory.GetGrain<ICustomerGrain>(to).DepositAsync(amount, 0);
    }

    public async Task AmalgamateAsync(string to)
    {
        var total = await accounts.PerformUpdate(state =>
        {
            var both = state.Checking + state.Savings;
            (state.Checking, state.Savings) = (0, 0);
            return both;
        });
        await GrainFactory.GetGrain<ICustomerGrain>(to).DepositAsync(total, 0);
    }
}

/// <summary>The state of a customer.</summary>
[GenerateSerializer]
internal sealed class CustomerGrainState
{
    [Id(0)]
    public long Checking { get; set; }

    [Id(1)]
    public long Savings { get; set; }
}
