using Npgsql;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>
/// A connection that changes journals and holds their locks. PostgreSQL releases an advisory lock only when the session ends, so
/// what is written through this connection is written under the lock: a process that lost the lock can't write. Not thread-safe.
/// </summary>
/// <param name="connection">A connection for writing. This object owns it from now on.</param>
internal sealed class PostgresSession(NpgsqlConnection connection) : IDisposable
{
    private const string Table = PostgresDatabase.Table;

    /// <summary>How long a command may take that visits all events of several journals.</summary>
    public const int WholeTableSeconds = 3600;

    /// <summary>Locks are those of a database; a schema of it can have a table of its own.</summary>
    private const string Key = "hashtextextended(current_schema() || '/' || $1, 0)";

    private const string InsertRow = $"""
        INSERT INTO {Table} (created, deleted, persistence_id, sequence_number, message, tags, manifest, identifier, writer_uuid)
        VALUES ($1, false, $2, $3, $4, $5, $6, $7, $8)
        """;

    private readonly HashSet<string> _locked = [];

    /// <summary>Locks the journal of a persistent actor, if this session does not hold its lock yet.</summary>
    /// <param name="persistenceId">The persistent actor.</param>
    /// <param name="timeout">How long to wait for another session to end; less than a command may take.</param>
    /// <returns>Whether this session holds the lock.</returns>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public bool TryLock(string persistenceId, TimeSpan timeout)
    {
        if (_locked.Contains(persistenceId)) return true;
        try
        {
            connection.Execute($"SET lock_timeout = {(int)timeout.TotalMilliseconds}", []);
            connection.Execute($"SELECT pg_advisory_lock({Key})", [persistenceId]);
            connection.Execute("SET lock_timeout = 0", []);
            return _locked.Add(persistenceId);
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.LockNotAvailable)
        {
            return false;
        }
    }

    /// <summary>
    /// Returns the session that holds the lock of a journal; null if there is none or this user may not see it.
    /// </summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public LockHolder? HolderOf(string persistenceId) => connection.Command(
            $"""
            SELECT a.pid, COALESCE(host(a.client_addr), 'the machine of the database'), a.state_change
            FROM pg_locks l JOIN pg_stat_activity a USING (pid)
            WHERE l.locktype = 'advisory' AND l.granted AND l.objsubid = 1
              AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
              AND (l.classid::bigint << 32) | l.objid::bigint = {Key} AND a.state_change IS NOT NULL
            """,
            [persistenceId])
        .ReadAll(row => new LockHolder(row.GetInt32(0), row.GetString(1), row.GetDateTime(2))).FirstOrDefault();

    /// <summary>Ends another session, unless it has run a command since it was seen. It can't write after that.</summary>
    /// <exception cref="NpgsqlException">The connection is lost, or this user may not end the session.</exception>
    public void EndIfIdle(LockHolder holder) => connection.Execute(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = $1 AND state LIKE 'idle%' AND state_change = $2",
        [holder.Pid, holder.LastSeen]);

    /// <summary>Returns the number and the writer of the newest event of a persistent actor; 0 if it has none.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public (long SequenceNr, string? Writer) Newest(string persistenceId) => connection.Command(
            $"SELECT sequence_number, writer_uuid FROM {Table} WHERE persistence_id = $1 ORDER BY sequence_number DESC LIMIT 1",
            [persistenceId])
        .ReadAll(row => (row.GetInt64(0), row.IsDBNull(1) ? null : row.GetString(1))).FirstOrDefault();

    /// <summary>Inserts rows in one transaction and one round trip. They are durable when the method returns.</summary>
    /// <param name="rows">The rows.</param>
    /// <param name="writer">The name of the writer in the rows.</param>
    /// <exception cref="NpgsqlException">
    /// The journal has an event with the same number, and no row is written; or the connection is lost, and it is unknown whether
    /// all or none are.
    /// </exception>
    /// <exception cref="IOException">The server has stopped syncing, so the rows are not durable.</exception>
    public void Insert(IReadOnlyList<JournalRow> rows, string writer)
    {
        using var batch = new NpgsqlBatch(connection);
        foreach (var row in rows)
        {
            batch.BatchCommands.Add(new NpgsqlBatchCommand(InsertRow)
            {
                Parameters =
                {
                    Number(row.Created), Text(row.PersistenceId), Number(row.SequenceNr),
                    new NpgsqlParameter<byte[]> { TypedValue = row.Message }, Text(row.Tags), Text(row.Manifest),
                    new NpgsqlParameter<int> { TypedValue = row.SerializerId }, Text(writer),
                },
            });
        }

        // A reload can turn fsync off at any time, and no session can keep it on.
        batch.BatchCommands.Add(new NpgsqlBatchCommand(Durability.IsSynced));
        using var reader = batch.ExecuteReader();
        var isSynced = reader.Read() && reader.GetBoolean(0);

        // The commit follows the last result, and can fail.
        reader.NextResult();
        if (!isSynced) throw new IOException("The server has turned fsync off, so a power failure can lose what it commits.");
    }

    /// <summary>
    /// Deletes the events of a persistent actor up to a number in one transaction. The newest event of all remains, marked as
    /// deleted, so that its number is not used again.
    /// </summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public void Delete(string persistenceId, long toSequenceNr)
    {
        using var batch = new NpgsqlBatch(connection);
        foreach (var sql in new[]
        {
            $"""
            DELETE FROM {Table} WHERE persistence_id = $1 AND sequence_number <= $2
              AND sequence_number < (SELECT MAX(sequence_number) FROM {Table} WHERE persistence_id = $1)
            """,
            $"UPDATE {Table} SET deleted = true WHERE persistence_id = $1 AND sequence_number <= $2",
        })
            batch.BatchCommands.Add(new NpgsqlBatchCommand(sql) { Parameters = { Text(persistenceId), Number(toSequenceNr) } });
        batch.ExecuteNonQuery();
    }

    /// <summary>Returns the names of the journals that begin with a text.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public IReadOnlyList<string> NamesWith(string prefix) => connection.Command(
            $"SELECT DISTINCT persistence_id FROM {Table} WHERE starts_with(persistence_id, $1) ORDER BY 1",
            [prefix],
            WholeTableSeconds)
        .ReadAll(row => row.GetString(0));

    /// <summary>Puts a text before the names of journals whose locks this session holds, in one transaction.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public void Rename(string[] persistenceIds, string prefix) => connection.Execute(
        $"UPDATE {Table} SET persistence_id = $1 || persistence_id WHERE persistence_id = ANY($2)",
        [prefix, persistenceIds],
        WholeTableSeconds);

    /// <summary>Verifies that the session still exists, and with it its locks.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public void Check() => connection.Execute("SELECT 1", []);

    /// <summary>Lets time pass while the session holds its locks.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public void Wait(TimeSpan time) =>
        connection.Execute("SELECT pg_sleep($1)", [time.TotalSeconds], connection.CommandTimeout + (int)time.TotalSeconds);

    /// <summary>Ends the session. The server releases its locks and rolls back what is not committed.</summary>
    public void Dispose() => connection.Dispose();

    private static NpgsqlParameter<string> Text(string value) => new() { TypedValue = value };

    private static NpgsqlParameter<long> Number(long value) => new() { TypedValue = value };
}

/// <summary>The session that holds the lock of a journal.</summary>
/// <param name="Pid">The server's process.</param>
/// <param name="Address">Where the client is.</param>
/// <param name="LastSeen">When it began or ended its last command. A live one does that every second.</param>
internal sealed record LockHolder(int Pid, string Address, DateTime LastSeen);
