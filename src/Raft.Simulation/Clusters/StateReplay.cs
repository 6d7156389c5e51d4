using System.Buffers;
using System.Buffers.Binary;
using Raft.Actors.Execution;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;
using Raft.Actors.Tables;
using Raft.Simulation.Checks;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>
/// A snapshot contains the state that the committed commands up to it produce (Raft §7): a separate state machine, which is
/// never restored, applies all of them and writes the same bytes.
/// </summary>
/// <param name="workload">Creates state machines.</param>
internal sealed class StateReplay(Workload workload)
{
    public const string Name = "snapshots equal a replay";

    private readonly List<(CommandContext Context, ReadOnlyMemory<byte> Command)> _commands = [];
    private IStateMachine _machine = workload.CreateStateMachine();
    private Outbox _outbox = new();
    private int _replayed;

    public long Examined { get; private set; }

    /// <summary>Whether a scenario lets state machines diverge on purpose.</summary>
    public bool IsOff { get; set; }

    /// <summary>That of its state machine, which is there even while no node runs.</summary>
    public MachineCodec Codec => field ??= MachineCodec.Of(_machine);

    /// <summary>Returns the commands that were applied up to an entry.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> CommandsUpTo(LogIndex index) =>
        _commands.Where(one => one.Context.Index <= index).Select(one => one.Command);

    public void OnApplied(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (_commands.Count > 0 && context.Index <= _commands[^1].Context.Index) return;

        // A command may read the outbox, which the node goes on changing.
        var effects = context.Outbox?.All ?? [];
        if (!effects.SequenceEqual(_outbox.All)) (_outbox = new Outbox()).Restore([.. effects], isFirst: true);
        _commands.Add((context.Again(_outbox), command));
    }

    /// <summary>Applies the commands after one entry, and up to another.</summary>
    public void ApplyTo(IStateMachine machine, LogIndex after, LogIndex to)
    {
        foreach (var (context, command) in _commands.Where(one => one.Context.Index > after && one.Context.Index <= to))
            machine.Apply(context.Again(), command);
    }

    /// <param name="node">The node that wrote or read the snapshot.</param>
    /// <param name="lastCommand">The index of the last command in it.</param>
    /// <param name="snapshot">Its bytes.</param>
    public Violation? Compare(NodeView node, LogIndex lastCommand, ReadOnlySpan<byte> snapshot)
    {
        if (IsOff) return null;
        Examined++;
        if (_replayed > 0 && _commands[_replayed - 1].Context.Index > lastCommand)
            (_machine, _replayed) = (workload.CreateStateMachine(), 0);
        while (_replayed < _commands.Count && _commands[_replayed].Context.Index <= lastCommand)
        {
            _machine.Apply(_commands[_replayed].Context.Again(), _commands[_replayed].Command);
            _replayed++;
        }

        var expected = new ArrayBufferWriter<byte>();
        _machine.TakeSnapshot(expected);
        return expected.WrittenSpan.SequenceEqual(snapshot)
            ? null
            : new Violation(
                Name,
                "Raft §7, dissertation §5.1",
                $"the commands up to index {lastCommand} lead to a state of {expected.WrittenCount} bytes",
                $"{node} has another one of {snapshot.Length} bytes after them");
    }

    /// <summary>The same holds for a state store, and for its indexes, its totals and its sum of hashes.</summary>
    public Violation? Compare(NodeView node, IStoreReader store, StoreCommit record)
    {
        IReadOnlyList<StoreRow> Read(StoreScan range) => store.Scan(range with { MaxBytes = int.MaxValue }).Rows;
        var rows = Read(new StoreScan([StateTables.FirstIndex], [OwnTables.Sessions]));
        var snapshot = new ReadOnlySequence<byte>([.. CommitRows.Snapshot.SelectMany(Read).SelectMany(row => row.Value)]);
        var length = snapshot.Length;
        while (SnapshotFormat.ReadSessions(ref snapshot)!.HasMore)
        {
        }

        var bytes = snapshot.ToArray();
        var lastCommand = new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(bytes));
        if (Compare(node, lastCommand, bytes.AsSpan(sizeof(long))) is var violation && (violation is not null || IsOff))
            return violation;

        var (expected, totals, sums) = (Capabilities.Of(_machine).Stored!, new Dictionary<string, long>(), new RowSums());
        var frozen = expected.Tables.Freeze();
        StoreChange[] all = [.. frozen.Changes];
        frozen.Release(areStored: false);
        expected.Summarize(new Actors.Tables.Totals(totals));
        foreach (var row in all) sums.Apply(row, before: null);
        var differs = !all.Where(row => IsOfIndex(row.Key)).Select(row => TextOf(row.Key, row.Value!))
                .SequenceEqual(rows.Select(row => TextOf(row.Key, row.Value))) ? "indexes"
            : !totals.ToHashSet().SetEquals(record.Totals) ? "totals"
            : (sums.Bytes, sums.Hash, length) != (record.RowBytes, record.RowHash, record.SnapshotBytes()) ? "sums"
            : _commands.Exists(one => one.Context.Index > lastCommand && one.Context.Index.Value <= record.Index) ? "entries"
            : null;
        return differs is null ? null : new Violation(
            Name,
            "docs/design/state-store.md",
            $"the state store of {node} has the state after entry {record.Index}",
            $"its {differs} are not those of a replay");
    }

    private static bool IsOfIndex(byte[] key) => key[0] >= StateTables.FirstIndex;

    private static string TextOf(byte[] key, byte[] value) => $"{Convert.ToHexString(key)} {Convert.ToHexString(value)}";
}
