using Xunit;

namespace Raft.Host.Tests.Processes;

public sealed class EarlyStopTests
{
    [Fact]
    [Trait(Lane.Name, Lane.CI)]
    public async Task A_node_stops_cleanly_as_soon_as_it_listens()
    {
        using var data = new TempFolder();
        var port = RaftProcess.FreePorts(2);
        var environment = new Dictionary<string, string>
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = data.Path,
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{port}",
            ["RAFT_HTTP"] = $"127.0.0.1:{port + 1}",
        };
        await using var node = await RaftProcess.StartAsync("listens on", ["node"], environment);

        Assert.Equal(0, await node.SignalAsync("TERM"));
    }
}
