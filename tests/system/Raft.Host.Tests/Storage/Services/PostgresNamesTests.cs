using Npgsql;
using Raft.Actors.Configuration;
using Raft.Actors.Postgres;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Storage.Services;

/// <summary>A service whose data is in PostgreSQL, and that has no folder to remember its names, as in a new container.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class PostgresNamesTests : IAsyncLifetime
{
    private string _database = "";

    public async Task InitializeAsync() => _database = await PostgresServer.NewDatabaseAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [PostgresFact]
    public async Task A_misspelt_cluster_node_or_group_is_refused_and_leaves_nothing()
    {
        await WriteAsync();

        await IsRefusedAsync("set raft.journal-cluster to shop.", raft => raft.JournalCluster = "shpo");
        await IsRefusedAsync("set raft.journal-cluster to shop.", raft => raft.JournalCluster = "");
        await IsRefusedAsync("none of any node", raft => (raft.NodeId, raft.Members) = ("web", [MemberOf("web")]));
        await IsRefusedAsync("set raft.unused-groups to a.", _ => { }, "b");

        Assert.Equal(1L, Execute("SELECT COUNT(DISTINCT persistence_id) FROM raft_journal"));
        await using var right = await StartAsync(_ => { });
        Assert.True(await right.HasAsync("a", "key"));
    }

    [PostgresFact]
    public async Task A_further_cluster_begins_once_it_is_announced()
    {
        await WriteAsync();
        await IsRefusedAsync("set raft.new-journal-cluster to mail for", raft => raft.JournalCluster = "mail");

        await using (var first = await StartAsync(raft => raft.JournalCluster = raft.NewJournalCluster = "mail", "b"))
            await first.PutAsync("b", "key");

        await IsRefusedAsync("none of this", raft => (raft.JournalCluster, raft.NewJournalCluster) = ("mial", "mail"), "b");
        await using var second = await StartAsync(raft => raft.JournalCluster = "mail", "b");
        Assert.True(await second.HasAsync("b", "key"));
    }

    [PostgresFact]
    public async Task An_unused_group_is_deleted_when_it_is_dropped()
    {
        await WriteAsync();

        await using (var renamed = await StartAsync(raft => raft.UnusedGroups = "a", "b"))
            Assert.True(await renamed.Groups.DropAsync("a"));

        // What is left is the start of an empty journal.
        Assert.Equal(1L, Execute("SELECT COUNT(*) FROM raft_journal WHERE persistence_id = 'shop/a/n1' AND NOT deleted"));
        await (await StartAsync(_ => { }, "b")).DisposeAsync();
        await using var anew = await StartAsync(raft => raft.UnusedGroups = "b");
        Assert.False(await anew.HasAsync("a", "key"));
    }

    [PostgresFact]
    public async Task The_journals_of_a_node_whose_name_ends_like_this_ones_are_not_its_own()
    {
        await using (var other = await StartAsync(
            raft => (raft.JournalCluster, raft.NodeId, raft.Members) = ("", "eu-n1", [MemberOf("eu-n1")])))
            await other.PutAsync("a", "key");

        await using var service = await StartAsync(
            raft => (raft.JournalCluster, raft.Members) = ("", [MemberOf("n1"), MemberOf("eu-n1")]));

        Assert.Equal(["a"], service.Groups.Names);
    }

    [PostgresFact]
    public async Task Another_schema_is_refused_until_it_has_a_table()
    {
        await WriteAsync();
        Execute("CREATE SCHEMA other");
        _database += ";Search Path=other";

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(_ => { }));
        Execute(refused.Message.Split("run: ")[1].Replace("SCHEMA", "other", StringComparison.Ordinal));

        await using var service = await StartAsync(_ => { });
        Assert.False(await service.HasAsync("a", "key"));
    }

    private static string MemberOf(string node) => $"{node}=127.0.0.1:{RaftProcess.FreePorts(1)}";

    private async Task WriteAsync()
    {
        await using var service = await StartAsync(_ => { });
        await service.PutAsync("a", "key");
    }

    private async Task IsRefusedAsync(string why, Action<RaftOptions> change, string group = "a") => Assert.Contains(
        why,
        (await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(change, group))).Message,
        StringComparison.Ordinal);

    private Task<JournalService> StartAsync(Action<RaftOptions> change, string group = "a")
    {
        Action<RaftOptions> usual = raft => (raft.JournalCluster, raft.NodeId, raft.Members) = ("shop", "n1", [MemberOf("n1")]);
        return JournalService.StartAsync(
            akka => JournalService.AddGroups(akka.WithPostgresJournal(_database), usual + change, [group]));
    }

    private object? Execute(string sql)
    {
        using var connection = new NpgsqlConnection($"{_database};Pooling=False");
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }
}
