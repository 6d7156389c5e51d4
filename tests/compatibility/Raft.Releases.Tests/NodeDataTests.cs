using Akka.Actor;
using Npgsql;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Releases.Hosts;
using Xunit;

namespace Raft.Releases.Tests;

/// <summary>What <c>raft</c> of a release stored opens whole.</summary>
public sealed class NodeDataTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly string[] Kinds = ["log", "snapshot", "killed"];

    public static IEnumerable<object[]> Folders =>
        from release in Records.Releases from kind in Kinds select new object[] { release, kind };

    public static TheoryData<string> Releases => [.. Records.Complete];

    [Theory, Trait(Lane.Name, Lane.CI)]
    [MemberData(nameof(Folders))]
    public async Task A_node_continues_with_the_folder_of_a_release(string release, string kind)
    {
        using var fixture = new Fixture(release, kind);

        await using (var node = await HostedNode.StartAsync(fixture.Folder))
        {
            await AssertWholeAsync(fixture, node, hasSnapshot: kind != "log");
            await node.Group.TakeSnapshotAsync(Patience);
        }

        // The second start reads what today's code made of the folder.
        await using var again = await HostedNode.StartAsync(fixture.Folder);
        await fixture.AssertStoreAsync(again.Url);
    }

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [MemberData(nameof(Folders))]
    public async Task The_keys_of_a_release_move_into_a_state_store(string release, string kind)
    {
        using var fixture = new Fixture(release, kind);

        await using (var node = await HostedNode.StartAsync(fixture.Folder, ("RAFT_STATE_STORE_AFTER_BYTES", "1")))
        {
            await AssertWholeAsync(fixture, node, hasSnapshot: kind != "log");
            await node.Group.TakeSnapshotAsync(Patience);
        }

        Assert.NotEmpty(Directory.GetFiles(fixture.Folder, "*.sst", SearchOption.AllDirectories));
        await using var again = await HostedNode.StartAsync(fixture.Folder);
        await fixture.AssertStoreAsync(again.Url);
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [MemberData(nameof(Releases))]
    public async Task A_backup_of_a_release_starts_a_cluster(string release)
    {
        using var fixture = new Fixture(release, "backup");
        var (backup, folder) = (Path.Combine(fixture.Folder, "state.backup"), Path.Combine(fixture.Folder, "n1"));

        var restore = await CommandRun.OfAsync("restore", backup, "--data", folder, "--members", "n1");

        Assert.True(restore.ExitCode == 0, restore.Error);
        await using var node = await HostedNode.StartAsync(folder);
        await fixture.AssertStoreAsync(node.Url);
    }

    [PostgresTheory]
    [Trait(Lane.Name, Lane.CI)]
    [MemberData(nameof(Releases))]
    public async Task A_node_continues_with_the_journal_that_a_release_kept_in_PostgreSQL(string release)
    {
        using var fixture = new Fixture(release, "postgres");
        await using var server = await PostgresServer.StartAsync();
        var database = await server.CreateDatabaseAsync();
        await using (var source = NpgsqlDataSource.Create(database))
        await using (var load = source.CreateCommand(await File.ReadAllTextAsync(Path.Combine(fixture.Folder, "dump.sql"))))
            await load.ExecuteNonQueryAsync();

        await using var node = await HostedNode.StartAsync(
            fixture.Folder, ("RAFT_JOURNAL", "postgres"), ("RAFT_JOURNAL_CONNECTION", database));

        await AssertWholeAsync(fixture, node, hasSnapshot: true);
    }

    private static async Task AssertWholeAsync(Fixture fixture, HostedNode node, bool hasSnapshot)
    {
        await fixture.AssertStoreAsync(node.Url);
        var log = await node.Group.GetLogAsync(new LogIndex(1), limit: 100, Patience);
        Assert.Equal(hasSnapshot, log.FirstIndex.Value > 1);
        await AssertAnswersAgainAsync(node.Group, log.Entries.Last(entry => entry.Origin is SessionCommand));
    }

    /// <summary>Repeats a command of the release's client, whose session is older than the snapshot.</summary>
    private static async Task AssertAnswersAgainAsync(RaftGroup group, LogEntry entry)
    {
        var repeated = new Propose([new Proposal(RequestId: 1, entry.Command) { Origin = entry.Origin }]);
        var replies = await group.Node.Ask<ClientReplies>(repeated, Patience);
        Assert.Equal(entry.Index, Assert.IsType<CommandApplied>(Assert.Single(replies.Replies)).Index);
    }

    private sealed class PostgresTheoryAttribute : TheoryAttribute
    {
        public PostgresTheoryAttribute()
        {
            if (PostgresServer.Programs is null) Skip = "PostgreSQL is not installed; .ci/run installs it.";
        }
    }
}
