using Raft.Host.Client;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary><c>raft recover</c>, as in docs/operate/lost-majority.md, after two of three nodes have lost their disks.</summary>
public class RecoverTests
{
    private protected virtual IRunner Runner => InProcessRunner.Instance;

    [Theory]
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

        journal.Follow(done, "n2", "n3");
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));
        Assert.Equal("write", await cluster.FirstWriteAsync(2));
        Assert.Contains($"cluster {await cluster.ClusterIdAsync(2)}, which", done, StringComparison.Ordinal);
    }

    [PostgresFact]
    [Trait(Lane.Name, Lane.CI)]
    public Task The_same_holds_on_PostgreSQL() =>
        The_node_that_is_left_continues_the_cluster_and_new_nodes_join_it(JournalKind.Postgres);
}

/// <summary>The same with real processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class RecoverWithProcessesTests : RecoverTests
{
    private protected override IRunner Runner => ProcessRunner.Instance;
}
