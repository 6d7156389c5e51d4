using Raft.Benchmarks.Typed;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;

namespace Raft.Benchmarks.Rows;

/// <summary>The top orders among actors.</summary>
internal sealed class TopOfActors(IActorClient actors, int orders) : TopOrders(orders)
{
    private StateQuery<IIndexedOrder, IndexedOrderState> ByTotal =>
        actors.States<IIndexedOrder, IndexedOrderState>().By(order => order.Total);

    public override Task FillAsync() => new OrderWrites(actors, Orders, hasIndexes: true).FillAsync();

    public override async Task CheckAsync(int writes) =>
        Require(await ByTotal.CountAsync() == Orders, "The index does not have each order once.");

    protected override async Task<List<(string, IndexedOrderState)>> FindAsync()
    {
        var top = new List<(string, IndexedOrderState)>(Top);
        await foreach (var found in ByTotal.Descending().Take(Top)) top.Add((found.Name, found.State));
        return top;
    }
}
