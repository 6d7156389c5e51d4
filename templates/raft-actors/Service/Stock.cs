using Raft.ReplicatedActors;

namespace RaftApp;

/// <summary>A command. It stays in the log, so later versions must still read it, with the same meaning.</summary>
public sealed record ChangeStock(int By) : ICommand<ChangeResult>;

public sealed record ChangeResult(bool Accepted, long Count);

public sealed record GetCount : IQuery<long>;

public sealed record StockState(long Count = 0);

/// <summary>The stock of one item. Every node runs the same handlers in the same order, and must reach the same state.</summary>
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
