using Npgsql;
using Raft.Actors.Postgres;
using Raft.Actors.Sql;
using Xunit;

namespace Raft.Host.Tests.Postgres;

[Trait(Lane.Name, Lane.CI)]
public sealed class PostgresSessionTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    [PostgresFact]
    public async Task One_session_at_a_time_holds_the_lock_of_a_journal()
    {
        var database = new PostgresDatabase(await PostgresServer.NewDatabaseAsync());
        using var other = Open(database);
        using (var first = Open(database))
        {
            Assert.True(first.TryLock("raft/a/n1", Short));
            Assert.True(first.TryLock("raft/a/n1", Short));

            Assert.False(other.TryLock("raft/a/n1", Short));
            Assert.True(other.TryLock("raft/a/n2", Short));
            Assert.Equal("127.0.0.1", other.HolderOf("raft/a/n1")?.Address);
            Assert.Null(other.HolderOf("raft/a/n3"));
        }

        Assert.True(other.TryLock("raft/a/n1", Patience));
    }

    [PostgresFact]
    public async Task A_session_that_lost_its_lock_can_not_write()
    {
        var database = new PostgresDatabase(await PostgresServer.NewDatabaseAsync());
        using var first = Open(database);
        using var other = Open(database);
        Assert.True(first.TryLock("a", Short));

        using (var administrator = database.OpenForReading())
        using (var end = new NpgsqlCommand($"SELECT pg_terminate_backend({other.HolderOf("a")!.Pid})", administrator))
            end.ExecuteNonQuery();
        Assert.True(other.TryLock("a", Patience));

        Assert.ThrowsAny<NpgsqlException>(() => first.Insert([Row("a", 1)], "first"));
        Assert.ThrowsAny<Exception>(first.Check);
        Assert.Equal(0, other.Newest("a").SequenceNr);
    }

    [PostgresFact]
    public async Task A_holder_of_a_lock_is_ended_only_if_it_has_done_nothing_since_it_was_seen()
    {
        var database = new PostgresDatabase(await PostgresServer.NewDatabaseAsync());
        using var holder = Open(database);
        using var other = Open(database);
        Assert.True(holder.TryLock("a", Short));
        var seen = other.HolderOf("a")!;

        holder.Check();
        other.EndIfIdle(seen);
        holder.Check();
        other.EndIfIdle(other.HolderOf("a")!);

        Assert.True(other.TryLock("a", Patience));
    }

    [PostgresFact]
    public async Task A_write_with_a_number_that_is_taken_writes_nothing()
    {
        using var session = Open(new PostgresDatabase(await PostgresServer.NewDatabaseAsync()));
        session.Insert([Row("a", 2)], "first");

        var failure = Assert.Throws<PostgresException>(() => session.Insert([Row("a", 1), Row("a", 2), Row("a", 3)], "second"));

        Assert.Equal(PostgresErrorCodes.UniqueViolation, failure.SqlState);
        Assert.Equal((2, "first"), session.Newest("a"));
    }

    [PostgresFact]
    public async Task A_database_whose_commits_do_not_wait_for_the_disk_is_refused()
    {
        var database = new PostgresDatabase(await PostgresServer.NewDatabaseAsync());
        using (var connection = database.OpenForReading())
        using (var change = new NpgsqlCommand($"ALTER DATABASE {connection.Database} SET synchronous_commit = off", connection))
            change.ExecuteNonQuery();
        database.ClearPool();

        var refused = Assert.Throws<UnusableJournalException>(database.OpenForWriting);

        Assert.Contains("has synchronous_commit off, so a crash can lose", refused.Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task A_server_that_syncs_nothing_is_refused()
    {
        await using var server = await PostgresServer.StartAsync("fsync=off");
        var database = new PostgresDatabase(await server.CreateDatabaseAsync());

        var refused = Assert.Throws<UnusableJournalException>(database.OpenForWriting);

        Assert.Contains("has fsync off, so a power failure can lose", refused.Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task A_reload_of_the_server_can_not_make_a_session_acknowledge_what_is_not_durable()
    {
        await using var server = await PostgresServer.StartAsync();
        var database = new PostgresDatabase(await server.CreateDatabaseAsync());
        var connection = database.OpenForWriting();
        using var session = new PostgresSession(connection);

        foreach (var sql in new[]
            { "ALTER SYSTEM SET synchronous_commit = off", "ALTER SYSTEM SET fsync = off", "SELECT pg_reload_conf()" })
        {
            using var change = new NpgsqlCommand(sql, connection);
            change.ExecuteNonQuery();
        }

        await Eventually.TrueAsync(() => Durability.Read(connection).Fsync == "off");

        Assert.Equal("on", Durability.Read(connection).SynchronousCommit);
        var refused = Assert.Throws<IOException>(() => session.Insert([Row("a", 1)], "first"));
        Assert.Contains("fsync", refused.Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task A_table_that_a_crash_empties_is_refused()
    {
        var database = new PostgresDatabase(await PostgresServer.NewDatabaseAsync());
        using (var connection = database.OpenForWriting())
        using (var change = new NpgsqlCommand("ALTER TABLE raft_journal SET UNLOGGED", connection))
            change.ExecuteNonQuery();

        var refused = Assert.Throws<UnusableJournalException>(database.OpenForWriting);

        Assert.Contains("ALTER TABLE raft_journal SET LOGGED", refused.Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task Many_processes_can_create_the_table_at_the_same_time()
    {
        var database = new PostgresDatabase(await PostgresServer.NewDatabaseAsync());

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => database.OpenForWriting().Dispose())));
    }

    private static PostgresSession Open(PostgresDatabase database) => new(database.OpenForWriting());

    private static JournalRow Row(string persistenceId, long sequenceNr) =>
        new(persistenceId, sequenceNr, Created: 1, [1], Tags: "", Manifest: "", SerializerId: 4);
}
