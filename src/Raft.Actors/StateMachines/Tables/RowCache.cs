using System.IO.Hashing;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Raft.Actors.Tables;

/// <summary>
/// Decides which rows of a store the tables of a state machine keep as objects. A row displaces the oldest one only if it is
/// large or read twice in a while, so that reads all over a large state leave no garbage in the old generation.
/// </summary>
internal sealed class RowCache
{
    /// <summary>Such a row takes long to copy.</summary>
    private const int LargeBytes = 16 * 1024;
    private const int BytesPerSlot = 512;
    private const int MaxSlots = 1 << 20;

    private readonly Queue<(ICachedRows Table, string Key)> _rows = new();

    /// <summary>The hashes of the keys that were read last.</summary>
    private int[] _seen = [];
    private long _bytes;

    /// <summary>The memory for the rows of all tables, in bytes.</summary>
    public long MaxBytes { get; set; }

    /// <summary>Notes that a row was read from the store, and returns whether to keep it.</summary>
    public bool Accepts(byte table, string key, long bytes)
    {
        if (bytes >= LargeBytes || _bytes + bytes <= MaxBytes) return bytes <= MaxBytes;
        var slots = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(MaxBytes / BytesPerSlot, 16, MaxSlots));
        if (_seen.Length != slots) _seen = new int[slots];

        // A string's own hash differs in each process, and so would a simulation.
        var hash = (int)XxHash3.HashToUInt64(MemoryMarshal.AsBytes(key.AsSpan()), seed: table);
        var former = _seen[hash & (slots - 1)];
        _seen[hash & (slots - 1)] = hash;
        return former == hash && bytes <= MaxBytes;
    }

    public void OnAdded(ICachedRows table, string key, long bytes)
    {
        _rows.Enqueue((table, key));
        OnGrown(bytes);
    }

    public void OnGrown(long bytes)
    {
        for (_bytes += bytes; _bytes > MaxBytes && _rows.TryDequeue(out var oldest);) _bytes -= oldest.Table.Evict(oldest.Key);
    }

    public void Clear()
    {
        while (_rows.TryDequeue(out var row)) _bytes -= row.Table.Evict(row.Key);
    }
}

/// <summary>The rows of one table in a <see cref="RowCache"/>.</summary>
internal interface ICachedRows
{
    /// <returns>The bytes that the row had.</returns>
    long Evict(string key);
}
