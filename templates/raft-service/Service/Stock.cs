using Raft.Actors.StateMachines;

namespace RaftApp;

/// <summary>A command. It stays in the log, so later versions must still read it, with the same meaning.</summary>
public sealed record ChangeStock(string Item, int By);

public sealed record ChangeResult(bool Accepted, long Count);

public sealed record GetCount(string Item);

/// <summary>The items' counts. Every node applies the same commands in the same order, and must reach the same state.</summary>
public sealed class Stock : RaftStateMachine<Dictionary<string, long>, ChangeStock, ChangeResult, GetCount, long>
{
    // An exception here would stop every node, so a refusal is a result.
    protected override ChangeResult Apply(CommandContext context, ChangeStock command)
    {
        var count = State.GetValueOrDefault(command.Item);
        if (count + command.By < 0) return new(Accepted: false, count);
        State[command.Item] = count + command.By;
        return new(Accepted: true, count + command.By);
    }

    protected override long Query(GetCount query) => State.GetValueOrDefault(query.Item);
}
