using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.GroupStates;

/// <summary>A value with its key, and the log time of its last use.</summary>
internal readonly record struct Used<TKey, TValue>(TKey Key, TValue Value, TimeSpan UsedAt);

/// <summary>How a <see cref="RecentlyUsed{TKey, TValue}"/> stores its values.</summary>
/// <param name="Table">The number of its table.</param>
/// <param name="KeyOf">Returns the key in its index.</param>
/// <param name="Write">Returns the row, which is also the value's record in a snapshot.</param>
/// <param name="Read">Reads a row into a new value.</param>
internal sealed record UsedFormat<TKey, TValue>(
    byte Table, Func<TKey, string> KeyOf, Func<Used<TKey, TValue>, byte[]> Write, Func<byte[], Used<TKey, TValue>> Read);

/// <summary>
/// Values by key, ordered by their last use in log time. The order depends only on the log, so all nodes drop the same values.
/// Those that were used lately are objects, so that a command costs no row. All older ones are rows, numbered in their order.
/// </summary>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TValue">The type of the values.</typeparam>
/// <param name="tables">The tables of the group.</param>
/// <param name="format">The format of the rows.</param>
/// <param name="onRemoved">Called with each removed value.</param>
internal sealed class RecentlyUsed<TKey, TValue>(StateTables tables, UsedFormat<TKey, TValue> format, Action<TValue> onRemoved)
    where TKey : struct
{
    /// <summary>The default of <c>raft.max-sessions</c>.</summary>
    private const int MaxObjects = 16384;

    private const int PageRows = 256;

    private static readonly RowFormat<Row> Bytes =
        new(static (row, _, value) => row.Write(value.Bytes), static row => new Row(row), static value => value.Bytes.Length);

    private readonly StoredMap<Row> _rows = tables.Add(format.Table, Bytes);
    private readonly StoredMap<long> _numbers = tables.Add(format.Table + OwnTables.ToIndex, RowFormats.Number);
    private readonly Dictionary<TKey, LinkedListNode<Used<TKey, TValue>>> _byKey = [];
    private readonly LinkedList<Used<TKey, TValue>> _objects = new();
    private int _rowCount;
    private long _lastNumber;

    /// <summary>The first row, if it has been read.</summary>
    private (string Key, Used<TKey, TValue> Value)? _firstRow;

    public int Count => _rowCount + _byKey.Count;

    /// <summary>When the least recently used value was used; null if there is none.</summary>
    private TimeSpan? OldestUse => _rowCount > 0 ? FirstRow.Value.UsedAt : _objects.First?.Value.UsedAt;

    private (string Key, Used<TKey, TValue> Value) FirstRow =>
        _firstRow ??= _rows.In(KeyRange.All).Select(row => (row.Key, format.Read(row.Value.Bytes))).First();

    /// <summary>Finds a value, which must not be changed.</summary>
    public bool TryGet(TKey key, out TValue value)
    {
        var found = _byKey.TryGetValue(key, out var node) ? node.Value : FindRow(key)?.Value;
        value = found is { } used ? used.Value : default!;
        return found is not null;
    }

    /// <summary>Finds a value, which may be changed until the next call, and marks it as used now.</summary>
    public bool TryUse(TKey key, TimeSpan now, out TValue value)
    {
        if (_byKey.TryGetValue(key, out var node))
        {
            (node.Value, value) = (node.Value with { UsedAt = now }, node.Value.Value);
            _objects.Remove(node);
            _objects.AddLast(node);
            return true;
        }

        value = default!;
        if (FindRow(key) is not var (row, used)) return false;
        RemoveRow(row, key);
        Add(key, value = used.Value, now);
        return true;
    }

    /// <summary>Adds a value as the most recently used one.</summary>
    public void Add(TKey key, TValue value, TimeSpan now)
    {
        if (_byKey.Count >= MaxObjects) WriteRows();
        _byKey.Add(key, _objects.AddLast(new Used<TKey, TValue>(key, value, now)));
    }

    /// <summary>Changes values without using them, the least recently used one first.</summary>
    /// <param name="goesOn">Whether the next value is still to be changed.</param>
    /// <param name="change">Changes a value, and returns whether it has.</param>
    public void Change(Func<bool> goesOn, Func<TValue, bool> change)
    {
        _firstRow = null;
        for (var range = KeyRange.All; goesOn() && _rows.In(range).Take(PageRows).ToArray() is [.., var last] page;)
        {
            foreach (var (key, row) in page.TakeWhile(_ => goesOn()))
            {
                var used = format.Read(row.Bytes);
                if (change(used.Value)) _rows.Set(key, new Row(format.Write(used)));
            }

            range = range.After(last.Key);
        }

        foreach (var used in _objects.TakeWhile(_ => goesOn())) change(used.Value);
    }

    /// <summary>Removes the values last used at this time or before.</summary>
    public void RemoveUntil(TimeSpan time)
    {
        while (OldestUse <= time) RemoveOldest();
    }

    /// <summary>Removes the least recently used values until at most <paramref name="max"/> are left.</summary>
    public void TrimTo(int max)
    {
        while (Count > max) RemoveOldest();
    }

    /// <summary>Turns the objects into rows, which a commit or a snapshot then finds.</summary>
    public void WriteRows()
    {
        foreach (var used in _objects)
        {
            _rows.Set(RowKey.Of(++_lastNumber), new Row(format.Write(used)));
            _numbers.Set(format.KeyOf(used.Key), _lastNumber);
        }

        _rowCount += _objects.Count;
        _objects.Clear();
        _byKey.Clear();
    }

    /// <summary>Captures all values, the most recently used one last.</summary>
    public IStateCapture Capture()
    {
        WriteRows();
        return _rows.Capture();
    }

    /// <summary>Removes all values without a call, because a snapshot replaces them.</summary>
    public void Clear()
    {
        _rows.Clear();
        _numbers.Clear();
        _objects.Clear();
        _byKey.Clear();
        (_rowCount, _lastNumber, _firstRow) = (0, 0, null);
    }

    /// <summary>Prepares a commit.</summary>
    public void Summarize(Totals totals)
    {
        WriteRows();
        (totals[$"rows {format.Table}"], totals[$"last {format.Table}"]) = (_rowCount, _lastNumber);
    }

    public void Resume(Totals totals) =>
        (_rowCount, _lastNumber) = ((int)totals[$"rows {format.Table}"], totals[$"last {format.Table}"]);

    private (string Key, Used<TKey, TValue> Value)? FindRow(TKey key) =>
        _rowCount > 0 && _numbers.Find(format.KeyOf(key)) is { } number && RowKey.Of(number) is var row
            ? (row, format.Read(_rows[row].Bytes))
            : null;

    private void RemoveOldest()
    {
        var (row, used) = _rowCount > 0 ? FirstRow : (null, _objects.First!.Value);
        if (row is not null) RemoveRow(row, used.Key);
        else if (_byKey.Remove(used.Key)) _objects.RemoveFirst();
        onRemoved(used.Value);
    }

    private void RemoveRow(string row, TKey key)
    {
        _rows.Remove(row);
        _numbers.Remove(format.KeyOf(key));
        _rowCount--;
        if (_firstRow?.Key == row) _firstRow = null;
    }

    private readonly record struct Row(byte[] Bytes);
}
