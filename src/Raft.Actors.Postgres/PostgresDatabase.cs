using Npgsql;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>The PostgreSQL database in which nodes keep their journals, all in one table.</summary>
internal sealed class PostgresDatabase
{
    /// <summary>How every <see cref="Name"/> begins.</summary>
    public const string Product = "PostgreSQL";

    /// <summary>The table of the journals.</summary>
    public const string Table = "raft_journal";

    /// <summary>
    /// How long the server may take for a command or a new connection. A longer command counts as failed, and its connection as
    /// lost.
    /// </summary>
    public static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a process waits before it uses a journal that another data folder wrote. The process there may have lost its
    /// session: it notices that within <see cref="CommandTimeout"/> and a second, and stops its node. Until then that node may
    /// answer reads.
    /// </summary>
    public TimeSpan TakeoverPause { get; init; } = CommandTimeout + TimeSpan.FromSeconds(5);

    /// <summary>
    /// The columns that Akka.Persistence.Sql maps. The one index finds the events of a node, and rejects a second event with the
    /// same number. The lock lets one process at a time create the table.
    /// </summary>
    private const string CreateTable = $"""
        SELECT pg_advisory_xact_lock(hashtextextended('{Table}', 0));
        CREATE TABLE IF NOT EXISTS {Table} (
          ordering bigint GENERATED ALWAYS AS IDENTITY,
          created bigint NOT NULL,
          deleted boolean NOT NULL,
          persistence_id text COLLATE "C" NOT NULL,
          sequence_number bigint NOT NULL,
          message bytea NOT NULL,
          tags text,
          manifest text,
          identifier integer,
          writer_uuid text,
          PRIMARY KEY (persistence_id, sequence_number))
        """;

    /// <summary>A table that the user may not read can't have the journals that it has written.</summary>
    private const string TableElsewhere = $"""
        SELECT format('%I.%I', nspname, relname) FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
        WHERE relname = '{Table}' AND nspname <> ALL (current_schemas(true)) AND has_table_privilege(pg_class.oid, 'SELECT')
        ORDER BY 1 LIMIT 1
        """;

    /// <summary>
    /// A server that hears nothing from a client ends its session, and with it its locks, after 11 to 15 seconds. Nothing else
    /// may end an idle session. Older servers lack some of the settings. A session that has set <c>synchronous_commit</c> keeps
    /// it when the server reloads its configuration.
    /// </summary>
    private const string SetSession = """
        SELECT count(set_config(name, value, false))
        FROM (VALUES ('tcp_keepalives_idle', '5'), ('tcp_keepalives_interval', '2'), ('tcp_keepalives_count', '3'),
          ('tcp_user_timeout', '15000'), ('idle_session_timeout', '0'), ('statement_timeout', '0'),
          ('synchronous_commit', current_setting('synchronous_commit'))) AS wanted (name, value)
        WHERE name IN (SELECT name FROM pg_settings)
        """;

    private readonly NpgsqlConnectionStringBuilder _settings;

    /// <param name="connectionString">How to connect, as Npgsql reads it.</param>
    /// <exception cref="FormatException">
    /// The text can't be used. The message does not contain it, as it may have a password.
    /// </exception>
    public PostgresDatabase(string connectionString)
    {
        try
        {
            _settings = new NpgsqlConnectionStringBuilder(connectionString);
        }
        catch (Exception e) when (e is ArgumentException or FormatException or InvalidCastException or OverflowException)
        {
            // The cause quotes the text.
            throw NoConnectionString();
        }

        if (string.IsNullOrEmpty(_settings.Host)) throw new FormatException("it names no Host.");

        // libpq separates the settings by spaces, or writes a URL. Npgsql takes that for one value, which messages show.
        if (_settings.Host.Contains('=') || _settings.Host.Contains("://", StringComparison.Ordinal)
            || HasPassword(_settings.Database) || HasPassword(_settings.Username))
            throw NoConnectionString();

        // Npgsql takes the first of several hosts that answers. A standby takes no writes, and its journals may be behind.
        if (HasSeveralHosts && _settings.TargetSessionAttributes != "read-write")
            _settings.TargetSessionAttributes = "primary";
    }

    /// <summary>The server and the database, for people: no password.</summary>
    public string Name => $"{Product} {_settings.Host}:{_settings.Port}/{_settings.Database ?? _settings.Username}";

    /// <summary>The connection string for reading events; connections are pooled.</summary>
    public string ConnectionString => _settings.ConnectionString;

    private bool HasSeveralHosts => _settings.Host!.Contains(',');

    /// <summary>Returns the database that a connection string names.</summary>
    public static PostgresDatabase Of(string connectionString) => new(connectionString);

    /// <summary>Opens a pooled connection that changes no journal.</summary>
    /// <exception cref="NpgsqlException">The server can't be reached or refuses the connection.</exception>
    public NpgsqlConnection OpenForReading() => new NpgsqlConnection(ConnectionString).Opened();

    /// <summary>
    /// Opens a connection that changes journals, verifies that a commit on it is durable, and creates the table if it does not
    /// exist.
    /// </summary>
    /// <returns>A connection outside of the pool. A command that takes too long ends it.</returns>
    /// <exception cref="UnusableJournalException">A commit would not be durable, or another schema has the table.</exception>
    /// <exception cref="NpgsqlException">The server can't be reached, or refuses the connection or the table.</exception>
    public NpgsqlConnection OpenForWriting()
    {
        var connection = new NpgsqlConnection(new NpgsqlConnectionStringBuilder(ConnectionString)
        {
            Pooling = false,
            Enlist = false,
            CommandTimeout = (int)CommandTimeout.TotalSeconds,
            Timeout = (int)CommandTimeout.TotalSeconds,
            CancellationTimeout = -1,
            MaxAutoPrepare = 16,
            AutoPrepareMinUsages = 2,
            ApplicationName = "raft journal",
        }.ConnectionString);
        return connection.Opened(Prepare);
    }

    /// <summary>Verifies that the database can keep journals, and creates their table.</summary>
    /// <exception cref="UnusableJournalException">It can't.</exception>
    public void Require(JournalHost host) => Try(host, () =>
    {
        RequireOwnSessions();
        return OpenForWriting();
    }).Dispose();

    /// <summary>Uses the database before a node starts.</summary>
    /// <exception cref="UnusableJournalException">It can't be used.</exception>
    public T Try<T>(JournalHost host, Func<T> use)
    {
        try
        {
            return use();
        }
        catch (NpgsqlException e)
        {
            // Of several hosts, Npgsql says only that none was suitable.
            var why = HasSeveralHosts && e is not PostgresException and { InnerException: null or AggregateException }
                ? $"none of the hosts answers as the primary{(e.InnerException is { } all ? $" ({all.Message})" : "")}"
                : e.Message;
            throw new UnusableJournalException(
                $"{Name} can't be used for the journal: {why}. Check the server and {host.ConnectionSetting}.", e);
        }
    }

    /// <summary>Verifies that a connection keeps its session, and with it its locks and settings.</summary>
    /// <exception cref="UnusableJournalException">A pooler shares sessions between connections.</exception>
    /// <exception cref="NpgsqlException">The server can't be reached or refuses the connection.</exception>
    public void RequireOwnSessions()
    {
        const string Session = "SELECT pg_backend_pid()";
        var unpooled = new NpgsqlConnectionStringBuilder(ConnectionString) { Pooling = false };
        using var first = new NpgsqlConnection(unpooled.ConnectionString).Opened();
        var own = first.Scalar(Session);

        // A pooler gives its clients a number of its own. One that shares sessions hands the idle one to the next client, or
        // takes turns.
        if (first.ProcessID.Equals(own)) return;
        using var second = new NpgsqlConnection(unpooled.ConnectionString).Opened();
        if (Equals(own, second.Scalar(Session)) || !Equals(own, first.Scalar(Session)))
            throw new UnusableJournalException(
                $"{Name} is a pooler that shares sessions between connections, so a node could not keep the lock of its journal. "
                + "Set pool_mode = session, or name the server itself.");
    }

    /// <summary>
    /// Forgets the pooled connections. After a restart of the server each of them would fail once.
    /// </summary>
    public void ClearPool()
    {
        using var connection = new NpgsqlConnection(ConnectionString);
        NpgsqlConnection.ClearPool(connection);
    }

    private static FormatException NoConnectionString() =>
        new("this is not a connection string. Write it as Host=db.internal;Database=raft;Username=raft;Password=secret.");

    private static bool HasPassword(string? value) =>
        value is not null && value.Contains('=') && value.Contains("password", StringComparison.OrdinalIgnoreCase);

    private void Prepare(NpgsqlConnection connection)
    {
        connection.Scalar(SetSession);
        if (Durability.Read(connection).Problem is { } problem)
            throw new UnusableJournalException($"{Name} {problem}");
        if (connection.Scalar($"SELECT to_regclass('{Table}')::text") is not DBNull) return;
        if (connection.Scalar(TableElsewhere) is string other)
            throw new UnusableJournalException(
                $"{Name} has the table {other}, and none in the search path, so the node would begin empty. If that is its data, "
                + $"correct Search Path in the connection string. If not, run: CREATE TABLE SCHEMA.{Table} (LIKE {other} "
                + "INCLUDING ALL)");
        connection.Scalar(CreateTable);
    }
}
