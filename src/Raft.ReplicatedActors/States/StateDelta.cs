using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;

namespace Raft.ReplicatedActors.States;

/// <summary>The difference between two states, for any codec. The log keeps it, so its format never changes.</summary>
/// <remarks>
/// The XXH3 of the new state (8 bytes, little-endian), the lengths of the old and the new state, and then the pieces of the new
/// one. A piece begins with twice its length, plus 1 if it is a copy. A copy continues with its offset in the old state, any
/// other piece with its bytes. Numbers are varints, as in Protobuf.
/// </remarks>
internal static class StateDelta
{
    /// <summary>A shorter copy takes more room than its bytes.</summary>
    internal const int MinCopy = 8;

    private const int HashBytes = sizeof(ulong);

    /// <summary>Returns what turns one state into another; null if that is not smaller than <paramref name="after"/>.</summary>
    public static byte[]? Create(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        if (before.Length < MinCopy || after.Length <= 2 * HashBytes) return null;
        var delta = new ArrayBufferWriter<byte>();
        BinaryPrimitives.WriteUInt64LittleEndian(delta.GetSpan(HashBytes), XxHash3.HashToUInt64(after.Span));
        delta.Advance(HashBytes);
        WriteNumber(delta, (uint)before.Length);
        WriteNumber(delta, (uint)after.Length);
        var written = 0;
        foreach (var run in CommonRuns.Find(before.Span, after.Span))
        {
            WriteBytes(delta, after.Span[written..run.After]);
            WriteNumber(delta, ((uint)run.Length << 1) | 1);
            WriteNumber(delta, (uint)run.Before);
            written = run.After + run.Length;
        }

        if (delta.WrittenCount >= written) return null;
        WriteBytes(delta, after.Span[written..]);
        return delta.WrittenCount < after.Length ? delta.WrittenSpan.ToArray() : null;
    }

    /// <summary>Returns the state that <see cref="Create"/> was given as the new one.</summary>
    /// <exception cref="FormatException">The difference is damaged, or belongs to another state.</exception>
    public static byte[] Apply(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> delta)
    {
        if (delta.Length < HashBytes) throw Damaged("it is too short");
        var pieces = delta.Span[HashBytes..];
        var expected = ReadNumber(ref pieces);
        if (expected != before.Length) throw Damaged($"it is for {expected} bytes, and the state has {before.Length}");
        var length = ReadNumber(ref pieces);

        // The pieces are counted first, so that a damaged length allocates nothing.
        var sum = 0L;
        for (var rest = pieces; !rest.IsEmpty;) sum += ReadPiece(ref rest, before.Span).Length;
        if (sum != length || length > Array.MaxLength) throw Damaged($"it has {sum} bytes instead of {length}");

        var after = GC.AllocateUninitializedArray<byte>((int)length);
        for (var at = 0; !pieces.IsEmpty;)
        {
            var piece = ReadPiece(ref pieces, before.Span);
            piece.CopyTo(after.AsSpan(at));
            at += piece.Length;
        }

        return XxHash3.HashToUInt64(after) == BinaryPrimitives.ReadUInt64LittleEndian(delta.Span)
            ? after
            : throw Damaged("the result has another hash");
    }

    private static ReadOnlySpan<byte> ReadPiece(scoped ref ReadOnlySpan<byte> delta, ReadOnlySpan<byte> before)
    {
        var head = ReadNumber(ref delta);
        var length = head >> 1;
        if ((head & 1) == 1)
        {
            var offset = ReadNumber(ref delta);
            return offset + length <= before.Length
                ? before.Slice((int)offset, (int)length)
                : throw Damaged("it copies from beyond the state");
        }

        if (length > delta.Length) throw Damaged("it ends within a piece");
        var bytes = delta[..(int)length];
        delta = delta[(int)length..];
        return bytes;
    }

    private static long ReadNumber(scoped ref ReadOnlySpan<byte> delta)
    {
        var number = 0L;
        for (var i = 0; i < Math.Min(5, delta.Length); i++)
        {
            number |= (long)(delta[i] & 0x7F) << (7 * i);
            if (delta[i] >= 0x80) continue;
            delta = delta[(i + 1)..];
            return number;
        }

        throw Damaged("a number has no end");
    }

    private static void WriteBytes(ArrayBufferWriter<byte> delta, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return;
        WriteNumber(delta, (uint)bytes.Length << 1);
        delta.Write(bytes);
    }

    private static void WriteNumber(ArrayBufferWriter<byte> delta, uint number)
    {
        var bytes = delta.GetSpan(5);
        var count = 0;
        for (; number >= 0x80; number >>= 7) bytes[count++] = (byte)(number | 0x80);
        bytes[count++] = (byte)number;
        delta.Advance(count);
    }

    private static FormatException Damaged(string why) => new($"The difference does not fit the actor's state: {why}.");
}
