using System.Buffers;
using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>Snapshots of the store: its keys in order, each with value and revision.</summary>
public sealed partial class KeyValueStore
{
    /// <inheritdoc/>
    public IStateCapture Capture() => _values.Capture(Write);

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are not a snapshot of the key-value store.</exception>
    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst) Clear();
        while (SnapshotRecords.TryRead(Item.Parser, ref snapshot, out var item)) Restore(item);

        if (isLast && !snapshot.IsEmpty)
            throw new FormatException($"The snapshot of the store ends within a key: {snapshot.Length} bytes are left.");
    }

    private void Clear()
    {
        _values.Clear();
        StateBytes = 0;
    }

    private void Restore(Item item)
    {
        if (item.Key.Length == 0) return;
        _values.Set(item.Key, new Value(item.Value.Memory, item.Revision));
        StateBytes += BytesOf(item.Key, item.Value.Length);
    }

    private static int Write(IBufferWriter<byte> snapshot, string key, Value value)
    {
        var item = new Item { Key = key, Value = UnsafeByteOperations.UnsafeWrap(value.Bytes), Revision = value.Revision };
        SnapshotRecords.Write(snapshot, item);
        return key.Length + value.Bytes.Length;
    }
}
