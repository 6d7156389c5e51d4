using System.Diagnostics;
using Npgsql;
using Raft.Actors.Protocol;

namespace Raft.Actors.Postgres;

/// <summary>
/// Measures the database of a journal with a few small commits. They write to the server's write-ahead log and to no table.
/// </summary>
internal sealed class DatabaseProbe(PostgresDatabase database)
{
    private const int Commits = 5;

    /// <summary>Measures, on this thread.</summary>
    public DiskDiagnostics Measure()
    {
        var found = new DiskDiagnostics(database.Name, 0, 0, 0, "", [], Problem: null);
        try
        {
            using var connection = database.OpenForReading();
            found = found with { JournalMode = Durability.Read(connection).ToString() };
            found = found with { JournalBytes = SizeOfJournals(connection) };
            return found with { SyncMicroseconds = Commit(connection) };
        }
        catch (NpgsqlException e)
        {
            return found with { Problem = $"can't use {database.Name}: {e.Message}." };
        }
    }

    private static long SizeOfJournals(NpgsqlConnection connection)
    {
        using var size = new NpgsqlCommand($"SELECT pg_total_relation_size('{PostgresDatabase.Table}')", connection);
        return (long)size.ExecuteScalar()!;
    }

    private static long[] Commit(NpgsqlConnection connection)
    {
        using var commit = new NpgsqlCommand("SELECT pg_logical_emit_message(true, 'raft doctor', '')", connection);
        return [.. Enumerable.Range(0, Commits).Select(_ =>
        {
            var began = Stopwatch.GetTimestamp();
            commit.ExecuteNonQuery();
            return (long)Stopwatch.GetElapsedTime(began).TotalMicroseconds;
        })];
    }
}
