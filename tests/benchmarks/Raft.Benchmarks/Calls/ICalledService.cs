namespace Raft.Benchmarks.Calls;

/// <summary>The methods of the counters, the stateless worker and the bank's customers, in either system.</summary>
internal interface ICalledService
{
    Task AddAsync(string name);

    Task AddAfterAsync(string name, string next, string? last);

    Task ReadAsync(string name);

    Task ReadStaleAsync(string name);

    Task SumAsync(string name, int number);

    Task<int> QuoteAsync(int count);

    Task<long> BalanceAsync(string name);

    Task DepositAsync(string name, long checking, long savings);

    Task<long> WriteCheckAsync(string name, long amount);

    Task SendPaymentAsync(string name, string to, long amount);

    Task AmalgamateAsync(string name, string to);
}
