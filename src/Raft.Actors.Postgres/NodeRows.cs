using System.Text;
using Npgsql;
using Raft.Actors.Serialization;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>What the table says about the journals of a process as a whole.</summary>
internal static class NodeRows
{
    private const string Table = PostgresDatabase.Table;
    private const string Ended = "ended-";

    /// <summary>How the name of a note begins. No name of a node's journal has a colon.</summary>
    private const string Lost = "raft-lost:";

    /// <summary>Returns the number of the newest event of each journal; 0 for one that has none.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public static Dictionary<string, long> Highest(NpgsqlConnection connection, string[] persistenceIds) =>
        connection.Command($"SELECT DISTINCT id, {HighestOf("id")} FROM unnest($1) AS id", [persistenceIds])
            .ReadAll(row => (row.GetString(0), row.GetInt64(1))).ToDictionary();

    /// <summary>Returns the replicas' journals that begin with a text and are not deleted. It skips from name to name.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public static IReadOnlyList<string> StoredWith(NpgsqlConnection connection, string prefix) => connection.Command(
            $"""
            WITH RECURSIVE names (id) AS (
              SELECT MIN(persistence_id) FROM {Table} WHERE persistence_id >= $1
              UNION ALL
              SELECT (SELECT MIN(persistence_id) FROM {Table} WHERE persistence_id > id) FROM names WHERE starts_with(id, $1))
            SELECT id FROM names WHERE starts_with(id, $1) AND (SELECT identifier = {RaftSerializer.Id} AND NOT deleted
              FROM {Table} WHERE persistence_id = id ORDER BY sequence_number DESC LIMIT 1)
            """,
            [prefix],
            PostgresSession.WholeTableSeconds)
        .ReadAll(row => row.GetString(0));

    /// <summary>Returns the owners of those journals that have events, ordered by name.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public static IReadOnlyList<JournalOwner> Owners(NpgsqlConnection connection, string[] persistenceIds)
    {
        var events = $"FROM {Table} WHERE persistence_id = id AND identifier = {RaftSerializer.Id} AND NOT deleted";
        var command = connection.Command(
            $"""
            SELECT id, newest.manifest, newest.message FROM unnest($1) AS id
            LEFT JOIN LATERAL (SELECT manifest, message {events} AND manifest IN ({JournalOwner.Manifests})
              ORDER BY sequence_number DESC LIMIT 1) AS newest ON true
            WHERE EXISTS (SELECT 1 {events})
            """,
            [persistenceIds]);
        return [.. command.ReadAll(JournalOwner.Of).OrderBy(owner => owner.Name, StringComparer.Ordinal)];
    }

    /// <summary>
    /// Notes a loss in the database, for a process without a folder. The note counts until the journal has another event. It is
    /// a deleted row, so that no query finds it.
    /// </summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public static void NoteLoss(NpgsqlConnection connection, string persistenceId, long highest, string loss) =>
        connection.Execute(
            $"""
            INSERT INTO {Table} (created, deleted, persistence_id, sequence_number, message) VALUES (0, true, $1, $2, $3)
            ON CONFLICT DO NOTHING
            """,
            [Lost + persistenceId, highest, Encoding.UTF8.GetBytes(loss)]);

    /// <summary>Returns the noted losses that still count, by journal.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public static Dictionary<string, string> NotedLosses(NpgsqlConnection connection)
    {
        var name = $"substr(note.persistence_id, {Lost.Length + 1})";
        var command = connection.Command(
            $"""
            SELECT {name}, message FROM {Table} note
            WHERE note.persistence_id LIKE '{Lost}%' AND note.sequence_number = {HighestOf(name)}
            """,
            []);
        return command.ReadAll(row => (row.GetString(0), Encoding.UTF8.GetString(row.GetFieldValue<byte[]>(1)))).ToDictionary();
    }

    /// <summary>Says in the newest events of a writer that its process has stopped all nodes, so that nobody waits.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public static void MarkEnded(NpgsqlConnection connection, string[] persistenceIds, string writer) => connection.Execute(
        $"""
        UPDATE {Table} newest SET writer_uuid = '{Ended}' || $2 FROM unnest($1) AS id
        WHERE newest.persistence_id = id AND newest.sequence_number = {HighestOf("id")} AND newest.writer_uuid = $2
        """,
        [persistenceIds, writer]);

    /// <summary>Returns whether the writer of an event has done that.</summary>
    public static bool HasEnded(string writer) => writer.StartsWith(Ended, StringComparison.Ordinal);

    private static string HighestOf(string name) =>
        $"(SELECT COALESCE(MAX(own.sequence_number), 0) FROM {Table} own WHERE own.persistence_id = {name})";
}
