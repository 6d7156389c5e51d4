using System.Buffers.Binary;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Tables;

/// <summary>A checkpoint is a snapshot whose only part names the state store that has the state.</summary>
internal static class Checkpoints
{
    /// <summary>Stands where a snapshot has the length of its first record, so that nobody can restore it as one.</summary>
    private const int NotALength = -3;

    public static SnapshotPart PartOf(long capture, LogIndex index, long store)
    {
        var bytes = new byte[sizeof(int) + sizeof(long)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, NotALength);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(sizeof(int)), store);
        return new SnapshotPart(capture, index, bytes, IsFirst: true, IsLast: true) { Store = store };
    }
}
