using System.Globalization;
using Raft.Actors.Clients;
using Raft.Host.Hosting;
using Raft.Programs.Hosting;

namespace Raft.Benchmarks.Memory;

/// <summary>
/// <c>raft node</c> processes on loopback, and a gateway in this process. Its client sends writes in batches, which fills the
/// store several times faster than HTTP.
/// </summary>
/// <param name="data">Folder of the journals.</param>
/// <param name="count">The number of nodes.</param>
internal sealed class MeasuredNodes(string data, int count) : IAsyncDisposable
{
    private readonly int _firstPort = RaftProcess.FreePorts(2 * (count + 1));
    private readonly List<RaftProcess> _nodes = [];
    private GatewayHost? _gateway;

    /// <summary>Starts the nodes, and returns a client when they answer it.</summary>
    public async Task<KeyValueClient> StartAsync(CancellationToken cancellationToken)
    {
        var numbers = Enumerable.Range(1, count).ToArray();
        foreach (var n in numbers)
        {
            _nodes.Add(await RaftProcess.StartAsync("listens on", ["node"], new()
            {
                ["RAFT_NODE_ID"] = $"n{n}",
                ["RAFT_DATA"] = Path.Combine(data, $"n{n}"),
                ["RAFT_HTTP"] = Http(n),
                ["RAFT_MEMBERS"] = string.Join(',', numbers.Select(member => $"n{member}={Remote(member)}")),
            }));
        }

        var variables = new Dictionary<string, string>
        {
            ["RAFT_SEED_NODES"] = string.Join(',', numbers.Select(Remote)),
            ["RAFT_HTTP"] = Http(0),
            ["RAFT_REQUIRE_TOKENS"] = "0",
            ["RAFT_REMOTE"] = Remote(0),
            ["RAFT_CLIENT_REQUEST_TIMEOUT"] = "60s",
            ["RAFT_LOG_LEVEL"] = "error",
        };
        KeyValueClient? store = null;
        _gateway = await GatewayHost.StartAsync(
            GatewayOptions.Read(variables.GetValueOrDefault), RestartInfo.None, (_, _, client) => store = new(client));
        await store!.GetAsync("key", cancellationToken: cancellationToken);
        return store;
    }

    /// <summary>
    /// The most bytes that a node ever had resident, the most that one has now, and the most without the pages of mapped files,
    /// which processes share.
    /// </summary>
    public (long Peak, long Resident, long Own) Measure()
    {
        var all = _nodes.Select(node => File.ReadAllLines($"/proc/{node.Id}/status")).ToArray();
        return (
            all.Max(status => Bytes(status, "VmHWM:")),
            all.Max(status => Bytes(status, "VmRSS:")),
            all.Max(status => Bytes(status, "VmRSS:") - Bytes(status, "RssFile:")));
    }

    /// <summary>Stops the gateway and kills the nodes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_gateway is not null) await _gateway.DisposeAsync();
        foreach (var node in _nodes) await node.DisposeAsync();
    }

    private static long Bytes(string[] status, string name) => 1024 * long.Parse(
        status.Single(line => line.StartsWith(name, StringComparison.Ordinal))[name.Length..^"kB".Length],
        CultureInfo.InvariantCulture);

    private string Http(int process) => $"127.0.0.1:{_firstPort + (2 * process)}";

    private string Remote(int process) => $"127.0.0.1:{_firstPort + (2 * process) + 1}";
}
