using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.Persistence.Storage;

/// <summary>Rows in the order of their ids, with an index on owner and number.</summary>
internal sealed class Table
{
    /// <summary>Each scan of the store costs more than reading so many rows of an index.</summary>
    private const int IndexRows = 64;

    /// <summary>Fewer consecutive rows are read one by one, for less than a scan costs.</summary>
    private const int MinScanRows = 8;

    private readonly StoredMap<StoredRow> _rows;
    private readonly StoredMap<long> _byOwner;

    /// <param name="tables">The tables of the state machine.</param>
    /// <param name="position">The table's position in a snapshot, from 0.</param>
    public Table(StateTables tables, int position)
    {
        _rows = tables.Add(1 + position, new RowFormat<StoredRow>(
            (bytes, key, row) => SnapshotRecords.Write(bytes, new Record { Table = position, Row = row.ToRow(key) }),
            static bytes => StoredRow.Of(SnapshotRecords.Read(Record.Parser, bytes).Row),
            static row => Limits.SizeOfRow(row.Owner, row.Body.Length)));
        _byOwner = tables.Add(StateTables.FirstIndex + position, RowFormats.Number);
    }

    /// <summary>The newest id. None is used twice.</summary>
    public long LastId { get; set; }

    /// <summary>About as many bytes as the rows take.</summary>
    public long Bytes { get; set; }

    /// <summary>The ids, from the newest down.</summary>
    public IEnumerable<long> NewestIds => _rows.KeysIn(KeyRange.All with { IsDescending = true }).Select(RowKey.LastNumberIn);

    /// <summary>Returns the keys that consist of a prefix and a number between two others, inclusive.</summary>
    public static KeyRange Between(string prefix, long from, long to) =>
        new(prefix + RowKey.Of(from), prefix + RowKey.Of(to) + '\0');

    /// <returns>The id of the new row.</returns>
    public long Add(string owner, long number, ByteString body)
    {
        Insert(++LastId, owner, number, body);
        return LastId;
    }

    public void Insert(long id, string owner, long number, ByteString body)
    {
        _rows.Set(RowKey.Of(id), new StoredRow(owner, number, body));
        _byOwner.Set(KeyOf(owner, number), id);
        Bytes += Limits.SizeOfRow(owner, body.Length);
    }

    public void Delete(Row row)
    {
        _rows.Remove(RowKey.Of(row.Id));
        _byOwner.Remove(KeyOf(row.Owner, row.Number));
        Bytes -= Limits.SizeOfRow(row.Owner, row.Body.Length);
    }

    public IEnumerable<Row> After(long id, long to) =>
        _rows.In(Between("", id, to).After(RowKey.Of(id))).Select(static row => row.Value.ToRow(row.Key));

    /// <summary>Returns a row that an index names.</summary>
    public Row Get(long id) => RowKey.Of(id) is var key && _rows.Find(key) is { } row ? row.ToRow(key) : throw Missing(id);

    public IEnumerable<Row> Of(string owner, long from, long to) =>
        RowsAt(Between(RowKey.Of(owner), from, to) with { LikelyRows = IndexRows });

    public IEnumerable<Row> NewestOf(string owner, long from, long to) =>
        RowsAt(Between(RowKey.Of(owner), from, to) with { IsDescending = true });

    public Row? Find(string owner, long number) => _byOwner.Find(KeyOf(owner, number)) is { } id ? Get(id) : null;

    /// <summary>Returns the highest number of an owner from one on; 0 if it has none.</summary>
    public long HighestOf(string owner, long from = 0) =>
        _byOwner.KeysIn(Between(RowKey.Of(owner), from, long.MaxValue) with { IsDescending = true })
            .Select(RowKey.LastNumberIn).FirstOrDefault();

    public IStateCapture Capture() => _rows.Capture();

    private static string KeyOf(string owner, long number) => RowKey.Of(owner) + RowKey.Of(number);

    private static InvalidOperationException Missing(long id) => new($"an index names row {id}, which is missing");

    /// <summary>Joins ids that follow each other, as those of events that were written together do.</summary>
    private static IEnumerable<(long First, int Count)> RangesOf(IEnumerable<long> ids)
    {
        var (first, count) = (0L, 0);
        foreach (var id in ids)
        {
            if (count > 0 && (id != first + count || count == IndexRows))
            {
                yield return (first, count);
                count = 0;
            }

            if (count++ == 0) first = id;
        }

        if (count > 0) yield return (first, count);
    }

    private IEnumerable<Row> RowsAt(KeyRange index) =>
        RangesOf(_byOwner.In(index).Select(static entry => entry.Value)).SelectMany(ids => Read(ids.First, ids.Count));

    private IEnumerable<Row> Read(long first, int count)
    {
        var (id, end) = (first, first + count);
        if (count >= MinScanRows)
        {
            foreach (var (key, row) in _rows.In(Between("", first, end - 1) with { LikelyRows = count + 1 }))
                yield return RowKey.NumberIn(key) == id++ ? row.ToRow(key) : throw Missing(id - 1);
        }

        while (id < end) yield return Get(id++);
    }

    private readonly record struct StoredRow(string Owner, long Number, ByteString Body)
    {
        public static StoredRow Of(Row row) => new(row.Owner, row.Number, row.Body);

        public Row ToRow(string key) => new() { Id = RowKey.NumberIn(key), Owner = Owner, Number = Number, Body = Body };
    }
}
