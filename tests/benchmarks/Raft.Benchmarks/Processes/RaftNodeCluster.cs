using System.Runtime;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Remote.Security;
using Raft.Benchmarks.Locks;
using Raft.Benchmarks.Method;
using Raft.Host.Client;
using Raft.Host.Commands.Testing;
using Raft.Programs.Configuration;
using Raft.Programs.Security;

namespace Raft.Benchmarks.Processes;

/// <summary>How <c>raft node</c> processes are set up.</summary>
/// <param name="Name">The name under which the figures are printed.</param>
/// <param name="Build">The program.</param>
/// <param name="Clients">The largest number of clients.</param>
internal sealed record RaftNodeSetup(string Name, Build Build, int Clients)
{
    /// <summary>The number of nodes.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>What comes before the command line of a node.</summary>
    public string[] Launcher { get; init; } = [];

    /// <summary>The nodes that the clients send to.</summary>
    public string Through { get; init; } = Route.Leader;

    /// <summary>Whether the nodes connect to each other with TLS.</summary>
    public bool HasTls { get; init; }

    /// <summary>Whether the clients use HTTPS and a token of the role write. It needs <see cref="HasTls"/>.</summary>
    public bool HasHttps { get; init; }

    /// <summary>Whether the clients also contend for a lock, over plain HTTP.</summary>
    public bool HasContenders { get; init; }
}

/// <summary><c>raft node</c> processes, and an HTTP connection for each client, as with <c>raft bench --url</c>.</summary>
internal sealed class RaftNodeCluster : IKeyCluster
{
    private readonly Dictionary<string, string> _variables = [];
    private readonly HttpClient _http;
    private HttpBenchTarget? _target;
    private RaftContenders? _contenders;
    private HandOvers? _handOvers;

    private RaftNodeCluster(string data, RaftNodeSetup setup)
    {
        Name = setup.Build.NameOf(setup.Name);
        if (setup.HasTls)
        {
            var certs = Path.Combine(data, "certs");
            new CertificateFolder(certs).Init(DateTimeOffset.UtcNow);
            new CertificateFolder(certs).InitRootToken();
            (_variables["RAFT_CERTS"], _variables["RAFT_CERTS_AUTO"]) = (certs, "1");
        }

        if (setup.HasHttps) _variables["RAFT_HTTPS"] = "1";
        var scheme = setup.HasHttps ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;
        _http = ClientCredentials.Connect(new Uri($"{scheme}://127.0.0.1"), new Variables(_variables.GetValueOrDefault));
        Nodes = new RaftNodes(_http, data, _variables, setup.Nodes)
        {
            Build = setup.Build,
            Scheme = scheme,
            Launcher = setup.Launcher,
        };
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <summary>The processes.</summary>
    public RaftNodes Nodes { get; }

    /// <inheritdoc/>
    public IReadOnlyCollection<int> Processes => Nodes.Processes;

    /// <summary>Returns what starts the nodes, waits until all of them follow a leader, and writes all keys.</summary>
    public static Start<RaftNodeCluster> Of(RaftNodeSetup setup) => async (data, cancellationToken) =>
    {
        var cluster = new RaftNodeCluster(data, setup);
        try
        {
            await cluster.ConnectAsync(setup, cancellationToken);
            await Load.WriteKeysAsync(setup.Clients, cluster.PutAsync, cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    };

    /// <inheritdoc/>
    public Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken) =>
        HandOvers.Runs(load)
            ? (_handOvers ??= new HandOvers(_contenders!)).RunAsync(load, time, cancellationToken)
            : LoadGenerator.RunAsync(load.Clients, time, load.Name == Load.Reads ? GetAsync : PutAsync, cancellationToken);

    /// <summary>Writes a key.</summary>
    /// <exception cref="CommandFailedException">The write failed.</exception>
    public Task PutAsync(int client, int number) => PutAsync(client, Load.KeyOf(number), Load.Payload);

    /// <inheritdoc/>
    public Task PutAsync(int client, string key, byte[] value) => _target!.PutAsync(client, key, value);

    /// <inheritdoc/>
    public Task<long?> LengthOfAsync(int client, string key) => _target!.GetAsync(client, key);

    /// <inheritdoc/>
    public async Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken)
    {
        var compiled = JitInfo.GetCompilationTime();
        foreach (var url in Nodes.Urls)
            compiled += Warmup.CompiledIn(await _http.GetStringAsync($"{url}/metrics", cancellationToken))
                ?? throw new InvalidOperationException($"The metrics of {url} say nothing of the JIT compiler.");
        return compiled;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _target?.Dispose();
        _contenders?.Dispose();
        await Nodes.DisposeAsync();
        _http.Dispose();
    }

    private async Task ConnectAsync(RaftNodeSetup setup, CancellationToken cancellationToken)
    {
        await Nodes.StartAsync();
        var (leader, _) = await Nodes.SettledAsync(cancellationToken);
        var ofClients = new Dictionary<string, string>(_variables);
        if (setup.HasHttps) ofClients["RAFT_TOKEN"] = await CreateTokenAsync(Nodes.Urls[leader], cancellationToken);
        var urls = Route.Choose(setup.Through, Nodes.Urls, leader);
        if (setup.HasContenders) _contenders = new RaftContenders(urls, setup.Clients);
        _target = new HttpBenchTarget(
            [.. urls.Select(url => new Uri(url))], setup.Clients, new Variables(ofClients.GetValueOrDefault));
    }

    private async Task<string> CreateTokenAsync(string url, CancellationToken cancellationToken)
    {
        using var answer = await _http.PostAsJsonAsync(
            $"{url}/api/tokens", new { name = "benchmark", role = "write" }, cancellationToken);
        return answer.IsSuccessStatusCode
            ? (await answer.Content.ReadFromJsonAsync<NewTokenAnswer>(cancellationToken))!.Token
            : throw new InvalidOperationException($"No token: {await answer.Content.ReadAsStringAsync(cancellationToken)}");
    }

    private async Task GetAsync(int client, int number)
    {
        if (await LengthOfAsync(client, Load.KeyOf(number)) != Load.Payload.Length)
            throw new InvalidOperationException($"{Load.KeyOf(number)} does not have the value that was written.");
    }
}
