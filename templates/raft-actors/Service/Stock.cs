namespace RaftApp;

/// <summary>The stock of one item, whose name is the actor's key.</summary>
public interface IStock : IActor
{
    /// <summary>A call takes effect once, and returns when a majority of the nodes has stored the outcome.</summary>
    Task<ChangeResult> Change(int by);

    [ReadOnly]
    Task<long> Count();
}

public sealed record ChangeResult(bool Accepted, long Count);

public sealed record StockState(long Count = 0);

/// <summary>It handles one change at a time, and its state is stored after each.</summary>
public sealed class Stock : ReplicatedActor<StockState>, IStock
{
    public async Task<ChangeResult> Change(int by)
    {
        if (State.Count + by < 0) return new(Accepted: false, State.Count);
        State = State with { Count = State.Count + by };
        return new(Accepted: true, State.Count);
    }

    public async Task<long> Count() => State.Count;
}
