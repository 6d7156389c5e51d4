using Npgsql;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Postgres;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Serialization;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Host.Hosting;
using Raft.Host.Tests.Storage;
using Xunit;

namespace Raft.Host.Tests.Postgres;

/// <summary>What a node finds out about its journal in PostgreSQL by the marks in its data folder.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class PostgresLossTests : IDisposable
{
    private const string Id = "raft/default/n1";

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [PostgresFact]
    public async Task A_journal_without_events_has_lost_nothing_however_often_its_node_starts()
    {
        var database = await DatabaseAsync();

        for (var start = 0; start < 3; start++) Assert.Null(LossIn("n1", database));
    }

    [PostgresFact]
    public async Task A_journal_that_is_as_long_as_before_has_lost_nothing()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 3);

        Assert.Null(LossIn("n1", database));
    }

    [PostgresFact]
    public async Task A_new_data_folder_does_not_make_a_journal_a_lost_one()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 3);

        Assert.Null(LossIn("new", database));
    }

    [PostgresFact]
    public async Task A_folder_of_another_group_is_refused_and_has_lost_nothing_afterwards()
    {
        var (database, other) = (await DatabaseAsync(), new GroupId("other"));
        Run("n1", database, appends: 3);
        var journals = JournalsOf(database, new(other, new ClusterId("raft")));

        var refused = Assert.Throws<RaftConfigurationException>(() => journals.Open(_root.File("n1"), new("n1"), wasThere: true));

        Assert.Contains("has the group default, not other.", refused.Message, StringComparison.Ordinal);
        Assert.Null(LossIn("n1", database));
    }

    [PostgresFact]
    public async Task A_folder_of_another_cluster_is_refused_and_has_lost_nothing_afterwards()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 3);
        var journals = JournalsOf(database, new(new GroupId("default"), new ClusterId("other")));

        var refused = Assert.Throws<RaftConfigurationException>(() => journals.Open(_root.File("n1"), new("n1"), wasThere: true));

        Assert.Contains("To keep its data, set RAFT_CLUSTER (or", refused.Message, StringComparison.Ordinal);
        Assert.Null(LossIn("n1", database));
    }

    [PostgresFact]
    public async Task A_node_that_has_moved_from_SQLite_is_refused_that_journal_also_in_a_copy()
    {
        OpenSqlite(wasThere: false).Dispose();
        Run("n1", await DatabaseAsync(), appends: 3, cluster: "shop");
        MakeSqliteNewer();

        var refused = Assert.Throws<RaftConfigurationException>(() => OpenSqlite(wasThere: true));

        Assert.Contains("Set RAFT_JOURNAL=postgres", refused.Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task A_node_on_SQLite_is_refused_the_journal_of_a_namesake_and_keeps_its_own()
    {
        var database = await DatabaseAsync();
        Run("rehearsal", database, appends: 3, cluster: "test");
        OpenSqlite(wasThere: false).Dispose();

        var refused = Assert.Throws<RaftConfigurationException>(() => Begin("n1", database));

        Assert.Contains("move to an empty database", refused.Message, StringComparison.Ordinal);
        using var kept = OpenSqlite(wasThere: true);
        Assert.Null(kept.Loss());
    }

    [PostgresFact]
    public async Task A_node_that_an_earlier_release_moved_is_refused_its_SQLite_journal_unless_it_was_used_since()
    {
        OpenSqlite(wasThere: false).Dispose();
        Run("n1", await DatabaseAsync(), appends: 3);
        File.Delete(_root.File("n1/journal-move"));
        File.WriteAllText(_root.File("n1/postgres/journal-state"), "ended in order\n");

        Assert.Throws<RaftConfigurationException>(() => OpenSqlite(wasThere: true));

        MakeSqliteNewer();
        using (var connection = new JournalFile(_root.File("n1/journal.db")).OpenForWriting())
            JournalFile.Query(connection, $"""
                INSERT INTO journal (created, deleted, persistence_id, sequence_number, message)
                VALUES ({File.GetLastWriteTimeUtc(_root.File("n1/journal-state")).Ticks}, 0, 'raft-default-n1', 1, x'')
                """);
        using var returned = OpenSqlite(wasThere: true);
        Assert.Null(returned.Loss());
    }

    [PostgresFact]
    public async Task An_emptied_table_is_a_loss()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 3);
        Execute(database, "TRUNCATE raft_journal");

        Assert.Equal($"the database has no journal {Id} any more", LossIn("n1", database));
    }

    [PostgresFact]
    public async Task Another_database_is_a_loss()
    {
        Run("n1", await DatabaseAsync(), appends: 3);

        Assert.Equal($"the database has no journal {Id} any more", LossIn("n1", await DatabaseAsync()));
    }

    [PostgresFact]
    public async Task The_journal_of_another_cluster_is_refused_and_the_own_one_has_lost_nothing_afterwards()
    {
        var (own, staging) = (await DatabaseAsync(), await DatabaseAsync());
        Run("n1", own, appends: 2, cluster: "production");
        Run("other", staging, appends: 5, cluster: "staging");

        var refused = Assert.Throws<UnusableJournalException>(() => LossIn("n1", staging));

        Assert.Contains("cluster staging, and this data folder to cluster production", refused.Message, StringComparison.Ordinal);
        Assert.Null(LossIn("n1", own));
    }

    [PostgresFact]
    public async Task A_node_returns_to_an_earlier_data_folder_of_its_cluster()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 2, cluster: "production");
        Run("other", database, appends: 2, cluster: "production");

        Assert.Null(LossIn("n1", database));
    }

    [PostgresFact]
    public async Task A_database_that_was_restored_from_an_older_backup_is_a_loss()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 5);
        Execute(database, "DELETE FROM raft_journal WHERE sequence_number > 3");

        Assert.Equal("the journal ends with event 3, but it once had event 5", LossIn("n1", database));
    }

    [PostgresFact]
    public async Task A_database_that_becomes_older_while_the_node_runs_halts_it_and_its_next_start_knows_the_loss()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 5);
        using (var keeper = Begin("n1", database))
        {
            keeper.Check(Id, 5);
            keeper.OnWritten(Id, 6);
            keeper.Check(Id, 7);

            var halted = Assert.Throws<NodeHaltedException>(() => keeper.Check(Id, 6));

            Assert.StartsWith("the journal ends with event 6, but it once had event 7", halted.Message, StringComparison.Ordinal);
        }

        Assert.Equal("the journal ends with event 6, but it once had event 7", LossIn("n1", database));
    }

    [PostgresFact]
    public async Task Without_a_folder_the_database_remembers_such_a_loss_until_the_node_has_written()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 5);
        string? LossWithoutFolder()
        {
            using var next = new PostgresMonitor(database, dataFolder: null, new JournalHost());
            return next.Join(Id);
        }

        using (var keeper = new PostgresMonitor(database, dataFolder: null, new JournalHost()))
        {
            Assert.Null(keeper.Join(Id));
            Execute(database, "DELETE FROM raft_journal WHERE sequence_number > 3");
            Assert.Throws<NodeHaltedException>(() => keeper.Check(Id, 3));
        }

        Assert.Equal("the journal ends with event 3, but it once had event 5", LossWithoutFolder());
        Run("other", database, appends: 1);
        Assert.Null(LossWithoutFolder());
    }

    [PostgresFact]
    public async Task A_node_that_had_its_journal_in_SQLite_begins_a_new_one_as_after_a_loss()
    {
        Directory.CreateDirectory(_root.File("n1"));
        await File.WriteAllTextAsync(_root.File("n1/journal.db"), "");
        using var keeper = Begin("n1", await DatabaseAsync());

        Assert.Equal($"the database has no journal {Id}, and the data folder has one in SQLite", keeper.Loss());
    }

    [PostgresFact]
    public async Task A_loss_is_told_until_the_node_has_written()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 5);
        Execute(database, "DELETE FROM raft_journal WHERE sequence_number > 3");

        Assert.NotNull(LossIn("n1", database));
        Assert.NotNull(LossIn("n1", database));
        Run("n1", database, appends: 1);

        Assert.Null(LossIn("n1", database));
    }

    [PostgresFact]
    public async Task A_journal_that_another_data_folder_wrote_is_used_after_a_pause()
    {
        var connectionString = await PostgresServer.NewDatabaseAsync();
        var pause = TimeSpan.FromMilliseconds(300);
        Run("n1", new PostgresDatabase(connectionString) { TakeoverPause = TimeSpan.FromDays(1) }, appends: 3);
        Assert.Null(LossIn("n1", new PostgresDatabase(connectionString) { TakeoverPause = TimeSpan.FromDays(1) }));

        var began = TimeProvider.System.GetTimestamp();
        LossIn("other", new PostgresDatabase(connectionString) { TakeoverPause = pause });

        Assert.True(TimeProvider.System.GetElapsedTime(began) >= pause);
    }

    [PostgresFact]
    public async Task A_journal_that_another_process_uses_is_refused()
    {
        var database = await DatabaseAsync();
        using var other = new PostgresSession(database.OpenForWriting());
        Assert.True(other.TryLock(Id, TimeSpan.FromSeconds(1)));
        using var done = new ManualResetEventSlim();

        // A busy thread pool would delay the signs of life, and then run two of them at once.
        var signs = Task.Factory.StartNew(
            () =>
            {
                while (!done.Wait(TimeSpan.FromMilliseconds(200))) other.Check();
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        var thrown = Record.Exception(() => LossIn("n1", database));
        done.Set();
        await signs;

        var refused = Assert.IsType<UnusableJournalException>(thrown);
        Assert.StartsWith($"Another process at 127.0.0.1 uses the journal {Id}", refused.Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_silent_session_that_wrote_from_the_same_data_folder_is_ended()
    {
        var database = await DatabaseAsync();
        Run("n1", database, appends: 3);
        using var kept = new PostgresSession(database.OpenForWriting());
        Assert.True(kept.TryLock(Id, TimeSpan.FromSeconds(8)));

        Assert.Null(LossIn("n1", database));

        Assert.ThrowsAny<NpgsqlException>(kept.Check);
    }

    private INodeJournal OpenSqlite(bool wasThere) =>
        new OwnJournals(ProgramJournals.Sqlite, new(new GroupId("default"), JournalCluster: null))
            .Open(Directory.CreateDirectory(_root.File("n1")).FullName, new NodeId("n1"), wasThere);

    private void MakeSqliteNewer() => File.SetLastWriteTimeUtc(
        _root.File("n1/journal-state"), File.GetLastWriteTimeUtc(_root.File("n1/postgres/journal-state")).AddSeconds(1));

    private static OwnJournals JournalsOf(PostgresDatabase database, GroupJournal own) =>
        new(new PostgresJournals(database, node => $"{own.JournalCluster}/{own.Group}/{node}", new JournalHost()), own);

    private static async Task<PostgresDatabase> DatabaseAsync() =>
        new(await PostgresServer.NewDatabaseAsync()) { TakeoverPause = TimeSpan.Zero };

    private static void Execute(PostgresDatabase database, string sql)
    {
        using var connection = database.OpenForWriting();
        using var command = new NpgsqlCommand(sql, connection);
        command.ExecuteNonQuery();
    }

    /// <summary>Runs the node and shuts it down.</summary>
    private void Run(string folder, PostgresDatabase database, int appends, string? cluster = null)
    {
        using var keeper = Begin(folder, database);
        using var session = new PostgresSession(database.OpenForWriting());
        keeper.Join(Id);
        var highest = session.Newest(Id).SequenceNr;
        for (var i = 1; i <= appends; i++)
        {
            var row = new JournalRow(Id, highest + i, Created: 1, [1], Tags: "", Manifest: "", SerializerId: 4);
            if (cluster is not null) row = Forming(cluster, row.SequenceNr);
            keeper.Marks!.BeforeWrite(row);
            session.Insert([row], keeper.Writer);
            keeper.OnWritten(Id, row.SequenceNr);
        }
    }

    private static JournalRow Forming(string cluster, long sequenceNr)
    {
        var node = new NodeId("n1");
        var formed = new ClusterFormed(new ClusterId(cluster), new GroupId("default"), node, [node]);
        var serializer = new RaftSerializer(system: null!);
        return new JournalRow(
            Id, sequenceNr, Created: 1, serializer.ToBinary(formed), Tags: "", serializer.Manifest(formed), RaftSerializer.Id);
    }

    private string? LossIn(string folder, PostgresDatabase database)
    {
        using var keeper = Begin(folder, database);
        return keeper.Loss();
    }

    private PostgresMonitor Begin(string folder, PostgresDatabase database) =>
        PostgresMonitor.Begin(database, Id, _root.File(folder), new JournalHost());
}
