using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using LinqToDB;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Storage;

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
    /// At the start of the host: another node uses the folder, the file can't be used, or the path is relative outside
    /// Development.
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
        return builder.WithFolder(folder, Path.GetFullPath(folder), held: null, configure);
    }

    /// <summary>
    /// For replicas that share a volume, such as those of a Compose service: takes a folder <c>n1</c>, <c>n2</c>, … in it that no
    /// other process holds, keeps the journal there, and makes its name the node id. So a new container continues an existing
    /// node, whatever it is called. Call it before the groups are added, and give those no <c>NodeId</c>.
    /// </summary>
    /// <remarks>
    /// Of the free folders it takes the one that was held last, and it creates the next if none is free. The folder is locked
    /// from this call until the ActorSystem terminates. Only n1 begins a cluster, so no number of new replicas forms a second.
    /// </remarks>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="sharedFolder">A folder for all replicas, on a local disk. It is created if it does not exist.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <exception cref="ArgumentException"><paramref name="sharedFolder"/> is empty.</exception>
    /// <exception cref="RaftConfigurationException">A group was added before, or the folder can't be used.</exception>
    public static AkkaConfigurationBuilder WithSqliteJournalOfReplica(
        this AkkaConfigurationBuilder builder, string sharedFolder, Action<SqliteJournalOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(sharedFolder);
        if (builder.Setups.Any(setup => setup is RaftSetup or JournalSetup))
            throw new RaftConfigurationException(
                "WithSqliteJournalOfReplica chooses the node id: call it before the groups are added, and add no other journal.");
        if (SqliteServiceJournals.AreIn(sharedFolder))
            throw new RaftConfigurationException(
                $"{sharedFolder} is the folder of one node. Pass the folder that contains those of all: n1, n2 and so on.");
        var claim = ReplicaClaim.Take(sharedFolder);
        return claim.AddTo(builder).WithFolder(sharedFolder, claim.Folder, claim.Held, configure);
    }

    private static AkkaConfigurationBuilder WithFolder(
        this AkkaConfigurationBuilder builder, string given, string path, FileStream? held,
        Action<SqliteJournalOptions>? configure)
    {
        var options = new SqliteJournalOptions();
        configure?.Invoke(options);
        var file = new JournalFile(Path.Combine(path, SqliteJournals.FileName));
        CreateEarly(path);
        ServiceFolder.AddTo(builder, path);
        AddOptions(builder, file.ConnectionString);
        return builder
            .AddHocon($"{Plugin}\n{SqliteMonitor.ConfigOf(file)}", HoconAddMode.Prepend)
            .AddHocon("akka.persistence.journal.sql { disk-reserve = 16MiB, replay-filter.mode = fail }", HoconAddMode.Append)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithJournal(path, Open, held, isLocal: true);

        INodeJournal Open(ActorSystem system, JournalHost host)
        {
            LastingFolder.Require(system, "the folder of the SQLite journal", given);
            return new SqliteJournals(host with { EndsAfterFailedSync = options.EndProcessAfterFailedSync })
                .Open(path, NodeOf(system.Settings.Config), wasThere: false);
        }
    }

    /// <summary>A service may put files of its own there, such as a snapshot store, before its ActorSystem starts.</summary>
    private static void CreateEarly(string path)
    {
        // The start says what is wrong with the folder.
        BestEffort.OnDisk(() => Directory.CreateDirectory(path));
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
    private static NodeId NodeOf(Config config) =>
        new(RaftConfig.NodeIdsIn(config).FirstOrDefault(name => !string.IsNullOrEmpty(name)) ?? "NODE");
}
