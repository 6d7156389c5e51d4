using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>The prepared statements of a journal's connection.</summary>
internal sealed class JournalStatements : IDisposable
{
    private readonly SqliteConnection _connection;
    private readonly SqliteCommand _begin;
    private readonly SqliteCommand _commit;
    private readonly RowInsert _insert;
    private readonly SqliteCommand _delete;
    private readonly SqliteCommand _mark;
    private readonly SqliteCommand _free;
    private readonly SqliteCommand? _tag;
    private readonly SqliteCommand? _untag;

    /// <param name="connection">An open connection. This object owns it from now on.</param>
    /// <param name="writer">The name of this journal in the rows that it writes.</param>
    /// <param name="hasTagTable">Whether tags also go into the <see cref="TagTable"/>.</param>
    public JournalStatements(SqliteConnection connection, string writer, bool hasTagTable)
    {
        _connection = connection;
        _begin = Prepare("BEGIN IMMEDIATE");
        _commit = Prepare("COMMIT");
        if (hasTagTable)
        {
            TagTable.Create(connection);
            _tag = Prepare(
                "INSERT INTO tags (ordering_id, tag, sequence_nr, persistence_id) VALUES ($ordering, $tag, $number, $id)",
                "$ordering", "$tag", "$number", "$id");
            _untag = Prepare("DELETE FROM tags WHERE persistence_id = $id AND sequence_nr <= $to", "$id", "$to");
        }

        _insert = new RowInsert(connection, writer);
        _delete = Prepare(
            """
            DELETE FROM journal
            WHERE persistence_id = $persistence_id AND sequence_number <= $to AND sequence_number <
              (SELECT MAX(sequence_number) FROM journal WHERE persistence_id = $persistence_id)
            """,
            "$persistence_id", "$to");
        _mark = Prepare(
            "UPDATE journal SET deleted = 1 WHERE persistence_id = $persistence_id AND sequence_number <= $to",
            "$persistence_id", "$to");
        _free = Prepare("SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size");
    }

    /// <summary>Inserts rows in one transaction, and syncs the write-ahead log. One row needs no explicit transaction.</summary>
    /// <returns>The <see cref="JournalFile.EventCount"/> after them.</returns>
    public long Insert(IReadOnlyList<JournalRow> rows)
    {
        if (rows is [{ TagSet: null } only]) return Insert(only);
        _begin.ExecuteNonQuery();
        var ordering = 0L;
        foreach (var row in rows) ordering = Insert(row);
        _commit.ExecuteNonQuery();
        return ordering;
    }

    /// <summary>
    /// Deletes the rows up to a number. The newest row of all remains, marked as deleted, so that its number is not used again.
    /// </summary>
    public void Delete(string persistenceId, long toSequenceNr)
    {
        _begin.ExecuteNonQuery();
        foreach (var statement in new[] { _delete, _mark, _untag }.OfType<SqliteCommand>())
        {
            statement.Parameters[0].Value = persistenceId;
            statement.Parameters[1].Value = toSequenceNr;
            statement.ExecuteNonQuery();
        }

        _commit.ExecuteNonQuery();
    }

    /// <summary>Returns the free bytes in the database file.</summary>
    public long FreeBytes() => (long)_free.ExecuteScalar()!;

    /// <summary>Closes the connection; a transaction that has not ended is rolled back.</summary>
    public void Dispose()
    {
        foreach (var statement in new[] { _begin, _commit, _delete, _mark, _free, _tag, _untag }) statement?.Dispose();
        _insert.Dispose();
        _connection.Dispose();
    }

    private long Insert(in JournalRow row)
    {
        var ordering = _insert.Execute(row);
        if (_tag is null || row.TagSet is null) return ordering;
        foreach (var tag in row.TagSet)
        {
            _tag.Parameters[0].Value = ordering;
            _tag.Parameters[1].Value = tag;
            _tag.Parameters[2].Value = row.SequenceNr;
            _tag.Parameters[3].Value = row.PersistenceId;
            _tag.ExecuteNonQuery();
        }

        return ordering;
    }

    private SqliteCommand Prepare(string sql, params string[] parameters)
    {
        var statement = _connection.CreateCommand();
        statement.CommandText = sql;
        foreach (var name in parameters) statement.Parameters.Add(new SqliteParameter { ParameterName = name });
        return statement;
    }
}
