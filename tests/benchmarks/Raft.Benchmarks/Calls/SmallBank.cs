namespace Raft.Benchmarks.Calls;

/// <summary>The callers of SmallBank in one process, who keep count of the money that they bring and take.</summary>
internal sealed class SmallBank(ICalledService service)
{
    public const int Customers = 1000;

    private const int OpeningBalance = 10_000, MaxAmount = 100;

    private long _paidIn, _inDoubt;

    /// <summary>The acknowledged deposits less the acknowledged checks.</summary>
    public long PaidIn => Interlocked.Read(ref _paidIn);

    /// <summary>The amounts of failed deposits and checks, which may have taken effect. No transfer changes the total.</summary>
    public long InDoubt => Interlocked.Read(ref _inDoubt);

    public Task OpenAsync(int customer) => DepositAsync(customer, OpeningBalance, OpeningBalance);

    /// <summary>Makes a random one of the six calls.</summary>
    public Task CallAsync()
    {
        var random = Random.Shared;
        var (one, amount) = (random.Next(Customers), 1 + random.Next(MaxAmount));
        var other = (one + random.Next(1, Customers)) % Customers;

        // Locks are taken in one order, because Orleans ends a deadlock only by a timeout.
        var (first, second) = (Math.Min(one, other), Math.Max(one, other));
        return random.Next(100) switch
        {
            < 15 => service.BalanceAsync(NameOf(one)),
            < 30 => DepositAsync(one, checking: amount, savings: 0),
            < 45 => DepositAsync(one, checking: 0, savings: amount),
            < 60 => WriteCheckAsync(one, amount),
            < 75 => service.AmalgamateAsync(NameOf(first), NameOf(second)),
            _ => SendPaymentAsync(first, second, first == one ? amount : -amount),
        };
    }

    public Task SendPaymentAsync(int from, int to, long amount) => service.SendPaymentAsync(NameOf(from), NameOf(to), amount);

    public async Task DepositAsync(int customer, long checking, long savings)
    {
        Interlocked.Add(ref _inDoubt, checking + savings);
        await service.DepositAsync(NameOf(customer), checking, savings);
        Interlocked.Add(ref _paidIn, checking + savings);
        Interlocked.Add(ref _inDoubt, -(checking + savings));
    }

    /// <summary>Returns the money of all customers. No load may run meanwhile.</summary>
    public async Task<long> TotalAsync()
    {
        long total = 0;
        foreach (var some in Enumerable.Range(0, Customers).Select(NameOf).Chunk(50))
            total += (await Task.WhenAll(some.Select(service.BalanceAsync))).Sum();
        return total;
    }

    private async Task WriteCheckAsync(int customer, long amount)
    {
        var withPenalty = amount + 1;
        Interlocked.Add(ref _inDoubt, withPenalty);
        var charged = await service.WriteCheckAsync(NameOf(customer), amount);
        Interlocked.Add(ref _paidIn, -charged);
        Interlocked.Add(ref _inDoubt, -withPenalty);
    }

    private static string NameOf(int customer) => $"customer {customer}";
}
