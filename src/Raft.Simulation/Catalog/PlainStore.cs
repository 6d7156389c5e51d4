using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Simulation.Catalog;

/// <summary>
/// The key-value store without the leader tasks, whose messages would change the runs of recorded seeds.
/// </summary>
internal sealed class PlainStore : ICapturingStateMachine, ISizedStateMachine, ICanonicalStateMachine
{
    private readonly KeyValueStore _store = new();

    public long StateBytes => _store.StateBytes;

    public bool NeedsSpace(ReadOnlyMemory<byte> command) => _store.NeedsSpace(command);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => _store.Apply(context, command);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _store.Query(query);

    public IStateCapture Capture() => _store.Capture();

    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast) =>
        _store.RestoreNext(ref snapshot, isFirst, isLast);
}
