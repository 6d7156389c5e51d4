using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Storage;

/// <summary>
/// Rows in the order of their ids, with an index on owner and number. During a capture, a row that changes is first copied to a
/// second table, so the capture needs no memory.
/// </summary>
internal sealed class Table
{
    public const string Columns = "id, owner, number, body, sum";

    private const int RowOverhead = 48;

    private readonly Database _database;
    private readonly Statement _insert, _delete, _keep, _forget, _byId, _rising, _falling, _highest, _captured;
    private long _capturedTo;

    /// <param name="database">The database.</param>
    /// <param name="name">The name of the table.</param>
    /// <param name="isIndexed">False for a table that is read only by id.</param>
    public Table(Database database, string name, bool isIndexed = true)
    {
        _database = database;
        database.Execute(
            $"""
            CREATE TABLE {name} (id INTEGER PRIMARY KEY, owner TEXT, number INTEGER, sum INTEGER, body BLOB);
            CREATE TABLE {name}_kept (id INTEGER PRIMARY KEY, owner TEXT, number INTEGER, sum INTEGER, body BLOB)
            """);
        if (isIndexed) database.Execute($"CREATE INDEX {name}_by_owner ON {name} (owner, number)");
        var owned = $"SELECT {Columns} FROM {name} WHERE owner = ? AND number BETWEEN ? AND ? ORDER BY number";
        _insert = database.Prepare($"INSERT INTO {name} ({Columns}) VALUES (?, ?, ?, ?, ?)");
        _delete = database.Prepare($"DELETE FROM {name} WHERE id = ?");
        _keep = database.Prepare($"INSERT OR IGNORE INTO {name}_kept SELECT * FROM {name} WHERE id = ?");
        _forget = database.Prepare($"DELETE FROM {name}_kept");
        _byId = database.Prepare($"SELECT {Columns} FROM {name} WHERE id > ? AND id <= ? ORDER BY id");
        (_rising, _falling) = (database.Prepare(owned), database.Prepare($"{owned} DESC"));
        _highest = database.Prepare($"SELECT MAX(number) FROM {name} WHERE owner = ?");
        _captured = database.Prepare(
            $"""
            SELECT {Columns} FROM {name}_kept WHERE id > ?1 UNION ALL
            SELECT {Columns} FROM {name} WHERE id > ?1 AND id <= ?2 AND id NOT IN (SELECT id FROM {name}_kept) ORDER BY id
            """);
    }

    /// <summary>The newest id. None is used twice.</summary>
    public long LastId { get; set; }

    /// <summary>About as many bytes as the rows take.</summary>
    public long Bytes { get; private set; }

    /// <returns>The id of the new row.</returns>
    public long Add(string owner, long number, ReadOnlySpan<byte> body)
    {
        Insert(++LastId, owner, number, body);
        return LastId;
    }

    public void Insert(long id, string owner, long number, ReadOnlySpan<byte> body)
    {
        _insert.With(id).With(owner).With(number).With(body).With(Checksum(id, owner, number, body)).Run();
        Bytes += SizeOf(owner, body.Length);
    }

    public void Delete(Row row)
    {
        if (row.Id <= _capturedTo) _keep.With(row.Id).Run();
        _delete.With(row.Id).Run();
        Bytes -= SizeOf(row.Owner, row.Body.Length);
    }

    public IEnumerable<Row> After(long id, long to) => _byId.With(id).With(to).All(Read);

    public Row? Get(long id) => After(id - 1, id).FirstOrDefault();

    public IEnumerable<Row> Of(string owner, long from, long to) => _rising.With(owner).With(from).With(to).All(Read);

    public IEnumerable<Row> NewestOf(string owner, long from, long to) => _falling.With(owner).With(from).With(to).All(Read);

    public Row? Find(string owner, long number) => Of(owner, number, number).FirstOrDefault();

    public long HighestOf(string owner) => _highest.With(owner).First();

    public void BeginCapture() => _capturedTo = LastId;

    /// <summary>The rows after an id, as they were when the capture began.</summary>
    public IEnumerable<Row> Captured(long after) => _captured.With(after).With(_capturedTo).All(Read);

    public void EndCapture()
    {
        _capturedTo = 0;
        if (_database.Failure is null) _forget.Run();
    }

    /// <summary>Reads <see cref="Columns"/>. A damaged row must reach neither an actor nor the next snapshot.</summary>
    public Row Read(Statement columns)
    {
        var (id, number) = (columns.Number(0), columns.Number(2));
        var (owner, body) = (Encoding.UTF8.GetString(columns.Bytes(1)), ByteString.CopyFrom(columns.Bytes(3)));
        return Checksum(id, owner, number, body.Span) == columns.Number(4)
            ? new Row { Id = id, Owner = owner, Number = number, Body = body }
            : throw _database.Fail("a row is damaged");
    }

    /// <summary>The hash of a string differs between processes, but no other one reads the file.</summary>
    private static long Checksum(long id, string owner, long number, ReadOnlySpan<byte> body) =>
        (long)XxHash3.HashToUInt64(body, seed: id) ^ number ^ ((long)owner.GetHashCode(StringComparison.Ordinal) << 32);

    private static long SizeOf(string owner, int body) => RowOverhead + (2 * owner.Length) + body;
}
