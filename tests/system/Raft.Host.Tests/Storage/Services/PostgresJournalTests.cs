using Akka.Hosting;
using Akka.Persistence;
using Npgsql;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Postgres;
using Raft.Actors.Sql;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Storage.Services;

/// <summary><c>WithPostgresJournal</c>. All nodes share a database.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class PostgresJournalTests : JournalSuite
{
    private string _database = "";

    private protected override Dictionary<string, string> Variables =>
        new() { ["RAFT_JOURNAL"] = "postgres", ["RAFT_JOURNAL_CONNECTION"] = _database };

    public override async Task InitializeAsync() => _database = await PostgresServer.NewDatabaseAsync();

    [JournalFact]
    public Task Raft_recover_continues_groups_that_have_a_state_store() => RecoverFromStateStoresAsync();

    [PostgresFact]
    public async Task Without_a_folder_a_second_process_of_a_node_is_refused_and_one_that_follows_the_first_does_not_wait()
    {
        await using (var first = await StartWithoutFolderAsync("n1"))
        {
            await first.PutAsync("a", "key");

            var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartWithoutFolderAsync("n1"));

            Assert.Contains("uses the journal raft-a-n1", refused.Message, StringComparison.Ordinal);
            Assert.Contains("RaftOptions.JournalCluster", refused.Message, StringComparison.Ordinal);
        }

        var database = new PostgresDatabase(_database);
        using (var session = new PostgresSession(database.OpenForWriting()))
        {
            var takeover = new JournalTakeover(database, "another process", new JournalHost());
            Assert.Equal(TimeSpan.Zero, takeover.PauseFor("raft-a-n1", session.Newest("raft-a-n1")));
            Assert.Equal(database.TakeoverPause, takeover.PauseFor("raft-a-n1", (1, "a killed process")));
        }

        await using var next = await StartWithoutFolderAsync("n1");
        Assert.True(await next.HasAsync("a", "key"));
    }

    [PostgresFact]
    public async Task A_services_own_actor_moves_between_running_processes()
    {
        var members = JournalService.Members(2);
        await using var first = await StartWithoutFolderAsync("n1", members);
        await using var second = await StartWithoutFolderAsync("n2", members);
        await Diary.RunAsync(first.System, Recovery.Default, "one");

        Assert.Equal("one two (2)", await Diary.RunAsync(second.System, Recovery.Default, "two"));
    }

    [PostgresFact]
    public async Task A_connection_string_that_can_not_be_used_is_refused_without_its_password()
    {
        foreach (var wrong in new[] { "postgres://raft:hunter@127.0.0.1/raft", $"{_database};Database=missing;Password=hunter" })
        {
            var refused = await Assert.ThrowsAsync<RaftConfigurationException>(
                () => JournalService.StartAsync(akka => akka.WithPostgresJournal(wrong)));

            Assert.Contains("connection string of WithPostgresJournal", refused.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("hunter", refused.Message, StringComparison.Ordinal);
        }
    }

    [PostgresFact]
    public async Task The_growth_of_one_group_does_not_hide_the_loss_of_another()
    {
        await (await StartAsync("n1", "a", "b")).PutAsync("a", "key");
        await StopAsync("n1");
        Execute("""
            DELETE FROM raft_journal
            WHERE ordering = (SELECT MAX(ordering) FROM raft_journal WHERE persistence_id = 'raft-a-n1');
            INSERT INTO raft_journal (created, deleted, persistence_id, sequence_number, message)
            VALUES (0, true, 'raft-b-n1', 1000, '')
            """);

        Assert.NotNull((await StartAsync("n1", "a")).Groups.GetGroup("a").Settings.JournalLoss);
    }

    [PostgresFact]
    public async Task Raft_restore_sets_aside_no_journal_that_is_in_use_or_of_another_group()
    {
        var service = await StartAsync("n1", "a", "a-b");
        foreach (var group in service.Groups.Names) await service.PutAsync(group, "key");
        await using (var file = File.Create(Root.File("backup")))
            await (await service.Groups.GetGroup("a").OpenCurrentBackupAsync(JournalService.Patience)).CopyToAsync(file);
        string[] restore = ["restore", Root.File("backup"), "--data", Root.File("n7"), "--members", "n7", "--group", "a"];

        var refused = await CommandLine.ExpectAsync(ExitCode.Failed, restore, Variables);
        await StopAsync("n1");
        var drill = await CommandLine.ExpectAsync(ExitCode.Failed, [.. restore, "--drill"], Variables);
        Assert.Contains("a drill replaces none", drill, StringComparison.Ordinal);
        Assert.NotEqual(0, EventsOf("n1", "raft-a-n1"));
        await CommandLine.ExpectAsync(ExitCode.Done, restore, Variables);

        Assert.Contains("uses the journal raft-a-n1", refused, StringComparison.Ordinal);
        Assert.Equal((false, true), (EventsOf("n1", "raft-a-n1") > 0, EventsOf("n1", "raft-a-b-n1") > 0));
        var unnamed = await CommandLine.ExpectAsync(ExitCode.Failed, ["recover", "--data", Root.File("n7")]);
        Assert.Contains("RAFT_JOURNAL_CONNECTION", unnamed, StringComparison.Ordinal);
    }

    private protected override void AddJournal(AkkaConfigurationBuilder akka, string node) =>
        akka.WithPostgresJournal(_database, journal => journal.Folder = Root.File(node));

    private protected override long EventsOf(string node, string persistenceId) =>
        (long)Execute($"SELECT COUNT(*) FROM raft_journal WHERE persistence_id = '{persistenceId}' AND NOT deleted")!;

    private protected override void BeginNewestEvents() => Execute("CREATE TABLE older AS TABLE raft_journal");

    /// <summary>An older database also has the events that were deleted since.</summary>
    private protected override void LoseNewestEvents(string node)
    {
        Empty(node);
        Execute($"INSERT INTO raft_journal OVERRIDING SYSTEM VALUE SELECT * FROM older WHERE persistence_id LIKE '%-{node}'");
    }

    private protected override void Empty(string node) =>
        Execute($"DELETE FROM raft_journal WHERE persistence_id LIKE '%-{node}'");

    /// <summary>The marks of a process that was killed a second after its last write are those of one that stopped.</summary>
    private protected override Task KillAsync(params string[] nodes) => StopAsync(nodes);

    private Task<JournalService> StartWithoutFolderAsync(string node, string[]? members = null) =>
        JournalService.StartAsync(akka => JournalService.AddGroups(
            akka.WithPostgresJournal(_database), node, members ?? [$"{node}=127.0.0.1:{RaftProcess.FreePorts(1)}"], "a"));

    private object? Execute(string sql)
    {
        using var connection = new NpgsqlConnection($"{_database};Pooling=False");
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }
}
