using Microsoft.Data.Sqlite;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Compares the table of the journal with its index. Recovery finds events through the index, so it would miss the newest ones if
/// a damaged page of the index did not list them.
/// </summary>
internal static class JournalOrder
{
    /// <summary>A number or a name that differs changes one of these. They need no page that has only bytes of events.</summary>
    private const string Totals = """
        SELECT COUNT(*) || ' ' || COALESCE(SUM(ordering), 0) || ' ' || COALESCE(SUM(sequence_number), 0) || ' '
          || COALESCE(MIN(persistence_id), '') || ' ' || COALESCE(MAX(persistence_id), '')
        FROM journal
        """;

    /// <summary>The second name is that in a table that Akka.Persistence.Sql created.</summary>
    private const string IndexName =
        "SELECT name FROM pragma_index_list('journal') WHERE name IN ('sqlite_autoindex_journal_1', 'journal_uq')";

    /// <summary>Throws if the index does not list the events that the table has.</summary>
    /// <param name="connection">A connection to the journal.</param>
    /// <exception cref="JournalDamagedException">They differ.</exception>
    /// <exception cref="SqliteException">The journal can't be read.</exception>
    public static void Require(SqliteConnection connection)
    {
        // One statement sees one state of the journal, which its nodes may be writing.
        var name = JournalFile.Query(connection, IndexName);
        var comparison = $"SELECT ({Totals} NOT INDEXED) = ({Totals} INDEXED BY {name})";
        if (name.Length == 0 || JournalFile.Query(connection, comparison) != "1")
            throw new JournalDamagedException(
                $"{connection.DataSource} is damaged: its index does not list the events in its table");
    }
}
