using Npgsql;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>
/// Measures the database of a journal with a few small commits. They write to the server's write-ahead log and to no table.
/// </summary>
internal sealed class DatabaseProbe(PostgresDatabase database)
{
    private const string Size = $"SELECT pg_total_relation_size('{PostgresDatabase.Table}')";
    private const string Commit = "SELECT pg_logical_emit_message(true, 'raft doctor', '')";

    /// <summary>Measures, on this thread.</summary>
    public DiskDiagnostics Measure()
    {
        var found = new DiskDiagnostics(database.Name, 0, 0, 0, "", [], Problem: null);
        try
        {
            using var connection = database.OpenForReading();
            found = found with { JournalMode = Durability.Read(connection).ToString() };
            found = found with { JournalBytes = (long)connection.Scalar(Size)! };
            return found with { SyncMicroseconds = SharedProbe.Time(() => connection.Scalar(Commit)) };
        }
        catch (NpgsqlException e)
        {
            return found with { Problem = $"can't use {database.Name}: {e.Message}." };
        }
    }
}
