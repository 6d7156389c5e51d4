using Npgsql;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>Keeps the journals of all nodes in one PostgreSQL database.</summary>
/// <param name="database">The database.</param>
/// <param name="nameOf">Returns the name of a node's journal in it.</param>
/// <param name="host">The process.</param>
internal sealed class PostgresJournals(PostgresDatabase database, Func<NodeId, string> nameOf, JournalHost host) : INodeJournals
{
    /// <summary>The file in <c>hocon/</c>.</summary>
    public const string ConfigFile = "persistence-postgres.conf";

    /// <summary>How long the session of a node that has just been stopped may take to end.</summary>
    private static readonly TimeSpan LockPatience = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public void Require() => Try(() =>
    {
        database.RequireOwnSessions();
        return database.OpenForWriting();
    }).Dispose();

    /// <inheritdoc/>
    public INodeJournal Open(string folder, NodeId node, bool wasThere)
    {
        var hadFile = File.Exists(Path.Combine(folder, "journal.db"));
        return new Journal(database, Try(() => PostgresKeeper.Begin(database, nameOf(node), folder, hadFile, host)));
    }

    /// <inheritdoc/>
    public IReadOnlyList<NodeId> SetAside(NodeId? kept, ClusterId successor) => Try<IReadOnlyList<NodeId>>(() =>
    {
        // The name of a journal ends with that of its node.
        var prefix = nameOf(new NodeId(""));
        using var session = new PostgresSession(database.OpenForWriting());
        var journals = session.NamesWith(prefix).Where(name => name != prefix + kept).ToArray();
        if (journals.FirstOrDefault(name => !session.TryLock(name, LockPatience)) is { } used)
            throw new UnusableJournalException(
                $"A process at {session.HolderOf(used)?.Address ?? "an unknown address"} uses the journal {used} in "
                + $"{database.Name}. Stop all nodes of the old cluster first; nothing was changed.");
        session.Rename(journals, Before(successor));
        return [.. journals.Select(name => new NodeId(name[prefix.Length..]))];
    });

    /// <inheritdoc/>
    public string SetAsideStatement(IReadOnlyList<NodeId> nodes, ClusterId successor) =>
        $"UPDATE {PostgresDatabase.Table} SET persistence_id = '{Before(successor)}' || persistence_id "
        + $"WHERE persistence_id IN ({string.Join(", ", nodes.Select(node => $"'{nameOf(node)}'"))});";

    private static string Before(ClusterId successor) => $"before-{successor}/";

    private T Try<T>(Func<T> open)
    {
        try
        {
            return open();
        }
        catch (NpgsqlException e)
        {
            throw new UnusableJournalException(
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
              class = "Raft.Actors.Postgres.PostgresJournal, Raft.Actors.Postgres"
              connection-string = {{HoconText.Quoted(database.ConnectionString)}}
              writer = "{{keeper.Writer}}"
              marks = {{HoconText.Quoted(keeper.MarksFolder)}}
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
