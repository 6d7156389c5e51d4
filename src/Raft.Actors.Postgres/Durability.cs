using Npgsql;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>The settings of a PostgreSQL session that decide whether a commit survives a power failure.</summary>
/// <param name="Fsync">Whether the server syncs anything.</param>
/// <param name="SynchronousCommit">What a commit waits for.</param>
/// <param name="IsStandby">Whether the server is a standby, which accepts no writes.</param>
/// <param name="IsUnlogged">Whether the table of the journals is emptied after a crash.</param>
internal readonly record struct Durability(string Fsync, string SynchronousCommit, bool IsStandby, bool IsUnlogged)
{
    private const string Query = $"""
        SELECT current_setting('fsync'), current_setting('synchronous_commit'), pg_is_in_recovery(),
          COALESCE((SELECT relpersistence <> 'p' FROM pg_class WHERE oid = to_regclass('{PostgresDatabase.Table}')), false)
        """;

    /// <summary>
    /// Why an acknowledged write could be lost, as the end of a sentence and what to do; null if none can. Every other value of
    /// <c>synchronous_commit</c> waits for the server's own disk.
    /// </summary>
    public string? Problem =>
        IsStandby ? "is a standby and accepts no writes. Name the primary server in the connection string."
        : Fsync != "on" ? "has fsync off, so a power failure can lose acknowledged writes. Set fsync = on in postgresql.conf."
        : SynchronousCommit == "off"
            ? "has synchronous_commit off, so a crash can lose acknowledged writes. Set synchronous_commit = on for the server, "
            + "the database and the user."
        : IsUnlogged
            ? $"keeps the table {PostgresDatabase.Table} unlogged, so a crash empties it. Run ALTER TABLE "
            + $"{PostgresDatabase.Table} SET LOGGED."
        : null;

    /// <summary>Reads the settings of a session.</summary>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public static Durability Read(NpgsqlConnection connection) => new NpgsqlCommand(Query, connection)
        .ReadAll(row => new Durability(row.GetString(0), row.GetString(1), row.GetBoolean(2), row.GetBoolean(3)))[0];

    /// <summary>The settings as <c>raft doctor</c> shows them.</summary>
    public override string ToString() => $"fsync {Fsync}, synchronous_commit {SynchronousCommit}";
}
