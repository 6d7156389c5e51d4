using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Testing;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Rows;

/// <summary>Changes random orders.</summary>
internal sealed class OrderWrites(IActorClient actors, int orders, bool hasIndexes) : Workload
{
    private const int Creators = 512;

    /// <summary>The names sort as the numbers do.</summary>
    public static string NameOf(int number) => $"order-{number:D8}";

    public override async Task FillAsync()
    {
        // The first call waits for the start of the group.
        await ChangeAsync(0);
        await ForEachAsync(Creators, orders - 1, number => ChangeAsync(number + 1));
    }

    public override Task<LoadResult> WriteAsync(int callers, TimeSpan time) =>
        RepeatAsync(callers, time, () => ChangeAsync(Random.Shared.Next(orders)));

    public override async Task CheckAsync(int writes)
    {
        var changes = hasIndexes
            ? (await CheckIndexesAsync()).Sum(state => state.Changes)
            : (await StatesOfAsync(actors.States<IPlainOrder, OrderState>())).Sum(state => state.Changes);
        Require(changes == orders + writes, $"The orders have {changes} changes, but {orders + writes} were answered.");
    }

    private static async Task<List<TState>> StatesOfAsync<TActor, TState>(StateQuery<TActor, TState> query)
    {
        var states = new List<TState>();
        await foreach (var found in query) states.Add(found.State);
        return states;
    }

    private Task ChangeAsync(int number) => hasIndexes
        ? actors.Get<IIndexedOrder>(NameOf(number)).Change(number)
        : actors.Get<IPlainOrder>(NameOf(number)).Change(number);

    /// <summary>Compares both indexes with the sorted states, and returns the states.</summary>
    private async Task<List<IndexedOrderState>> CheckIndexesAsync()
    {
        var all = actors.States<IIndexedOrder, IndexedOrderState>();
        var states = await StatesOfAsync(all);
        var (byTotal, byDue) = (await StatesOfAsync(all.By(o => o.Total)), await StatesOfAsync(all.By(o => o.Due)));
        Require(byTotal.SequenceEqual(states.OrderBy(o => o.Total)), "The index Total differs from the states.");
        Require(byDue.SequenceEqual(states.OrderBy(o => o.Due)), "The index Due differs from the states.");
        return states;
    }
}
