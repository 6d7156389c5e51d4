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
    private readonly string _writer = Guid.NewGuid().ToString("N");
    private JournalStatements? _statements;

    /// <summary>Inserts rows in one transaction. They are durable when the method returns.</summary>
    /// <returns>The <see cref="JournalFile.EventCount"/> after them.</returns>
    /// <exception cref="SqliteException">
    /// The disk is full or failed, another process held the lock for too long, or the journal has an event with the same number.
    /// No row is written, unless the disk failed: then it is unknown whether all or none are.
    /// </exception>
    public long Insert(IReadOnlyList<JournalRow> rows)
    {
        var count = 0L;
        Execute(statements => count = statements.Insert(rows));
        return count;
    }

    /// <summary>
    /// Deletes the events of a persistent actor up to a number in one transaction. The number of the newest event remains
    /// taken.
    /// </summary>
    /// <exception cref="SqliteException">The disk is full or failed, or another process held the lock for too long.</exception>
    public void Delete(string persistenceId, long toSequenceNr) =>
        Execute(statements => statements.Delete(persistenceId, toSequenceNr));

    /// <summary>Returns the free bytes in the database file, which new events use before the file grows.</summary>
    /// <exception cref="SqliteException">The disk is full or failed.</exception>
    public long FreeBytes()
    {
        var free = 0L;
        Execute(statements => free = statements.FreeBytes());
        return free;
    }

    /// <summary>Closes the connection.</summary>
    public void Dispose()
    {
        _statements?.Dispose();
        _statements = null;
    }

    private void Execute(Action<JournalStatements> change)
    {
        try
        {
            change(_statements ??= Open());
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    private JournalStatements Open()
    {
        var connection = open();
        try
        {
            return new JournalStatements(connection, _writer, hasTagTable);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }
}
