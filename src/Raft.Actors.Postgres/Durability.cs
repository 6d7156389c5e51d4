using Npgsql;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>The settings of a PostgreSQL session that decide whether a commit survives a power failure.</summary>
/// <param name="Fsync">Whether the server syncs anything.</param>
/// <param name="SynchronousCommit">What a commit waits for.</param>
/// <param name="IsStandby">Whether the server is a standby, which accepts no writes.</param>
/// <param name="IsUnlogged">Whether the table of the journals is emptied after a crash.</param>
/// <param name="HasSafekeepers">Whether the server is Neon's, and names its safekeepers as the synchronous standby.</param>
internal readonly record struct Durability(
    string Fsync, string SynchronousCommit, bool IsStandby, bool IsUnlogged, bool HasSafekeepers)
{
    /// <summary>Asks whether the commits of a session that was accepted still reach a disk.</summary>
    public const string IsSynced = $"""
        SELECT CASE WHEN current_setting('fsync') = 'on' THEN true
          ELSE current_setting('synchronous_commit') IN ('on', 'remote_apply') AND {Safekeepers} END
        """;

    /// <summary>
    /// Neon discards the server's own disk, and so does not sync it. A commit waits for the standby <c>walproposer</c>, which
    /// answers when a majority of the safekeepers has synced. Anybody can set a name with a dot, but <c>pg_settings</c> lists it
    /// only if a loaded extension defines it.
    /// </summary>
    private const string Safekeepers = """
        (current_setting('synchronous_standby_names') = 'walproposer'
          AND EXISTS (SELECT FROM pg_settings WHERE name = 'neon.safekeepers' AND setting <> ''))
        """;

    private const string Query = $"""
        SELECT current_setting('fsync'), current_setting('synchronous_commit'), pg_is_in_recovery(),
          COALESCE((SELECT relpersistence <> 'p' FROM pg_class WHERE oid = to_regclass('{PostgresDatabase.Table}')), false),
          {Safekeepers}
        """;

    /// <summary>
    /// Why an acknowledged write could be lost, as the end of a sentence and what to do; null if none can. Every other value of
    /// <c>synchronous_commit</c> waits for the server's own disk.
    /// </summary>
    public string? Problem =>
        IsStandby ? "is a standby and accepts no writes. Name the primary server in the connection string."
        : HasSafekeepers && SynchronousCommit is not ("on" or "remote_apply")
            ? $"has synchronous_commit {SynchronousCommit}, so a commit does not wait for Neon's safekeepers and can be lost. "
            + "Run ALTER ROLE CURRENT_USER SET synchronous_commit = on."
        : Fsync != "on" && !HasSafekeepers
            ? "has fsync off, so a power failure can lose acknowledged writes. Set fsync = on in postgresql.conf."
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
        .ReadAll(row => new Durability(
            row.GetString(0), row.GetString(1), row.GetBoolean(2), row.GetBoolean(3), row.GetBoolean(4)))[0];

    /// <summary>The settings as <c>raft doctor</c> shows them.</summary>
    public override string ToString() =>
        $"{(HasSafekeepers ? "Neon's safekeepers" : $"fsync {Fsync}")}, synchronous_commit {SynchronousCommit}";
}
