using Raft.ReplicatedActors;

namespace RaftApp;

/// <summary>A command. It takes effect once, and its caller gets the result when a majority has stored the outcome.</summary>
public sealed record ChangeStock(int By) : ICommand<ChangeResult>;

public sealed record ChangeResult(bool Accepted, long Count);

public sealed record GetCount : IQuery<long>;

public sealed record StockState(long Count = 0);

/// <summary>The stock of one item. The leader runs its commands one at a time, and three nodes store its state.</summary>
public sealed class Stock : ReplicatedActor<StockState>
{
    public ChangeResult Handle(ChangeStock command)
    {
        if (State.Count + command.By < 0) return new(Accepted: false, State.Count);
        State = State with { Count = State.Count + command.By };
        return new(Accepted: true, State.Count);
    }

    public long Handle(GetCount query) => State.Count;
}
