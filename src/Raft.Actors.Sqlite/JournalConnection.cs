using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// The connection through which a journal changes its file. It opens when it is first needed, and again after a failure: to
/// close it rolls back a transaction that has not ended. Not thread-safe.
/// </summary>
/// <param name="open">Opens a connection that changes the journal.</param>
/// <param name="hasTagTable">Whether tags also go into the <see cref="TagTable"/>.</param>
internal sealed class JournalConnection(Func<SqliteConnection> open, bool hasTagTable = false) : IDisposable
{
    private const string InsertTag = "INSERT INTO tags (ordering_id, tag, sequence_nr, persistence_id) VALUES ($1, $2, $3, $4)";

    private const string DeleteOlder = """
        DELETE FROM journal
        WHERE persistence_id = $1 AND sequence_number <= $2 AND sequence_number <
          (SELECT MAX(sequence_number) FROM journal WHERE persistence_id = $1)
        """;

    private readonly string _writer = Guid.NewGuid().ToString("N");
    private readonly Dictionary<string, SqliteCommand> _prepared = [];
    private SqliteConnection? _connection;
    private RowInsert? _insert;

    /// <summary>Inserts rows in one transaction. They are durable when the method returns.</summary>
    /// <returns>The <see cref="JournalFile.EventCount"/> after them.</returns>
    /// <exception cref="SqliteException">
    /// The disk is full or failed, another process held the lock for too long, or the journal has an event with the same number.
    /// No row is written, unless the disk failed: then it is unknown whether all or none are.
    /// </exception>
    public long Insert(IReadOnlyList<JournalRow> rows) => Use(() =>
    {
        // One row needs no explicit transaction.
        if (rows is [{ TagSet: null } only]) return InsertOne(only);
        Run("BEGIN IMMEDIATE");
        var ordering = 0L;
        foreach (var row in rows) ordering = InsertOne(row);
        Run("COMMIT");
        return ordering;
    });

    /// <summary>
    /// Deletes the events of a persistent actor up to a number in one transaction. The newest row of all remains, marked as
    /// deleted, so that its number is not used again.
    /// </summary>
    /// <exception cref="SqliteException">The disk is full or failed, or another process held the lock for too long.</exception>
    public void Delete(string persistenceId, long toSequenceNr) => Use(() =>
    {
        Run("BEGIN IMMEDIATE");
        Run(DeleteOlder, persistenceId, toSequenceNr);
        Run("UPDATE journal SET deleted = 1 WHERE persistence_id = $1 AND sequence_number <= $2", persistenceId, toSequenceNr);
        if (hasTagTable) Run("DELETE FROM tags WHERE persistence_id = $1 AND sequence_nr <= $2", persistenceId, toSequenceNr);
        return Run("COMMIT");
    });

    /// <summary>Returns the free bytes in the database file, which new events use before the file grows.</summary>
    /// <exception cref="SqliteException">The disk is full or failed.</exception>
    public long FreeBytes() =>
        Use(() => (long)Run("SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size")!);

    /// <summary>Closes the connection; a transaction that has not ended is rolled back.</summary>
    public void Dispose()
    {
        foreach (var statement in _prepared.Values) statement.Dispose();
        _prepared.Clear();
        _insert?.Dispose();
        _connection?.Dispose();
        (_insert, _connection) = (null, null);
    }

    private T Use<T>(Func<T> use)
    {
        try
        {
            if (_connection is not null) return use();
            _connection = open();
            if (hasTagTable) TagTable.Create(_connection);
            _insert = new RowInsert(_connection, _writer);
            return use();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    private long InsertOne(in JournalRow row)
    {
        var ordering = _insert!.Execute(row);
        if (!hasTagTable || row.TagSet is null) return ordering;
        foreach (var tag in row.TagSet) Run(InsertTag, ordering, tag, row.SequenceNr, row.PersistenceId);
        return ordering;
    }

    /// <summary>Executes a statement, which stays prepared, and returns its first value.</summary>
    private object? Run(string sql, params object[] values)
    {
        if (!_prepared.TryGetValue(sql, out var statement))
            _prepared[sql] = statement = JournalFile.Command(_connection!, sql, values);
        for (var i = 0; i < values.Length; i++) statement.Parameters[i].Value = values[i];
        return statement.ExecuteScalar();
    }
}
