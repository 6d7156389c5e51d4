using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using LinqToDB;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>Gives the Raft groups of a service a journal in a SQLite file.</summary>
public static class SqliteHostingExtensions
{
    /// <summary>Writes block until they are on the disk, so the journal has a thread. SQLite has one writer at a time.</summary>
    private const string Plugin = """
        akka.persistence.journal {
          plugin = "akka.persistence.journal.sql"
          sql {
            class = "Raft.Actors.Sqlite.SqliteJournal, Raft.Actors.Sqlite"
            plugin-id = "akka.persistence.journal.sql"
            plugin-dispatcher = "akka.persistence.journal.sql.dispatcher"
            dispatcher { type = Dispatcher, executor = "Raft.Actors.Sql.JournalThread, Raft.Actors.Sql" }
            provider-name = "SQLite.MS"
            auto-initialize = off
            follows-table-mapping = on
            parallelism = 1
          }
        }
        """;

    /// <summary>
    /// Makes the file <c>journal.db</c> in a folder the default journal of the ActorSystem. Each write waits for the disk, as the
    /// persistent state of Figure 2 of the paper requires. The journal tells all groups when it has lost events, and when the
    /// disk is full or fails. The folder is locked from the start of the ActorSystem until it terminates.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="folder">A folder for this node only, on a local disk. It is created if it does not exist.</param>
    /// <exception cref="ArgumentException"><paramref name="folder"/> is empty.</exception>
    /// <exception cref="RaftConfigurationException">
    /// At the start of the host: another node uses the folder, or the file can't be used.
    /// </exception>
    public static AkkaConfigurationBuilder WithSqliteJournal(this AkkaConfigurationBuilder builder, string folder) =>
        builder.WithSqliteJournal(folder, _ => { });

    /// <summary>Like <see cref="WithSqliteJournal(AkkaConfigurationBuilder, string)"/>, with options.</summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="folder">A folder for this node only, on a local disk. It is created if it does not exist.</param>
    /// <param name="configure">Sets the options.</param>
    /// <exception cref="ArgumentException"><paramref name="folder"/> is empty.</exception>
    public static AkkaConfigurationBuilder WithSqliteJournal(
        this AkkaConfigurationBuilder builder, string folder, Action<SqliteJournalOptions> configure)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(folder);
        var options = new SqliteJournalOptions();
        configure(options);
        var path = Path.GetFullPath(folder);
        var file = new JournalFile(Path.Combine(path, SqliteJournals.FileName));
        CreateEarly(path);
        ServiceFolder.AddTo(builder, path);
        AddOptions(builder, file.ConnectionString);
        return builder
            .AddHocon($"{Plugin}\n{SqliteNodeJournal.ConfigOf(file)}", HoconAddMode.Prepend)
            .AddHocon("akka.persistence.journal.sql.disk-reserve = 16MiB", HoconAddMode.Append)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithJournal(path, options.Opened, (system, host) =>
                new SqliteJournals(host with { EndsAfterFailedSync = options.EndProcessAfterFailedSync })
                    .Open(path, NodeOf(system.Settings.Config), wasThere: false));
    }

    /// <summary>A service may put files of its own there, such as a snapshot store, before its ActorSystem starts.</summary>
    private static void CreateEarly(string path)
    {
        try
        {
            Directory.CreateDirectory(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The start says what is wrong with the folder.
        }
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
                .UseAfterConnectionOpened(connection => JournalFile.UseFullSync((SqliteConnection)connection)));
    }

    /// <summary>Returns the name of the node, for advice.</summary>
    private static NodeId NodeOf(Config config) => new(
        RaftConfig.GroupsIn(config).Select(group => RaftConfig.ForGroup(config, new GroupId(group))).Append(config)
            .Select(section => section.GetString("raft.node-id"))
            .FirstOrDefault(name => !string.IsNullOrEmpty(name)) ?? "NODE");
}
