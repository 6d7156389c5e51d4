using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>A row in memory or in the store. It is deleted if it has neither form of a value.</summary>
/// <typeparam name="TValue">The type of the values.</typeparam>
/// <param name="Key">The key.</param>
/// <param name="Value">The value of a row in memory.</param>
/// <param name="Stored">The value of a row in the store, which is decoded only if it is needed.</param>
internal readonly record struct MergedRow<TValue>(string Key, TValue? Value, byte[]? Stored)
    where TValue : struct
{
    public bool Exists => Value is not null || Stored is not null;
}

/// <summary>Some keys of a table.</summary>
/// <param name="First">The lowest key.</param>
/// <param name="End">The first key above them; null for no limit.</param>
/// <param name="IsDescending">Whether they are read from the highest down.</param>
internal readonly record struct KeyRange(string First, string? End = null, bool IsDescending = false)
{
    public static KeyRange All => new("");

    /// <summary>How many rows the reader is likely to take. Most want only the first.</summary>
    public int LikelyRows { get; init; }

    public static KeyRange WithPrefix(string prefix) => new(prefix, RowKey.After(prefix));

    public bool IsEmpty => End is not null && string.CompareOrdinal(First, End) >= 0;

    /// <summary>Returns the keys that are read after one.</summary>
    public KeyRange After(string key) => IsDescending
        ? this with { End = End is not null && string.CompareOrdinal(End, key) < 0 ? End : key }
        : this with { First = string.CompareOrdinal(First, key) > 0 ? First : key + '\0' };

    /// <summary>Whether a key that is not before the start of the range is still in it.</summary>
    public bool Reaches(string key) =>
        IsDescending ? string.CompareOrdinal(key, First) >= 0 : End is null || string.CompareOrdinal(key, End) < 0;
}

/// <summary>Reads the layers of a table and its rows in the store as one sequence.</summary>
internal static class RowMerge
{
    private const int MaxPageRows = 1024;

    /// <summary>Returns the newest row of each key in a range, also if that is deleted.</summary>
    /// <param name="layers">The layers, the oldest first.</param>
    /// <param name="stored">The rows of the range in the store; null for none.</param>
    /// <param name="range">The range.</param>
    public static IEnumerable<MergedRow<TValue>> Of<TValue>(
        IReadOnlyList<RowLayer<TValue>> layers, IEnumerable<StoreRow>? stored, KeyRange range)
        where TValue : struct
    {
        var rows = stored?.Select(static row => new MergedRow<TValue>(RowKey.Decode(row.Key), Value: null, row.Value));
        foreach (var layer in layers)
            rows = rows is null ? In(layer, range) : Over(In(layer, range), rows, range.IsDescending ? -1 : 1);
        return rows ?? [];
    }

    /// <summary>Reads a range from the store in growing pages, because a reader may stop at any row.</summary>
    public static IEnumerable<StoreRow> Scan(IStoreReader store, byte table, KeyRange range, bool isBulk)
    {
        var end = range.End is null ? [(byte)(table + 1)] : RowKey.Encode(table, range.End);
        var scan = new StoreScan(RowKey.Encode(table, range.First), end) { IsDescending = range.IsDescending, IsBulk = isBulk };
        var first = isBulk ? MaxPageRows : Math.Max(range.LikelyRows, 2);
        for (var (rows, read) = (first, 0L); scan is not null; rows = isBulk ? MaxPageRows : NextPageRows(rows, read))
        {
            read += rows;
            var page = store.Scan(scan with { MaxRows = rows });
            foreach (var row in page.Rows) yield return row;
            scan = page.Rest;
        }
    }

    /// <summary>
    /// A scan costs about as much as 64 rows. In pages of more than 256, the rows that a reader leaves unused cost more, so those
    /// grow slowly.
    /// </summary>
    private static int NextPageRows(int rows, long read) => Math.Min(4 * rows, (int)Math.Clamp(read / 2, 256, MaxPageRows));

    private static IEnumerable<MergedRow<TValue>> In<TValue>(RowLayer<TValue> layer, KeyRange range)
        where TValue : struct
    {
        foreach (var (key, value) in range.IsDescending ? layer.Rows.Before(range.End) : layer.Rows.From(range.First))
        {
            if (!range.Reaches(key)) yield break;
            yield return new MergedRow<TValue>(key, value, Stored: null);
        }
    }

    private static IEnumerable<MergedRow<TValue>> Over<TValue>(
        IEnumerable<MergedRow<TValue>> newerRows, IEnumerable<MergedRow<TValue>> olderRows, int direction)
        where TValue : struct
    {
        using var newer = newerRows.GetEnumerator();
        using var older = olderRows.GetEnumerator();
        var (hasNewer, hasOlder) = (newer.MoveNext(), older.MoveNext());
        while (hasNewer || hasOlder)
        {
            var order = !hasOlder ? -1 : !hasNewer ? 1 : direction * string.CompareOrdinal(newer.Current.Key, older.Current.Key);
            yield return order <= 0 ? newer.Current : older.Current;
            if (order <= 0) hasNewer = newer.MoveNext();
            if (order >= 0) hasOlder = older.MoveNext();
        }
    }
}
