using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using LinqToDB;
using Raft.Actors.Configuration;

namespace Raft.Actors.Sqlite;

/// <summary>Gives the Raft groups of a service a journal in a SQLite file.</summary>
public static class SqliteHostingExtensions
{
    /// <summary>
    /// Makes the file <c>journal.db</c> in a folder the default journal of the ActorSystem. Each write waits for the disk, as the
    /// persistent state of Figure 2 of the paper requires. The folder is locked until the ActorSystem terminates.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="folder">A folder for this node only, on a local disk. It is created if it does not exist.</param>
    /// <exception cref="ArgumentException"><paramref name="folder"/> is empty.</exception>
    /// <exception cref="RaftConfigurationException">Another node uses the folder, or the file can't be used.</exception>
    public static AkkaConfigurationBuilder WithSqliteJournal(this AkkaConfigurationBuilder builder, string folder)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(folder);
        var journal = JournalFolder.Open(Path.GetFullPath(folder));
        AddOptions(builder, journal.ConnectionString);
        return builder
            .AddHocon(ConfigOf(journal.ConnectionString), HoconAddMode.Prepend)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithActors((system, _) => system.RegisterOnTermination(journal.Dispose));
    }

    /// <summary>The plugin opens its own connections, and a connection string can't set a pragma.</summary>
    private static void AddOptions(AkkaConfigurationBuilder builder, string connectionString)
    {
        var setup = builder.Setups.OfType<MultiDataOptionsSetup>().FirstOrDefault();
        if (setup is null) builder.AddSetup(setup = new MultiDataOptionsSetup());
        setup.AddDataOptions(
            "akka.persistence.journal.sql",
            new DataOptions()
                .UseConnectionString(ProviderName.SQLiteMS, connectionString)
                .UseAfterConnectionOpened(JournalFolder.UseFullSync));
    }

    /// <summary>SQLite has one writer at a time, so more writers would only wait for each other.</summary>
    private static Config ConfigOf(string connectionString) => $$"""
        akka.persistence.journal {
          plugin = "akka.persistence.journal.sql"
          sql {
            plugin-id = "akka.persistence.journal.sql"
            provider-name = "SQLite.MS"
            connection-string = "{{connectionString.Replace("\\", "\\\\").Replace("\"", "\\\"")}}"
            auto-initialize = on
            parallelism = 1
          }
        }
        """;
}
