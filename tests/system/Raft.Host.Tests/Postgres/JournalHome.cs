using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Raft.Host.Tests.Postgres;

/// <summary>Where node processes keep their journals, and how a test gets at them.</summary>
/// <param name="kind">SQLite files in the folders of the nodes, or a database.</param>
/// <param name="data">The folder with a folder for each node.</param>
/// <param name="database">The connection string of the database; empty for SQLite.</param>
internal sealed class JournalHome(JournalKind kind, TempFolder data, string database)
{
    /// <summary>The variables that tell the processes.</summary>
    public Dictionary<string, string> Environment => kind == JournalKind.Sqlite ? [] : On(database);

    /// <summary>The variables for a database. A first write may take longer there, on a busy machine.</summary>
    public static Dictionary<string, string> On(string database) => new()
    {
        ["RAFT_JOURNAL"] = "postgres",
        ["RAFT_JOURNAL_CONNECTION"] = database,
        ["RAFT_CLIENT_REQUEST_TIMEOUT"] = "12s",
    };

    /// <summary>Prepares a home.</summary>
    public static async Task<JournalHome> CreateAsync(JournalKind kind, TempFolder data) =>
        new(kind, data, kind == JournalKind.Sqlite ? "" : await PostgresServer.NewDatabaseAsync());

    /// <summary>Loses all that a stopped node has: its data folder, and its journal.</summary>
    public void Lose(string node)
    {
        Directory.Delete(data.File(node), recursive: true);
        if (kind == JournalKind.Postgres)
            Change($"DELETE FROM raft_journal WHERE persistence_id = '{IdOf(node)}'", node);
    }

    /// <summary>Loses the data folders of stopped nodes, but not what a database has of them.</summary>
    public void EmptyFolders(params string[] nodes)
    {
        foreach (var node in nodes) Directory.Delete(data.File(node), recursive: true);
    }

    /// <summary>Changes rows behind the back of a stopped node.</summary>
    /// <returns>The number of rows.</returns>
    public int Change(string sql, string node)
    {
        using var connection = Open(node);
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteNonQuery();
    }

    /// <summary>Returns the events of a node that are not deleted: number, manifest and content.</summary>
    public IReadOnlyList<(long SequenceNr, string Manifest, string Message)> Events(string node)
    {
        using var connection = Open(node);
        using var command = connection.CreateCommand();
        command.CommandText = kind == JournalKind.Sqlite
            ? "SELECT sequence_number, manifest, message FROM journal WHERE deleted = 0 ORDER BY sequence_number"
            : $"""
              SELECT sequence_number, manifest, message FROM raft_journal WHERE NOT deleted AND persistence_id = '{IdOf(node)}'
              ORDER BY sequence_number
              """;
        using var reader = command.ExecuteReader();
        var events = new List<(long SequenceNr, string Manifest, string Message)>();
        while (reader.Read())
            events.Add((reader.GetInt64(0), reader.GetString(1), Convert.ToHexString(reader.GetFieldValue<byte[]>(2))));
        return events;
    }

    private static string IdOf(string node) => $"raft/default/{node}";

    private DbConnection Open(string node)
    {
        DbConnection connection = kind == JournalKind.Sqlite
            ? new SqliteConnection($"Data Source={Path.Combine(data.File(node), "journal.db")};Pooling=False")
            : new NpgsqlConnection($"{database};Pooling=False");
        connection.Open();
        return connection;
    }
}
