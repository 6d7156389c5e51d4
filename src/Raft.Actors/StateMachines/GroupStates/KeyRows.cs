using System.Buffers;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.GroupStates;

/// <summary>
/// Idempotency keys with their first answers, as rows in the order in which they expire. Brief keys are ordered by the end of
/// their lifetimes. The others share one lifetime, which can change, so they are numbered in the order of their use.
/// </summary>
internal sealed class KeyRows(StateTables tables, bool areBrief)
{
    /// <summary>About what a key takes besides its row and its characters in the index.</summary>
    private const int Overhead = 128;

    private const int PageRows = 32;

    private static readonly RowFormat<Row> Format =
        new(static (row, _, value) => row.Write(value.Bytes), static row => new Row(row), static value => value.Bytes.Length);

    private readonly StoredMap<Row> _rows = tables.Add(TableOf(areBrief), Format);
    private readonly StoredMap<long> _numbers = tables.Add(TableOf(areBrief) + OwnTables.ToIndex, RowFormats.Number);

    /// <summary>The first rows, so that not each removal scans the store.</summary>
    private readonly List<Head> _heads = [];
    private long _lastNumber;

    public long Count { get; private set; }

    /// <summary>About the size of all keys with their results.</summary>
    public long Bytes { get; private set; }

    /// <summary>The size of the results alone.</summary>
    public long ResultBytes { get; private set; }

    /// <summary>When the first key was used, or when it expires if it is brief; null if there is none.</summary>
    public TimeSpan? FirstTime => Count == 0 ? null : First.Time;

    private byte Table => TableOf(areBrief);

    private Head First
    {
        get
        {
            if (_heads.Count == 0) _heads.AddRange(_rows.In(KeyRange.All).Take(PageRows).Select(HeadOf));
            return _heads[0];
        }
    }

    public KeyState? Find(IdempotencyKey key) =>
        Count > 0 && _numbers.Find(key.Value) is { } number ? SnapshotFormat.KeyIn(_rows[RowKeyOf(number, key)].Bytes) : null;

    public void Add(KeyState key)
    {
        var number = areBrief ? TimeOf(key).Ticks : ++_lastNumber;
        var (rowKey, row) = (RowKeyOf(number, key.Key), RowOf(key));
        if (_heads is [.., var last] && string.CompareOrdinal(rowKey, last.RowKey) < 0) _heads.Clear();
        _rows.Set(rowKey, row);
        _numbers.Set(key.Key.Value, number);
        (Count, Bytes, ResultBytes) = (Count + 1, Bytes + SizeOf(key, row), ResultBytes + key.Reply.Bytes);
    }

    /// <summary>Removes at most so many keys, as long as <see cref="FirstTime"/> is not after a time.</summary>
    public void RemoveUntil(TimeSpan time, long most)
    {
        for (; most > 0 && FirstTime <= time; most--)
        {
            var first = First;
            _heads.RemoveAt(0);
            Remove(_rows, first.RowKey);
            Remove(_numbers, first.Key);
            (Count, Bytes, ResultBytes) = (Count - 1, Bytes - first.Bytes, ResultBytes - first.ResultBytes);
        }
    }

    /// <summary>Drops the results of the first keys until the rest have at most so many bytes.</summary>
    public void DropResults(long maxBytes)
    {
        _heads.Clear();
        for (var range = KeyRange.All; ResultBytes > maxBytes && _rows.In(range).Take(PageRows).ToArray() is [.., var last] page;)
        {
            foreach (var (rowKey, row) in page.TakeWhile(_ => ResultBytes > maxBytes))
            {
                var key = SnapshotFormat.KeyIn(row.Bytes);
                if (key.Reply.IsDropped) continue;
                var dropped = RowOf(key with { Reply = key.Reply.Dropped() });
                _rows.Set(rowKey, dropped);
                (Bytes, ResultBytes) = (Bytes - row.Bytes.Length + dropped.Bytes.Length, ResultBytes - key.Reply.Bytes);
            }

            range = range.After(last.Key);
        }
    }

    public IStateCapture Capture() => _rows.Capture();

    /// <summary>Removes all keys, because a snapshot replaces them.</summary>
    public void Clear()
    {
        _rows.Clear();
        _numbers.Clear();
        _heads.Clear();
        (Count, Bytes, ResultBytes, _lastNumber) = (0, 0, 0, 0);
    }

    /// <summary>Prepares a commit.</summary>
    public void Summarize(Totals totals)
    {
        (totals[$"rows {Table}"], totals[$"last {Table}"]) = (Count, _lastNumber);
        (totals[$"bytes {Table}"], totals[$"result bytes {Table}"]) = (Bytes, ResultBytes);
    }

    /// <summary>Continues with the rows of a store. One of release 0.5 lacks their sizes, and has few enough to read.</summary>
    public void Resume(Totals totals)
    {
        (Count, _lastNumber) = (totals[$"rows {Table}"], totals[$"last {Table}"]);
        (Bytes, ResultBytes) = (totals[$"bytes {Table}"], totals[$"result bytes {Table}"]);
        if (Count == 0 || Bytes > 0) return;
        foreach (var head in _rows.In(KeyRange.All).Select(HeadOf))
            (Bytes, ResultBytes) = (Bytes + head.Bytes, ResultBytes + head.ResultBytes);
    }

    private static byte TableOf(bool areBrief) => areBrief ? OwnTables.BriefKeys : OwnTables.Keys;

    private static Row RowOf(KeyState key) => new(SnapshotRecords.ToArray(SnapshotFormat.RowOf(key)));

    private static int SizeOf(KeyState key, Row row) => row.Bytes.Length + key.Key.Value.Length + Overhead;

    private TimeSpan TimeOf(KeyState key) => areBrief ? key.UsedAt + key.Key.OwnLifetime.GetValueOrDefault() : key.UsedAt;

    private string RowKeyOf(long number, IdempotencyKey key) => areBrief ? RowKey.Of(number) + key.Value : RowKey.Of(number);

    private Head HeadOf((string Key, Row Value) row)
    {
        var key = SnapshotFormat.KeyIn(row.Value.Bytes);
        return new Head(row.Key, key.Key.Value, TimeOf(key), SizeOf(key, row.Value), key.Reply.Bytes);
    }

    /// <summary>No brief key loses its result, so its rows are never replaced.</summary>
    private void Remove<T>(StoredMap<T> map, string key)
        where T : struct
    {
        if (areBrief) map.RemoveAdded(key);
        else map.Remove(key);
    }

    private readonly record struct Row(byte[] Bytes);

    /// <summary>What the removal of a row needs.</summary>
    private readonly record struct Head(string RowKey, string Key, TimeSpan Time, int Bytes, int ResultBytes);
}
