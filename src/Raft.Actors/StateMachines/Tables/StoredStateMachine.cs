using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;

namespace Raft.Actors.Tables;

/// <summary>
/// A state machine whose state may exceed memory. It keeps all of it in <see cref="Table"/>, and nothing in fields. The node then
/// takes the snapshots, moves a large state to disk, starts without reading it, and compares it with the other replicas.
/// </summary>
public abstract class StoredStateMachine : ICapturingStateMachine, ISizedStateMachine, ICanonicalStateMachine
{
    private readonly StateTables _tables = new();

    /// <summary>Creates a state machine with an empty table.</summary>
    protected StoredStateMachine() => Table = new StateTable(_tables);

    /// <summary>The characters of all keys, the bytes of all values, and 32 bytes for each row.</summary>
    public long StateBytes => Table.Bytes;

    /// <summary>The state.</summary>
    protected StateTable Table { get; }

    internal StoredState State => new(
        _tables,
        static () => JoinedCapture.Of(null),
        totals => (totals["rows"], totals["bytes"]) = (Table.Count, Table.Bytes),
        totals => (Table.Count, Table.Bytes) = (totals["rows"], totals["bytes"]));

    /// <inheritdoc/>
    public abstract ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command);

    /// <inheritdoc cref="IStateMachine.Query"/>
    public abstract ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query);

    /// <inheritdoc/>
    public virtual bool NeedsSpace(ReadOnlyMemory<byte> command) => true;

    /// <inheritdoc/>
    public IStateCapture Capture() => Table.Rows.Capture();

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are not a snapshot of a table.</exception>
    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst)
        {
            _tables.Clear();
            (Table.Count, Table.Bytes) = (0, 0);
        }

        while (SnapshotRecords.TryRead(TableRow.Parser, ref snapshot, out var row)) Table.Add(row.Key, row.Value.Memory);
        if (isLast && !snapshot.IsEmpty)
            throw new FormatException($"The snapshot of the table ends within a row: {snapshot.Length} bytes are left.");
    }

#pragma warning disable RAFT016 // The flag is what keeps a query from changing the rows.
    /// <inheritdoc/>
    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query)
    {
        Table.IsReadOnly = true;
        try
        {
            return Query(query);
        }
        finally
        {
            Table.IsReadOnly = false;
        }
    }
#pragma warning restore RAFT016
}
