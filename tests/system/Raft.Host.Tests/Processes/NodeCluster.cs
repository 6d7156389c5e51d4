using System.Text.Json.Nodes;
using Raft.Host.Tests.Commands;

namespace Raft.Host.Tests.Processes;

/// <summary>Three nodes of <c>raft node</c> with fixed members, and up to two more that wait to be added.</summary>
internal sealed class NodeCluster : IAsyncDisposable
{
    private const int Count = 3;
    private const int Most = 5;

    private readonly TempFolder _data;
    private readonly int _firstPort = RaftProcess.FreePorts(2 * Most);
    private readonly IAsyncDisposable?[] _nodes = new IAsyncDisposable?[Most];
    private readonly IRunner _runner;
    private readonly Dictionary<string, string> _environment;

    private NodeCluster(IRunner runner, TempFolder data, Dictionary<string, string>? environment) =>
        (_runner, _data, _environment) = (runner, data, environment ?? []);

    /// <summary>The URLs of the first three nodes.</summary>
    public IReadOnlyList<string> Urls => [.. Enumerable.Range(0, Count).Select(Url)];

    /// <summary>Starts all nodes at the same time and waits until each answers.</summary>
    /// <param name="runner">What runs the nodes.</param>
    /// <param name="data">The folder of the nodes' data.</param>
    /// <param name="environment">Further variables of all nodes; null for none.</param>
    public static async Task<NodeCluster> LaunchAsync(
        IRunner runner, TempFolder data, Dictionary<string, string>? environment = null)
    {
        var cluster = new NodeCluster(runner, data, environment);
        try
        {
            await Task.WhenAll(Enumerable.Range(0, Count).Select(i => cluster.StartAsync(i)));
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts all nodes and waits until a write succeeds.</summary>
    public static async Task<NodeCluster> StartAsync(
        IRunner runner, TempFolder data, Dictionary<string, string>? environment = null)
    {
        var cluster = await LaunchAsync(runner, data, environment);
        try
        {
            await CommandLine.WhenServedAsync("kv", "put", "first", "write", "--node", cluster.Url(0));
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the address of a node's Akka.Remote.</summary>
    public string Address(int node) => $"127.0.0.1:{_firstPort + Most + node}";

    /// <summary>Returns the URL of a node.</summary>
    public string Url(int node) => $"http://127.0.0.1:{_firstPort + node}";

    /// <summary>Starts a node.</summary>
    /// <param name="node">The node's number, from 0.</param>
    /// <param name="third">A wrong address for n3; null for the right one.</param>
    public async Task StartAsync(int node, string? third = null) =>
        _nodes[node] = await _runner.StartNodeAsync(new(_environment)
        {
            ["RAFT_NODE_ID"] = $"n{node + 1}",
            ["RAFT_DATA"] = _data.File($"n{node + 1}"),
            ["RAFT_HTTP"] = $"127.0.0.1:{_firstPort + node}",
            ["RAFT_MEMBERS"] = $"n1={Address(0)},n2={Address(1)},n3={third ?? Address(2)}"
                + (node < Count ? "" : $",n{node + 1}={Address(node)}"),
        });

    /// <summary>Asks a node which cluster it belongs to.</summary>
    public async Task<string?> ClusterIdAsync(int node) =>
        (string?)JsonNode.Parse(await CommandLine.WhenServedAsync("status", "--json", "--node", Url(node)))!["clusterId"];

    /// <summary>Reads the key of the first write from a node's own state, as soon as the node has caught up.</summary>
    public Task<string> FirstWriteAsync(int node) =>
        CommandLine.WhenServedAsync("kv", "get", "first", "--consistency", "follower", "--node", Url(node));

    /// <summary>Returns the process of a node that <see cref="ProcessRunner"/> started.</summary>
    public RaftProcess ProcessOf(int node) => (RaftProcess)_nodes[node]!;

    /// <summary>Ends nodes at the same time, as their runner does it.</summary>
    public Task KillAsync(params int[] nodes) => Task.WhenAll(
        nodes.Select(node => Interlocked.Exchange(ref _nodes[node], null)?.DisposeAsync().AsTask() ?? Task.CompletedTask));

    public async ValueTask DisposeAsync() => await KillAsync([.. Enumerable.Range(0, Most)]);
}
