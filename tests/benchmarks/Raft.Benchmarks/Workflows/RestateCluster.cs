using System.ComponentModel;
using System.Runtime;
using System.Text.Json.Nodes;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Workflows;

/// <summary>
/// Three nodes of Restate, and one process of Node.js with the workflow. A record is acknowledged once two nodes have it, as
/// with Raft.Akka; all else is the default.
/// </summary>
internal sealed class RestateCluster : IBenchmarkedCluster
{
    private const int Size = ServiceHost.Count;
    private const int Fabric = 0, Admin = 1, Ingress = 2, Handler = 3;

    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Workflows", "Restate");
    private static readonly string Packages = Path.Combine(Folder, "node_modules", "@restatedev");

    private readonly int _port = RaftProcess.FreePorts((Handler * Size) + 1);
    private readonly List<ChildProcess> _processes = [];
    private readonly WorkflowCallers _callers;

    private RestateCluster() => _callers = new WorkflowCallers([.. UrlsOf(Ingress)]);

    public string Name { get; } =
        $"Restate {JsonNode.Parse(File.ReadAllText(Path.Combine(Packages, "restate-server", "package.json")))!["version"]}";

    public IReadOnlyCollection<int> Processes => [.. _processes.Select(process => process.Id)];

    /// <summary>Fetches Restate and its SDK into the folder of the build.</summary>
    /// <exception cref="InvalidOperationException">That failed.</exception>
    public static async Task InstallAsync()
    {
        try
        {
            await ChildProcess.ExpectAsync(
                ["npm", "install", "--prefix", Folder, "--engine-strict", "--ignore-scripts", "--no-audit", "--no-fund"]);
        }
        catch (Win32Exception e)
        {
            throw new InvalidOperationException($"npm can't be started ({e.Message}). Install Node.js 26, or add --alone.", e);
        }
    }

    public static async Task<IBenchmarkedCluster> StartAsync(string data, CancellationToken cancellationToken)
    {
        var cluster = new RestateCluster();
        try
        {
            await cluster.LaunchAsync(Directory.CreateDirectory(data).FullName, cancellationToken);
            return cluster;
        }
        catch
        {
            foreach (var process in cluster._processes) await Console.Error.WriteAsync(process.Output, CancellationToken.None);
            await cluster.DisposeAsync();
            throw;
        }
    }

    public Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken) =>
        _callers.RunAsync(load, time, cancellationToken);

    /// <summary>Node.js does not say how long it compiles, so this is the time of the callers.</summary>
    public Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) => Task.FromResult(JitInfo.GetCompilationTime());

    public async ValueTask DisposeAsync()
    {
        _callers.Dispose();
        foreach (var process in _processes) await process.DisposeAsync();
    }

    private async Task LaunchAsync(string data, CancellationToken cancellationToken)
    {
        var server = Path.Combine(Directory.GetDirectories(Packages, "restate-server-linux-*").Single(), "bin", "restate-server");
        for (var number = 0; number < Size; number++)
        {
            var file = Path.Combine(data, $"n{number + 1}.toml");
            await File.WriteAllTextAsync(file, SettingsOf(number, data), cancellationToken);
            _processes.Add(new ChildProcess([server, "--config-file", file], [new("AWS_EC2_METADATA_DISABLED", "true")]));
        }

        _processes.Add(new ChildProcess(
            ["node", Path.Combine(Folder, "three-steps.js"), $"{PortOf(Handler, 0)}"], [new("RESTATE_LOGGING", "ERROR")]));
        await WorkflowCallers.UntilAsync(RegisterAsync, cancellationToken);
        await _callers.UntilServedAsync(cancellationToken);
    }

    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        using var answer = await _callers.Http.PostAsJsonAsync(
            $"{UrlsOf(Admin).First()}/deployments", new { uri = UrlsOf(Handler).First() }, cancellationToken);
        answer.EnsureSuccessStatusCode();
    }

    private string SettingsOf(int number, string data) => $"""
        cluster-name = "benchmark"
        node-name = "n{number + 1}"
        base-dir = '{data}'
        auto-provision = {(number == 0 ? "true" : "false")}
        default-replication = 2
        disable-telemetry = true
        log-filter = "warn"
        listen-mode = "tcp"
        bind-address = "127.0.0.1:{PortOf(Fabric, number)}"
        advertised-address = "http://127.0.0.1:{PortOf(Fabric, number)}"

        [metadata-client]
        addresses = ["{string.Join("\", \"", UrlsOf(Fabric))}"]

        [admin]
        bind-address = "127.0.0.1:{PortOf(Admin, number)}"

        [ingress]
        bind-address = "127.0.0.1:{PortOf(Ingress, number)}"
        """;

    private int PortOf(int role, int number) => _port + (role * Size) + number;

    private IEnumerable<string> UrlsOf(int role) => Enumerable.Range(0, Size).Select(i => $"http://127.0.0.1:{PortOf(role, i)}");
}
