using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>A new container often gets the address that a dead one had.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class ReusedAddressTests : IDisposable
{
    private const string Joined = "Joined the Akka cluster";

    private readonly TempFolder _data = new();
    private readonly int _port = RaftProcess.FreePorts(5);

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_node_joins_at_the_address_of_another_although_only_the_lighthouse_is_left()
    {
        await using var lighthouse = await RaftProcess.StartAsync(Joined, [], At(place: 0), program: "raft-lighthouse.dll");
        await using var n1 = await StartAsync("n1", place: 1);
        await using var n2 = await StartAsync("n2", place: 2);
        await Task.WhenAll(n1.KillAsync(), n2.KillAsync());

        await using var moved = await StartAsync("n2", place: 1);

        await lighthouse.UntilAsync($"127.0.0.1:{_port + 2} is gone");
    }

    private Task<RaftProcess> StartAsync(string node, int place) => RaftProcess.StartAsync(Joined, ["node"], new(At(place))
    {
        ["RAFT_NODE_ID"] = node,
        ["RAFT_DATA"] = _data.File(node),
        ["RAFT_BOOTSTRAP_EXPECT"] = "3",
        ["RAFT_HTTP"] = $"127.0.0.1:{_port + 2 + place}",
    });

    private Dictionary<string, string> At(int place) => new()
    {
        ["RAFT_SEED_NODES"] = $"127.0.0.1:{_port}",
        ["RAFT_REMOTE"] = $"127.0.0.1:{_port + place}",
        ["RAFT_CERTS"] = _data.File("certs"),
        ["RAFT_CERTS_AUTO"] = "1",
    };
}
