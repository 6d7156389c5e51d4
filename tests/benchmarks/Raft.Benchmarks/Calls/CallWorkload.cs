using Raft.Benchmarks.Typed;

namespace Raft.Benchmarks.Calls;

/// <summary>What each caller does again and again.</summary>
/// <param name="Name">The name in the option and in the table.</param>
/// <param name="Call">Makes one call, given the service, its bank and the number of the caller in its process.</param>
/// <param name="Counters">The number of counters that it needs.</param>
/// <param name="UsesBank">Whether it needs the customers.</param>
internal sealed record CallWorkload(
    string Name, Func<ICalledService, SmallBank, int, Task> Call, int Counters = TallyNames.Count, bool UsesBank = false)
{
    private static readonly Zipf Skew = new(TallyNames.Count);

    /// <summary>The workloads that are compared with Orleans.</summary>
    public static readonly CallWorkload[] OfCluster =
    [
        new("reads", (service, _, _) => service.ReadAsync(TallyNames.Of(Any()))),
        new("ten", (service, _, _) => SumAsync(service, Any())),
        new("stale", (service, _, _) => service.ReadStaleAsync(TallyNames.Of(Any()))),
        new("mixed", (service, _, _) => MostlyReadAsync(service, TallyNames.Of(Skew.Next()))),
        new("writes", (service, _, _) => service.AddAsync(TallyNames.Of(Any()))),
        new("chain", (service, _, _) => ChainAsync(service, Any()), Counters: 3 * TallyNames.Count),
        new("hot", (service, _, _) => service.AddAfterAsync("hot", TallyNames.Of(Any()), last: null)),
        new("smallbank", (_, bank, _) => bank.CallAsync(), Counters: 0, UsesBank: true),
    ];

    /// <summary>The workloads that are compared with each other. No two callers share a customer.</summary>
    public static readonly CallWorkload[] OfOneNode =
    [
        new("commands", (_, bank, caller) => bank.DepositAsync(2 * caller, 1, 0), Counters: 0, UsesBank: true),
        new(
            "transactions", (_, bank, caller) => bank.SendPaymentAsync(2 * caller, (2 * caller) + 1, 1),
            Counters: 0, UsesBank: true),
    ];

    public static readonly CallWorkload OfWorker =
        new("worker", (service, _, caller) => service.QuoteAsync(caller), Counters: 0);

    /// <summary>An order names a workload by its index here.</summary>
    public static readonly CallWorkload[] All = [.. OfCluster, .. OfOneNode, OfWorker];

    /// <summary>The name in the help.</summary>
    public override string ToString() => Name;

    private static int Any() => Random.Shared.Next(TallyNames.Count);

    private static Task SumAsync(ICalledService service, int number) => service.SumAsync(TallyNames.Of(number), number);

    private static Task MostlyReadAsync(ICalledService service, string name) =>
        Random.Shared.Next(10) == 0 ? service.AddAsync(name) : service.ReadAsync(name);

    private static Task ChainAsync(ICalledService service, int number) =>
        service.AddAfterAsync(TallyNames.Of(3 * number), TallyNames.Of((3 * number) + 1), TallyNames.Of((3 * number) + 2));
}
