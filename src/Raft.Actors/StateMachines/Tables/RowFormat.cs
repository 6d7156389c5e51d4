using System.Buffers;
using System.Buffers.Binary;

namespace Raft.Actors.Tables;

/// <summary>
/// How a table stores its values. Those of a table that snapshots contain are stored as they appear there, so that a snapshot can
/// be read from a store without a state machine. Any thread may call the functions.
/// </summary>
/// <typeparam name="TValue">The type of the values, which must not change themselves.</typeparam>
/// <param name="Write">Writes the value of a key.</param>
/// <param name="Read">Reads what was written. The value may keep the array.</param>
/// <param name="SizeOf">Cheaply returns about how many bytes a value has.</param>
internal sealed record RowFormat<TValue>(
    Action<IBufferWriter<byte>, string, TValue> Write, Func<byte[], TValue> Read, Func<TValue, long> SizeOf)
    where TValue : struct
{
    /// <summary>About the memory of a row besides its key and its value.</summary>
    private const int RowOverhead = 96;

    /// <summary>Returns about the memory of a row, whose value is null if it is deleted.</summary>
    public long MemoryOf(string key, TValue? value) =>
        RowOverhead + (sizeof(char) * key.Length) + (value is { } there ? SizeOf(there) : 0);
}

/// <summary>The formats of indexes.</summary>
internal static class RowFormats
{
    /// <summary>For an index whose keys say everything.</summary>
    public static RowFormat<bool> None { get; } = new(static (_, _, _) => { }, static _ => true, static _ => 0);

    public static RowFormat<long> Number { get; } =
        new(static (row, _, number) => WriteNumbers(row, number), static row => NumberAt(row, 0), static _ => sizeof(long));

    /// <summary>Changes a count, of which a missing row is 0, and returns it.</summary>
    public static long Add(this StoredMap<long> counts, string key, int change)
    {
        var count = (counts.Find(key) ?? 0) + change;
        if (count == 0) counts.Remove(key);
        else counts.Set(key, count);
        return count;
    }

    public static void WriteNumbers(IBufferWriter<byte> row, params ReadOnlySpan<long> numbers)
    {
        foreach (var number in numbers)
        {
            BinaryPrimitives.WriteInt64LittleEndian(row.GetSpan(sizeof(long)), number);
            row.Advance(sizeof(long));
        }
    }

    public static long NumberAt(byte[] row, int position) =>
        BinaryPrimitives.ReadInt64LittleEndian(row.AsSpan(position * sizeof(long)));
}
