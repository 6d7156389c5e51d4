using System.Data.Common;
using Microsoft.Data.Sqlite;
using Raft.Actors.Postgres;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Host.Tests.Postgres;

namespace Raft.Host.Tests.Storage;

/// <summary>An empty database for journals, and the plugins for it.</summary>
internal abstract class DatabaseUnderTest : IDisposable
{
    /// <summary>The file in <c>hocon/</c>.</summary>
    public abstract string ConfigFile { get; }

    /// <summary>The plugin with the direct path for writes.</summary>
    protected abstract Type Direct { get; }

    /// <summary>The plugin that writes as Akka.Persistence.Sql does.</summary>
    protected abstract Type Plain { get; }

    /// <summary>Selects what the rows of persistent actor <c>@id</c> have in common, whoever wrote them.</summary>
    protected abstract string SelectRows { get; }

    /// <summary>Creates a database.</summary>
    public static async Task<DatabaseUnderTest> CreateAsync(JournalKind kind) =>
        kind == JournalKind.Sqlite ? new SqliteUnderTest() : new PostgresUnderTest(await PostgresServer.NewDatabaseAsync());

    /// <summary>Creates a SQLite file in a folder.</summary>
    public static DatabaseUnderTest InFolder(string folder) => new SqliteUnderTest(folder);

    /// <summary>Returns HOCON for a plugin.</summary>
    public string Config(JournalPlugin plugin) =>
        $"akka.persistence.journal.sql.class = \"{(plugin == JournalPlugin.Direct ? Direct : Plain).AssemblyQualifiedName}\"";

    /// <summary>Opens the journal for an ActorSystem.</summary>
    public abstract INodeJournal OpenJournal();

    /// <summary>The rows of a persistent actor, without what differs each time: time and writer.</summary>
    public IReadOnlyList<string> Rows(string persistenceId)
    {
        using var connection = Open();
        using var command = connection.CreateCommand();
        command.CommandText = SelectRows;
        var id = command.CreateParameter();
        (id.ParameterName, id.Value) = ("@id", persistenceId);
        command.Parameters.Add(id);
        using var reader = command.ExecuteReader();
        var rows = new List<string>();
        while (reader.Read()) rows.Add(reader.GetString(0));
        return rows;
    }

    public abstract void Dispose();

    protected abstract DbConnection Open();

    private sealed class SqliteUnderTest : DatabaseUnderTest
    {
        private readonly TempFolder? _folder;
        private readonly JournalFile _file;

        /// <param name="folder">The folder of the file; null for a temporary one.</param>
        public SqliteUnderTest(string? folder = null)
        {
            if (folder is null) _folder = new TempFolder();
            _file = new JournalFile(Path.Combine(folder ?? _folder!.Path, "journal.db"));
            _file.Open().Dispose();
        }

        public override string ConfigFile => "persistence-sqlite.conf";

        public override INodeJournal OpenJournal() =>
            new SqliteJournals(new JournalHost()).Open(Path.GetDirectoryName(_file.Path)!, new NodeId("n1"), wasThere: false);

        protected override Type Direct => typeof(SqliteJournal);

        protected override Type Plain => typeof(SyncedJournal);

        protected override string SelectRows => """
            SELECT sequence_number || ' ' || deleted || ' ' || hex(message) || ' ' || tags || ' ' || manifest || ' ' || identifier
              || ' ' || (created > 0) || ' ' || length(writer_uuid)
            FROM journal WHERE persistence_id = @id ORDER BY ordering
            """;

        public override void Dispose()
        {
            SqliteConnection.ClearAllPools();
            _folder?.Dispose();
        }

        protected override DbConnection Open() => _file.OpenForWriting();
    }

    private sealed class PostgresUnderTest : DatabaseUnderTest
    {
        private readonly TempFolder _marks = new();
        private readonly PostgresDatabase _database;

        public PostgresUnderTest(string connectionString)
        {
            _database = new PostgresDatabase(connectionString) { TakeoverPause = TimeSpan.Zero };
            Open().Dispose();
        }

        public override string ConfigFile => "persistence-postgres.conf";

        public override INodeJournal OpenJournal() => new PostgresMonitor(_database, _marks.Path, new JournalHost());

        protected override Type Direct => typeof(PostgresJournal);

        protected override Type Plain => typeof(Akka.Persistence.Sql.Journal.SqlWriteJournal);

        protected override string SelectRows => """
            SELECT concat_ws(' ', sequence_number, deleted, encode(message, 'hex'), tags, manifest, identifier, created > 0,
              length(writer_uuid))
            FROM raft_journal WHERE persistence_id = @id ORDER BY ordering
            """;

        public override void Dispose()
        {
            _database.ClearPool();
            _marks.Dispose();
        }

        protected override DbConnection Open() => _database.OpenForWriting();
    }
}

/// <summary>How a plugin writes.</summary>
public enum JournalPlugin
{
    /// <summary>By the direct path.</summary>
    Direct,

    /// <summary>As Akka.Persistence.Sql does.</summary>
    Plain,
}
