using System.Diagnostics;
using System.Text.Json;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Faults.Load;
using Raft.Faults.Network;
using Raft.Simulation.Histories;

namespace Raft.Faults.Cluster;

/// <summary>Processes of <c>raft node</c> or of a service, each in its own network namespace and with its own folder.</summary>
/// <param name="network">The network of the nodes.</param>
/// <param name="http">Sends requests to the nodes.</param>
/// <param name="folder">Folder of the journals and of what the nodes print.</param>
/// <param name="size">The number of nodes that bootstrap the cluster.</param>
internal sealed class FaultCluster(FaultNetwork network, HttpClient http, string folder, int size) : IAsyncDisposable
{
    /// <summary>The number of places for nodes. One more than most faults need, for a node that replaces another.</summary>
    public const int Places = 6;

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>A checkpoint follows every few dozen writes.</summary>
    private static readonly Dictionary<string, string> OfStores = new()
    {
        ["RAFT_STATE_STORE_AFTER_BYTES"] = "1",
        ["RAFT_SNAPSHOT_AFTER_BYTES"] = "4KiB",
        ["RAFT_SNAPSHOT_KEEP_ENTRIES"] = "16",
    };

    private readonly RaftProcess?[] _nodes = new RaftProcess?[Places];

    /// <summary>The members, which the clients use.</summary>
    public Roster Members { get; } = new(Enumerable.Range(0, size));

    /// <summary>The network.</summary>
    public FaultNetwork Network => network;

    /// <summary>Folder of the journals and of what the nodes print.</summary>
    public string Folder => folder;

    /// <summary>Returns the address of a node's HTTP server.</summary>
    public static string UrlOf(int node) => $"http://{FaultNetwork.AddressOf(node)}:8080";

    /// <summary>Returns the name of a node.</summary>
    public static string NameOf(int node) => $"n{node + 1}";

    /// <summary>How the nodes discover each other.</summary>
    public Discovery Discovery { get; } = new(network, size, Path.Combine(folder, "certs"));

    /// <summary>The disk of all nodes; null if their data folders are in <see cref="Folder"/>.</summary>
    public PowerDisk? Disk { get; init; }

    /// <summary>The program that <c>tests/benchmarks/service/build</c> has built; null for <c>raft node</c>.</summary>
    public string? ServiceProgram { get; init; }

    /// <summary>Whether the state of <c>raft node</c> is in a state store, however small it is.</summary>
    public bool HasStores { get; init; }

    /// <summary>Whether <c>raft node</c> has <c>raft.lease-reads = all</c>.</summary>
    public bool HasReadLeases { get; init; }

    /// <summary>Returns the data folder of a node.</summary>
    public string DataOf(int node) => Path.Combine(Disk?.Folder ?? folder, NameOf(node));

    /// <summary>Starts all members.</summary>
    public async Task StartAsync()
    {
        if (ServiceProgram is null) await Discovery.StartAsync();
        await Task.WhenAll(Members.Nodes.Select(StartAsync));
    }

    /// <summary>Starts a node, which may have been stopped before.</summary>
    public Task StartAsync(int node) => StartAsync(node, "listens on");

    /// <summary>Starts a node, and waits until it has printed a part of a line.</summary>
    public async Task StartAsync(int node, string line) =>
        _nodes[node] = await (ServiceProgram is null ? StartRaftAsync(node, line) : StartServiceAsync(node, line));

    /// <summary>Kills a node with SIGKILL, and returns when its process has ended.</summary>
    public async Task KillAsync(int node)
    {
        if (_nodes[node] is not { } process) return;
        _nodes[node] = null;
        await process.DisposeAsync();
        await LogAsync(node, process);
    }

    /// <summary>Stops a node with SIGTERM, and waits until its process has ended.</summary>
    public async Task StopAsync(int node)
    {
        await _nodes[node]!.SignalAsync("TERM");
        await KillAsync(node);
    }

    /// <summary>Returns the process ID of a node.</summary>
    /// <exception cref="InvalidOperationException">The node is down.</exception>
    public int ProcessOf(int node) =>
        _nodes[node]?.Id ?? throw new InvalidOperationException($"{NameOf(node)} is down.");

    /// <summary>Whether a node runs.</summary>
    public bool IsRunning(int node) => _nodes[node] is not null;

    /// <summary>
    /// Sends a write to a node, whatever its answer. A process builds its routes and compiles their code at the first request,
    /// which on busy processors takes longer than a client waits.
    /// </summary>
    public Task WarmAsync(int node) =>
        new KeyValueHttp(http).SendAsync(UrlOf(node), new PutInput("warm", "warm", WriteCondition.None));

    /// <summary>Waits until a running node has printed a line since it was started.</summary>
    /// <exception cref="TimeoutException">It did not print the line in time.</exception>
    public async Task WaitForLineAsync(int node, string part, TimeSpan patience, CancellationToken cancellationToken)
    {
        var begun = Stopwatch.GetTimestamp();
        while (!_nodes[node]!.Output.Contains(part, StringComparison.Ordinal))
        {
            if (Stopwatch.GetElapsedTime(begun) > patience)
                throw new TimeoutException($"{NameOf(node)} did not print '{part}' within {patience.TotalSeconds} s.");
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <summary>Waits until a node answers a further read by its lease.</summary>
    /// <exception cref="TimeoutException">It did not in time.</exception>
    public async Task WaitForLeasedReadAsync(int node, TimeSpan patience, CancellationToken cancellationToken)
    {
        var (begun, before) = (Stopwatch.GetTimestamp(), default(string));
        while (await LeasedReadsAsync(node, cancellationToken) is not { } now || now == (before ??= now))
        {
            if (Stopwatch.GetElapsedTime(begun) > patience)
                throw new TimeoutException($"{NameOf(node)} answered no read by a lease within {patience.TotalSeconds} s.");
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <returns>Null if the node does not answer in time, as one that has just started may not.</returns>
    private async Task<string?> LeasedReadsAsync(int node, CancellationToken cancellationToken)
    {
        try
        {
            return string.Concat((await http.GetStringAsync($"{UrlOf(node)}/metrics", cancellationToken)).Split('\n')
                .Where(line => line.StartsWith("raft_reads_leased_total", StringComparison.Ordinal))
                .Select(line => line[line.LastIndexOf('}')..].Split(' ')[1] + " "));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Returns a node's own status; null if it does not answer.</summary>
    public async Task<NodeStanding?> StatusAsync(int node, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(StatusTimeout);
        try
        {
            using var answer = await http.GetAsync($"{UrlOf(node)}/api/status", timeout.Token);
            if (!answer.IsSuccessStatusCode) return null;
            return NodeStanding.Of(await answer.Content.ReadFromJsonAsync<JsonElement>(timeout.Token));
        }
        catch (Exception e) when (e is HttpRequestException or IOException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Returns what a node's doctor reports about connectivity; null if it does not answer.</summary>
    public async Task<IReadOnlyList<string>?> CutsAsync(int node, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await http.GetFromJsonAsync<JsonElement>($"{UrlOf(node)}/api/doctor", cancellationToken);
            return [.. answer.GetProperty("findings").EnumerateArray()
                .Where(f => f.GetProperty("subject").GetString() == "connectivity")
                .Where(f => f.GetProperty("severity").GetString() != "ok")
                .Select(f => f.GetProperty("what").GetString()!)];
        }
        catch (Exception e) when (e is HttpRequestException or IOException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Ends everything.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, Places).Select(KillAsync));
        await Discovery.DisposeAsync();
    }

    private Task<RaftProcess> StartRaftAsync(int node, string line) => RaftProcess.StartAsync(
        line,
        ["node"],
        new(Discovery.Variables.Concat(HasStores ? OfStores : []))
        {
            ["RAFT_NODE_ID"] = NameOf(node),
            ["RAFT_DATA"] = DataOf(node),
            ["RAFT_HTTP"] = $"{FaultNetwork.AddressOf(node)}:8080",
            ["RAFT_HTTPS"] = "0",
            ["RAFT_REQUIRE_TOKENS"] = "0",
            ["RAFT_INSECURE"] = "1",
            ["RAFT_LEASE_READS"] = HasReadLeases ? "all" : "off",
            ["RAFT_REMOTE"] = $"{FaultNetwork.AddressOf(node)}:4053",
        },
        network.EnterNode(node));

    /// <summary>A service has no lighthouse: its settings list the members, and a new node lists itself beside them.</summary>
    private Task<RaftProcess> StartServiceAsync(int node, string line)
    {
        var members = Members.Nodes.Union([node]).Order().Select(n => $"{NameOf(n)}={FaultNetwork.AddressOf(n)}:4053");
        string[] args =
        [
            "--node", NameOf(node), "--members", string.Join(',', members), "--data", DataOf(node),
            "--certs", Path.Combine(folder, "certs"), "--http", UrlOf(node),
        ];
        return RaftProcess.StartAsync(line, args, environment: null, network.EnterNode(node), ServiceProgram!);
    }

    private Task LogAsync(int node, RaftProcess process) =>
        File.AppendAllTextAsync(Path.Combine(folder, $"{NameOf(node)}.log"), $"{process.Output}-- ended\n");
}
