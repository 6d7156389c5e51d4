using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>A replica is added to a shared folder while no member answers, because all are paused or cut off.</summary>
public sealed class NewReplicaTests
{
    [Theory]
    [InlineData("n7")]
    [InlineData("n1")]
    public async Task It_bootstraps_no_cluster_until_the_record_of_the_voters_is_deleted(string voter)
    {
        using var data = new TempFolder();
        await File.WriteAllTextAsync(data.File("voters"), $"{voter} n8 n9\n");
        var port = RaftProcess.FreePorts(2);
        var url = $"http://127.0.0.1:{port + 1}";
        await using var node = await InProcessNode.StartAsync(new()
        {
            ["RAFT_DATA"] = data.Path,
            ["RAFT_BOOTSTRAP_EXPECT"] = "1",
            ["RAFT_SEED_NODES"] = $"127.0.0.1:{port}",
            ["RAFT_REMOTE"] = $"127.0.0.1:{port}",
            ["RAFT_HTTP"] = $"127.0.0.1:{port + 1}",
        });

        var status = await Eventually.GetAsync(
            () => CommandLine.RunAsync([], ["status", "--node", url]),
            run => run.ExitCode == 0 || run.Error.Contains("no cluster yet", StringComparison.Ordinal));

        Assert.Contains($"records a cluster of {voter}, n8, n9", status.Error, StringComparison.Ordinal);
        File.Delete(data.File("voters"));
        await CommandLine.WhenServedAsync("kv", "put", "colour", "red", "--node", url);
    }
}
