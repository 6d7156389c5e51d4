using Raft.Host.Client;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary><c>raft recover</c>, as in docs/operate/lost-majority.md, after two of three nodes have lost their disks.</summary>
[Collection(nameof(ProcessTests))]
public sealed class RecoverTests
{
    [Theory]
    [OnSqlite]
    [OnPostgres]
    public async Task The_node_that_is_left_continues_the_cluster_and_new_nodes_join_it(JournalKind kind)
    {
        using var data = new TempFolder();
        var journal = await JournalHome.CreateAsync(kind, data);
        await using var cluster = await NodeProcesses.StartAsync(data, journal.Environment);
        await cluster.KillAsync(1);
        await cluster.KillAsync(2);

        Task<(int ExitCode, string Output)> RecoverAsync(params string[] args) =>
            RaftProcess.RunAsync(["recover", "--data", data.File("n1"), .. args], journal.Environment);

        var running = await RecoverAsync("--members", "n1,n2,n3", "--yes");
        await cluster.KillAsync(0);

        var look = await RecoverAsync();
        var other = await RecoverAsync("--members", "n2,n3", "--yes");
        var done = await RecoverAsync("--members", "n1,n2,n3", "--yes");

        Assert.Contains("is locked", running.Output, StringComparison.Ordinal);
        Assert.Contains("Nothing was changed", look.Output, StringComparison.Ordinal);
        Assert.Equal((ExitCode.Done, ExitCode.BadUsage), (look.ExitCode, other.ExitCode));
        Assert.True(done.ExitCode == ExitCode.Done, done.Output);

        journal.Follow(done.Output, "n2", "n3");
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));
        var read = await RaftProcess.RunAsync(["kv", "get", "first", "--consistency", "follower", "--node", cluster.Url(2)]);
        Assert.Contains("write", read.Output, StringComparison.Ordinal);
        Assert.Contains($"cluster {await cluster.ClusterIdAsync(2)}, which", done.Output, StringComparison.Ordinal);
    }
}
