using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary><c>raft recover</c>, as in docs/operate/lost-majority.md, after two of three nodes have lost their disks.</summary>
public class RecoverTests
{
    private protected virtual IRunner Runner => InProcessRunner.Instance;

    [Theory, Trait(Lane.Name, Lane.CI)]
    [OnSqlite]
    public async Task The_node_that_is_left_continues_the_cluster_and_new_nodes_join_it(JournalKind kind)
    {
        using var data = new TempFolder();
        var journal = await JournalHome.CreateAsync(kind, data);
        await using var cluster = await NodeCluster.StartAsync(Runner, data, journal.Environment);
        await cluster.KillAsync(1, 2);
        Task<string> RecoverAsync(int exitCode, params string[] args) =>
            Runner.ExpectAsync(exitCode, ["recover", "--data", data.File("n1"), .. args], journal.Environment);

        var running = await RecoverAsync(ExitCode.Failed, "--members", "n1,n2,n3", "--yes");
        await cluster.KillAsync(0);
        var look = await RecoverAsync(ExitCode.Done);
        await RecoverAsync(ExitCode.BadUsage, "--members", "n2,n3", "--yes");
        var done = await RecoverAsync(ExitCode.Done, "--members", "n1,n2,n3", "--yes");

        Assert.Contains("is locked", running, StringComparison.Ordinal);
        Assert.Contains("Nothing was changed", look, StringComparison.Ordinal);

        journal.EmptyFolders("n2", "n3");
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));
        Assert.Equal("write", await cluster.FirstWriteAsync(2));
        Assert.Contains($"cluster {await cluster.ClusterIdAsync(2)}, which", done, StringComparison.Ordinal);
    }

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task The_same_holds_on_PostgreSQL() =>
        The_node_that_is_left_continues_the_cluster_and_new_nodes_join_it(JournalKind.Postgres);

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task On_PostgreSQL_all_other_journals_are_set_aside_and_none_while_one_is_in_use()
    {
        using var data = new TempFolder();
        var journal = await JournalHome.CreateAsync(JournalKind.Postgres, data);
        await using var cluster = await NodeCluster.StartAsync(Runner, data, journal.Environment);
        string[] recover = ["recover", "--data", data.File("n1"), "--members", "n1", "--yes"];

        await cluster.KillAsync(0, 1);
        var refused = await Runner.ExpectAsync(ExitCode.Failed, recover, journal.Environment);
        Assert.Contains("raft/default/n3", refused, StringComparison.Ordinal);
        Assert.NotEmpty(journal.Events("n2"));
        await cluster.KillAsync(2);
        await Runner.ExpectAsync(ExitCode.Done, recover, journal.Environment);

        Assert.Empty(journal.Events("n2").Concat(journal.Events("n3")));
    }

    [Fact]
    public async Task A_sole_voter_is_recovered_only_if_its_journal_lost_something()
    {
        using var data = new TempFolder();
        var port = RaftProcess.FreePorts(2);
        var node = await Runner.StartNodeAsync(new()
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_CLUSTER_ID"] = "shop",
            ["RAFT_DATA"] = data.File("n1"),
            ["RAFT_HTTP"] = $"127.0.0.1:{port}",
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{port + 1}",
        });
        await using (node) await CommandLine.WhenServedAsync("kv", "put", "k", "v", "--node", $"http://127.0.0.1:{port}");
        string[] recover = ["recover", "--data", data.File("n1"), "--members", "n1", "--yes"];

        await Runner.ExpectAsync(ExitCode.Failed, recover);
        await File.WriteAllTextAsync(Path.Combine(data.File("n1"), "journal-reached"), $"{1000:D20}\n");
        var done = await Runner.ExpectAsync(ExitCode.Done, recover, new() { ["RAFT_CLUSTER_ID"] = "shop" });

        Assert.Contains("n1 is the only voter of cluster shop.n", done, StringComparison.Ordinal);
    }
}

/// <summary>The same with real processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class RecoverWithProcessesTests : RecoverTests
{
    private protected override IRunner Runner => ProcessRunner.Instance;
}
