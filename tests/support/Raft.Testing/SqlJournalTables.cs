using System.Data.Common;

namespace Raft.Testing;

/// <summary>Reads the default tables of Akka.Persistence.Sql, as docs/persistence.md tells an import's user to.</summary>
public static class SqlJournalTables
{
    private const string Summaries = """
        SELECT id, max(highest), max(deleted_to), max(snapshot_ticks) FROM (
          SELECT persistence_id AS id, sequence_number AS highest,
            CASE WHEN deleted THEN sequence_number ELSE 0 END AS deleted_to, 0 AS snapshot_ticks FROM journal
          UNION ALL SELECT persistence_id, 0, 0, created FROM snapshot) AS both_tables
        GROUP BY id
        """;

    /// <summary>Opens the connection, and returns a row for each actor.</summary>
    public static async Task<List<(string Id, long Highest, long DeletedTo, DateTime Snapshot)>> SummarizeAsync(
        DbConnection connection)
    {
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = Summaries;
        await using var row = await command.ExecuteReaderAsync();
        var rows = new List<(string, long, long, DateTime)>();
        while (await row.ReadAsync()) rows.Add((row.GetString(0), row.GetInt64(1), row.GetInt64(2), new(row.GetInt64(3))));
        return rows;
    }
}
