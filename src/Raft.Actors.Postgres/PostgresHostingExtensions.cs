using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>Gives the Raft groups of a service a journal in PostgreSQL.</summary>
public static class PostgresHostingExtensions
{
    /// <summary>
    /// Akka.Persistence.Sql names the process as the writer, so the filter would refuse or drop the events of an actor that has
    /// returned to a process. The table's key refuses a second writer, and a node checks its own events.
    /// </summary>
    private const string Unfiltered = "akka.persistence.journal.sql.replay-filter.mode = off";

    /// <summary>
    /// Makes the table <c>raft_journal</c> the default journal of the ActorSystem, and creates it if it does not exist. Each
    /// node's journal is locked while the ActorSystem runs, and learns when the database has lost its events. Clusters that share
    /// a database need different names in <see cref="RaftOptions.JournalCluster"/>, from their first start.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="connectionString">How to connect, as Npgsql reads it.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <exception cref="RaftConfigurationException">
    /// The connection string or the folder is invalid. At the start of the host: the server can't be reached or does not sync its
    /// commits, or another process runs the node.
    /// </exception>
    public static AkkaConfigurationBuilder WithPostgresJournal(
        this AkkaConfigurationBuilder builder, string connectionString, Action<PostgresJournalOptions>? configure = null)
    {
        var options = new PostgresJournalOptions();
        configure?.Invoke(options);
        if (options.Folder?.Trim() is "")
            throw new RaftConfigurationException("WithPostgresJournal: Folder is empty. Name a folder, or leave it null.");
        var folder = options.Folder is null ? null : Path.GetFullPath(options.Folder);
        var database = Parse(connectionString);
        if (folder is not null) ServiceFolder.AddTo(builder, folder);
        return builder
            .AddHocon(Plugin(), HoconAddMode.Prepend)
            .AddHocon(PostgresMonitor.ConfigOf(database), HoconAddMode.Prepend)
            .AddHocon(Unfiltered, HoconAddMode.Append)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithJournal(folder, (system, host) =>
            {
                if (options.Folder is { } given) LastingFolder.Require(system, "the Folder of WithPostgresJournal", given);
                database.Require(host);
                return new PostgresMonitor(database, folder, host);
            });
    }

    private static Config Plugin() =>
        ConfigurationFactory.FromResource("persistence-postgres.conf", typeof(PostgresHostingExtensions).Assembly);

    private static PostgresDatabase Parse(string connectionString) => UserInput.Parse(
        () => new PostgresDatabase(connectionString),
        e => new RaftConfigurationException($"The connection string of WithPostgresJournal can't be used: {e.Message}", e));
}
