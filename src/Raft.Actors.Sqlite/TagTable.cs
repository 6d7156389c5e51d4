using Akka.Configuration;
using Microsoft.Data.Sqlite;

namespace Raft.Actors.Sqlite;

/// <summary>The table in which the queries of Akka.Persistence.Sql find the tagged events of a service's own actors.</summary>
internal static class TagTable
{
    /// <summary>Creates the table if it does not exist.</summary>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    public static void Create(SqliteConnection connection)
    {
        using var create = JournalFile.Command(connection, """
            CREATE TABLE IF NOT EXISTS tags (
              ordering_id INTEGER NOT NULL,
              tag TEXT NOT NULL,
              sequence_nr INTEGER NOT NULL,
              persistence_id TEXT NOT NULL,
              PRIMARY KEY (ordering_id, tag));
            CREATE INDEX IF NOT EXISTS tags_persistence_id_sequence_nr_idx ON tags (persistence_id, sequence_nr);
            CREATE INDEX IF NOT EXISTS tags_tag_idx ON tags (tag)
            """);
        create.ExecuteNonQuery();
    }

    /// <summary>Returns whether the section of the plugin asks for the table.</summary>
    public static bool IsWanted(Config journalConfig) =>
        !string.Equals(journalConfig.GetString("tag-write-mode"), "Csv", StringComparison.OrdinalIgnoreCase);
}
