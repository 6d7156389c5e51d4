using System.Runtime.InteropServices;
using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Keys;

/// <summary>What the store knows of a key. The default is a key that does not exist.</summary>
/// <param name="Bytes">The value; an array, because that takes half the room of a memory.</param>
/// <param name="Revision">The index of its last put.</param>
/// <param name="CreateRevision">The index of its first put.</param>
/// <param name="Version">The number of its puts.</param>
/// <param name="Lease">Its lease; 0 for none.</param>
internal readonly record struct StoredKey(byte[] Bytes, long Revision, long CreateRevision, long Version, long Lease)
{
    public bool Exists => Bytes is not null;

    /// <summary>The lease as clients see it. Negative ids are reused, so they stay in the store.</summary>
    public long VisibleLease => Math.Max(Lease, 0);

    public static StoredKey Of(Item item) => new(
        ArrayOf(item.Value.Memory), item.Revision, item.CreateRevision == 0 ? item.Revision : item.CreateRevision,
        item.Overwrites + 1, item.Lease);

    /// <summary>Returns the key after a put.</summary>
    public StoredKey Overwritten(ReadOnlyMemory<byte> value, long revision, long lease) =>
        new(ArrayOf(value), revision, Exists ? CreateRevision : revision, Version + 1, lease);

    /// <summary>A key that was put once and has no lease is written as the releases without versions wrote it.</summary>
    public Item ToItem(string key) => new()
    {
        Key = key,
        Value = UnsafeByteOperations.UnsafeWrap(Bytes),
        Revision = Revision,
        CreateRevision = CreateRevision == Revision ? 0 : CreateRevision,
        Overwrites = Version - 1,
        Lease = Lease,
    };

    private static byte[] ArrayOf(ReadOnlyMemory<byte> value) =>
        MemoryMarshal.TryGetArray(value, out var segment) && segment.Count == segment.Array!.Length
            ? segment.Array
            : value.ToArray();
}
