using Raft.Actors.Groups;
using Raft.Actors.Remote.Addresses;
using Raft.Host.Hosting;
using Raft.Programs.Addresses;

namespace Raft.Releases.Hosts;

/// <summary>The only node of a cluster, as <c>raft node</c> runs it, but in this process and on any free ports.</summary>
internal sealed class HostedNode : IAsyncDisposable
{
    private readonly IAsyncDisposable _host;
    private readonly NodeServer _server;

    private HostedNode(IAsyncDisposable host, NodeServer server, RaftGroup group) =>
        (_host, _server, Group) = (host, server, group);

    public RaftGroup Group { get; }

    public string Url => _server.Url;

    /// <summary>Starts a node with the variables of <c>raft node</c>.</summary>
    public static async Task<HostedNode> StartAsync(string folder, params (string Name, string Value)[] variables)
    {
        var node = NodeHost.Prepare(Options(folder, variables));
        await node.StartAsync(new() { Members = [$"{node.Self}"] });
        return new HostedNode(node, await NodeServer.StartAsync(node), node.Group);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _host.DisposeAsync();
    }

    private static NodeOptions Options(string folder, (string Name, string Value)[] variables)
    {
        var all = new Dictionary<string, string>
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_MEMBERS"] = "n1=127.0.0.1:4053",
            ["RAFT_DATA"] = folder,
            ["RAFT_HTTP"] = "127.0.0.1:8080",
            ["RAFT_REQUIRE_TOKENS"] = "0",
            ["RAFT_LOG_LEVEL"] = "error",
            ["RAFT_HEARTBEAT_INTERVAL"] = "20ms",
            ["RAFT_ELECTION_TIMEOUT_MIN"] = "100ms",
            ["RAFT_ELECTION_TIMEOUT_MAX"] = "200ms",
            ["RAFT_CLIENT_REQUEST_TIMEOUT"] = "60s",

            // On a busy machine one write can outlast these timeouts, and the leader would step down.
            ["RAFT_CHECK_QUORUM"] = "off",
        };
        foreach (var (name, value) in variables) all[name] = value;
        var anyPort = new HostPort("127.0.0.1", 0);
        return NodeEnvironment.Read(all.GetValueOrDefault) with
        {
            Http = anyPort,
            Remote = new OwnAddress(anyPort),
            Seeds = [],
            Advertised = [],
        };
    }
}
