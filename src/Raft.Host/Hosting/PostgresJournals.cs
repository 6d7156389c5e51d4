using Npgsql;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Host.Storage;
using Raft.Host.Storage.Postgres;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>Keeps the journals of all nodes in one PostgreSQL database.</summary>
/// <param name="database">The database.</param>
/// <param name="nameOf">Returns the name of a node's journal in it.</param>
internal sealed class PostgresJournals(PostgresDatabase database, Func<NodeId, string> nameOf) : INodeJournals
{
    /// <summary>The file in <c>hocon/</c>.</summary>
    public const string ConfigFile = "persistence-postgres.conf";

    /// <inheritdoc/>
    public void Require() => Try(database.OpenForWriting).Dispose();

    /// <inheritdoc/>
    public INodeJournal Open(string folder, NodeId node, bool wasThere)
    {
        var hadFile = File.Exists(Path.Combine(folder, SqliteJournals.FileName));
        return new Journal(database, Try(() => PostgresKeeper.Begin(database, nameOf(node), folder, hadFile)));
    }

    /// <inheritdoc/>
    public string SetAsideStatement(IReadOnlyList<NodeId> nodes, ClusterId successor) =>
        $"UPDATE {PostgresDatabase.Table} SET persistence_id = 'before-{successor}/' || persistence_id "
        + $"WHERE persistence_id IN ({string.Join(", ", nodes.Select(node => $"'{nameOf(node)}'"))});";

    private T Try<T>(Func<T> open)
    {
        try
        {
            return open();
        }
        catch (NpgsqlException e)
        {
            throw new StartupException(
                $"{database.Name} can't be used for the journal: {e.Message}. Check the server and RAFT_JOURNAL_CONNECTION.", e);
        }
    }

    private sealed class Journal(PostgresDatabase database, PostgresKeeper keeper) : INodeJournal
    {
        public string? Loss => keeper.Loss;

        /// <summary>The database checks its own pages.</summary>
        public string? Damage => null;

        public string ConfigFile => PostgresJournals.ConfigFile;

        public string Config => $$"""
            akka.persistence.journal.sql {
              class = "Raft.Host.Storage.Postgres.PostgresJournal, raft"
              connection-string = {{NodeConfig.Quoted(database.ConnectionString)}}
              writer = "{{keeper.Writer}}"
              marks = {{NodeConfig.Quoted(keeper.MarksFolder)}}
              auto-initialize = off

              # Writes block until they are durable, so the journal has a thread of its own.
              plugin-dispatcher = "akka.persistence.journal.sql.dispatcher"
              dispatcher { type = Dispatcher, executor = "Raft.Host.Storage.JournalThread, raft" }
            }
            """;

        public IDiskProbe NewProbe(JournalHealth health) => new DatabaseProbe(database);

        public void Dispose() => keeper.Dispose();
    }
}
