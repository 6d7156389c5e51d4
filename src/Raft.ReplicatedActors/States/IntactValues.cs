using System.IO.Hashing;

namespace Raft.ReplicatedActors.States;

/// <summary>Remembers, in 16 KiB, recent values of one type that this process reads as they were written. Thread-safe.</summary>
internal sealed class IntactValues
{
    /// <summary>Stands for the shape of the type itself.</summary>
    public const ulong OwnShape = 0;

    private readonly long[] _hashes = new long[2048];

    /// <param name="value">The bytes.</param>
    /// <param name="shape">The id of the shape that has written them.</param>
    public bool Contains(ReadOnlySpan<byte> value, ulong shape)
    {
        var hash = HashOf(value, shape);
        return Volatile.Read(ref SlotOf(hash)) == hash;
    }

    /// <inheritdoc cref="Contains"/>
    public void Add(ReadOnlySpan<byte> value, ulong shape)
    {
        var hash = HashOf(value, shape);
        Volatile.Write(ref SlotOf(hash), hash);
    }

    private static long HashOf(ReadOnlySpan<byte> value, ulong shape) => (long)(XxHash3.HashToUInt64(value) ^ shape);

    private ref long SlotOf(long hash) => ref _hashes[hash & (_hashes.Length - 1)];
}
