using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Rows;

/// <summary>Reads the orders with the highest totals, and compares each answer with the computed one.</summary>
internal abstract class TopOrders(int orders) : Workload
{
    protected const int Top = 20;

    private readonly (string, IndexedOrderState)[] _expected =
    [
        .. Enumerable.Range(0, orders).OrderByDescending(number => OrderState.TotalOf(number, changes: 1)).Take(Top)
            .Select(number => (OrderWrites.NameOf(number), IndexedOrderState.Of(number, changes: 1))),
    ];

    protected int Orders => orders;

    public override Task<LoadResult> ReadAsync(TimeSpan time) => RepeatAsync(
        callers: 1, time, async () => Require((await FindAsync()).SequenceEqual(_expected), "The top orders are wrong."));

    /// <summary>Returns their names and states.</summary>
    protected abstract Task<List<(string, IndexedOrderState)>> FindAsync();
}
