using Npgsql;
using Raft.Actors.Postgres;
using Raft.Actors.Sql;
using Raft.Host.Hosting;
using Raft.Host.Tests.Processes;
using Xunit;

namespace Raft.Host.Tests.Postgres;

[Trait(Lane.Name, Lane.CI)]
public sealed class PostgresStandbyTests
{
    private static readonly JournalRow Row = new("a", SequenceNr: 1, Created: 1, [1], Tags: "", Manifest: "", SerializerId: 4);

    [PostgresFact]
    public async Task Of_several_hosts_the_primary_is_read_and_written_whichever_is_listed_first()
    {
        await using var primary = await PostgresServer.StartAsync();
        var one = await primary.CreateDatabaseAsync();
        await using var standby = await primary.StartStandbyAsync("second");
        var database = new PostgresDatabase($"{one};Host={standby.Address},{primary.Address};Target Session Attributes=any");

        using var writing = database.OpenForWriting();
        using var reading = database.OpenForReading();

        Assert.All([writing, reading], connection => Assert.False(Durability.Read(connection).IsStandby));
        await primary.KillAsync();
        var refused = Assert.Throws<UnusableJournalException>(() => database.Require(ProgramJournals.Host));
        Assert.Contains("none of the hosts answers as the primary", refused.Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_node_follows_a_failover_with_every_acknowledged_write()
    {
        await using var primary = await PostgresServer.StartAsync();
        var one = await primary.CreateDatabaseAsync();
        await using var standby = await primary.StartStandbyAsync("second");
        await WaitForAsync(one, standby: "second");
        using var data = new TempFolder();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var home = JournalHome.On($"{one};Host={standby.Address},{primary.Address}");
        await using var cluster = await NodeCluster.StartAsync(InProcessRunner.Instance, data, home);
        var writes = new RecordedWrites(http, cluster.Urls);

        await writes.WriteUntilAsync("failover", 50, async () =>
        {
            await primary.KillAsync();
            await standby.PromoteAsync();
            await Eventually.TrueAsync(async () =>
            {
                using var put = await http.PutAsync($"{cluster.Urls[0]}/api/kv/after", new StringContent("x"));
                return put.IsSuccessStatusCode;
            });
        });

        await writes.AssertAllThereAsync();
    }

    /// <summary>A real standby plays Neon's safekeepers, and a view plays the setting that Neon's extension defines.</summary>
    [PostgresFact]
    public async Task Without_fsync_a_server_is_accepted_only_while_commits_wait_for_the_safekeepers_of_Neon()
    {
        await using var server = await PostgresServer.StartAsync("fsync=off", "neon.safekeepers=sk1:5454");
        var plain = await server.CreateDatabaseAsync();
        var neon = $"{plain};Search Path=public,pg_catalog";
        Execute(plain, """
            CREATE VIEW public.pg_settings AS SELECT name, setting FROM pg_catalog.pg_settings
            UNION ALL SELECT 'neon.safekeepers', current_setting('neon.safekeepers')
            """);
        Assert.Contains("has fsync off", RefusalOf(neon), StringComparison.Ordinal);
        await using var safekeepers = await server.StartStandbyAsync("walproposer");
        await WaitForAsync(plain, standby: "walproposer");

        var connection = new PostgresDatabase(neon).OpenForWriting();
        using var session = new PostgresSession(connection);
        session.Insert([Row], "writer");

        Assert.Equal("Neon's safekeepers, synchronous_commit on", $"{Durability.Read(connection)}");
        Assert.Contains("has fsync off", RefusalOf(plain), StringComparison.Ordinal);
        Assert.Contains("ALTER ROLE", RefusalOf($"{neon};Options=-c synchronous_commit=local"), StringComparison.Ordinal);
        await WaitForAsync(plain, standby: "");
        await Eventually.TrueAsync(() => !Durability.Read(connection).HasSafekeepers);
        Assert.Throws<IOException>(() => session.Insert([Row with { SequenceNr = 2 }], "writer"));
    }

    private static string RefusalOf(string database) =>
        Assert.Throws<UnusableJournalException>(new PostgresDatabase(database).OpenForWriting).Message;

    /// <summary>Makes commits wait for a standby.</summary>
    private static Task WaitForAsync(string database, string standby)
    {
        Execute(database, $"ALTER SYSTEM SET synchronous_standby_names = '{standby}'");
        Execute(database, "SELECT pg_reload_conf()");
        return Eventually.TrueAsync(() => standby.Equals(Execute(database, "SHOW synchronous_standby_names")));
    }

    private static object? Execute(string database, string sql)
    {
        using var connection = new NpgsqlConnection($"{database};Pooling=False").Opened();
        return connection.Scalar(sql);
    }
}
