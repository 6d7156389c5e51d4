using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;
using SQLitePCL;

namespace Raft.Actors.Sqlite;

/// <summary>
/// The statement that inserts an event. It calls SQLite directly: for each row, a command of Microsoft.Data.Sqlite would look up
/// every parameter by its name, box it, and create a binder and a reader.
/// </summary>
internal sealed class RowInsert : IDisposable
{
    private readonly sqlite3 _database;
    private readonly sqlite3_stmt _statement;
    private readonly bool _hasTags;

    /// <param name="connection">An open connection, which must outlive this object.</param>
    /// <param name="writer">The name of this journal in the rows that it writes.</param>
    /// <exception cref="SqliteException">The journal can't be read.</exception>
    public RowInsert(SqliteConnection connection, string writer)
    {
        _database = connection.Handle!;

        // A table that Akka.Persistence.Sql created together with that of the tags has no column for them.
        _hasTags = JournalFile.Query(connection, "SELECT 1 FROM pragma_table_info('journal') WHERE name = 'tags'") == "1";
        var (column, value) = _hasTags ? (", tags", ", ?8") : ("", "");
        var sql = $"""
            INSERT INTO journal
              (created, deleted, persistence_id, sequence_number, message, manifest, identifier, writer_uuid{column})
            VALUES (?1, 0, ?2, ?3, ?4, ?5, ?6, ?7{value})
            """;
        Check(raw.sqlite3_prepare_v2(_database, sql, out _statement));
        Check(raw.sqlite3_bind_text(_statement, 7, writer));
    }

    /// <summary>Inserts a row. Outside of a transaction, it is durable when the method returns.</summary>
    /// <returns>The row's ordering.</returns>
    /// <exception cref="SqliteException">As for <see cref="JournalConnection.Insert"/>.</exception>
    public long Execute(in JournalRow row)
    {
        Check(raw.sqlite3_bind_int64(_statement, 1, row.Created));
        Check(raw.sqlite3_bind_text(_statement, 2, row.PersistenceId));
        Check(raw.sqlite3_bind_int64(_statement, 3, row.SequenceNr));
        Check(raw.sqlite3_bind_blob(_statement, 4, row.Message));
        Check(raw.sqlite3_bind_text(_statement, 5, row.Manifest));
        Check(raw.sqlite3_bind_int(_statement, 6, row.SerializerId));
        if (_hasTags) Check(raw.sqlite3_bind_text(_statement, 8, row.Tags));
        Check(raw.sqlite3_step(_statement));
        Check(raw.sqlite3_reset(_statement));
        return raw.sqlite3_last_insert_rowid(_database);
    }

    public void Dispose() => _statement.Dispose();

    private void Check(int result) => SqliteException.ThrowExceptionForRC(result, _database);
}
