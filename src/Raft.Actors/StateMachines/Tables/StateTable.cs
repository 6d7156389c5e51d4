using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;

namespace Raft.Actors.Tables;

/// <summary>
/// The rows of a <see cref="StoredStateMachine"/>: values by their keys, in the ordinal order of the keys. Use it only within
/// <c>Apply</c> and <c>Query</c>, and change it only within <c>Apply</c>. Never catch an <see cref="IOException"/> of it: the
/// node restarts, and the command has no effect until it is applied again.
/// </summary>
public sealed class StateTable
{
    /// <summary>Maximum length of a key in characters.</summary>
    public const int MaxKeyLength = 4096;

    /// <summary>About what a row takes besides its key and its value, so that empty values count, too.</summary>
    private const int RowOverhead = 32;

    private const int PageRows = 64;

    private static readonly RowFormat<ReadOnlyMemory<byte>> Format = new(
        static (row, key, value) =>
            SnapshotRecords.Write(row, new TableRow { Key = key, Value = UnsafeByteOperations.UnsafeWrap(value) }),
        static row => SnapshotRecords.Read(TableRow.Parser, row).Value.Memory,
        static value => value.Length);

    internal StateTable(StateTables tables) => Rows = tables.Add(1, Format);

    /// <summary>The number of rows.</summary>
    public long Count { get; internal set; }

    internal long Bytes { get; set; }

    internal StoredMap<ReadOnlyMemory<byte>> Rows { get; }

    /// <summary>Whether a query is being answered, whose changes would reach only this replica.</summary>
    internal bool IsReadOnly { get; set; }

    /// <summary>Returns the value of a key; null if it has none.</summary>
    /// <param name="key">The key.</param>
    public ReadOnlyMemory<byte>? Find(string key) => Rows.Find(key ?? throw new ArgumentNullException(nameof(key)));

    /// <summary>Gives a key a value.</summary>
    /// <param name="key">The key: valid Unicode of at most <see cref="MaxKeyLength"/> characters.</param>
    /// <param name="value">The value, which is copied.</param>
    /// <exception cref="ArgumentException">The key is not valid; check it with <see cref="IsValidKey"/>.</exception>
    public void Set(string key, ReadOnlySpan<byte> value)
    {
        if (!IsValidKey(key))
            throw new ArgumentException($"A key must be valid Unicode of at most {MaxKeyLength} characters.", nameof(key));
        Subtract(key);
        Add(key, value.ToArray());
    }

    /// <summary>Removes a key.</summary>
    /// <param name="key">The key.</param>
    /// <returns>Whether it had a value.</returns>
    public bool Remove(string key)
    {
        if (!Subtract(key)) return false;
        Rows.Remove(key);
        return true;
    }

    /// <summary>
    /// Returns the rows whose keys have a prefix, in order. They are read as they are enumerated. A row that has been returned
    /// may be changed or removed meanwhile; a change of a later row may be missed.
    /// </summary>
    /// <param name="prefix">The prefix; empty for all rows.</param>
    /// <param name="after">The key after which to begin, in the order of the scan; null to begin with the first.</param>
    /// <param name="descending">Whether to begin with the highest key.</param>
    public IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> Scan(
        string prefix = "", string? after = null, bool descending = false)
    {
        var range = KeyRange.WithPrefix(prefix) with { IsDescending = descending };
        for (var size = 1; ; size = Math.Min(2 * size, PageRows))
        {
            var page = Rows.In(after is null ? range : range.After(after)).Take(size).ToList();
            foreach (var (key, value) in page) yield return new(after = key, value);
            if (page.Count < size) yield break;
        }
    }

    /// <summary>Returns whether <see cref="Set"/> takes a key.</summary>
    /// <param name="key">The key.</param>
    public static bool IsValidKey(string? key) => key is { Length: <= MaxKeyLength } && RowKey.IsValidText(key);

    internal void Add(string key, ReadOnlyMemory<byte> value)
    {
        Rows.Set(key, value);
        (Count, Bytes) = (Count + 1, Bytes + RowOverhead + key.Length + value.Length);
    }

    private bool Subtract(string key)
    {
        if (IsReadOnly) throw new InvalidOperationException("A query must not change the table; send a command.");
        if (Find(key) is not { } former) return false;
        (Count, Bytes) = (Count - 1, Bytes - RowOverhead - key.Length - former.Length);
        return true;
    }
}
