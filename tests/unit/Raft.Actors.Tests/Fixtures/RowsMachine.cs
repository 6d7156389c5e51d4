using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A state for a store. Each command adds a row, and an answer counts them.</summary>
internal sealed class RowsMachine : StoredStateMachine
{
    public RowsMachine(int count)
    {
        for (var i = 0; i < count; i++) Add();
    }

    public override ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        Add();
        return default;
    }

    public override ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => TextMachine.Bytes($"{Table.Count} rows");

    private void Add() => Table.Set($"row {Table.Count}", new byte[100]);
}
