using System.Runtime;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Net.Client;
using Raft.Benchmarks.Locks;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Etcd;

/// <summary>
/// etcd processes with their default settings, and a gRPC connection for each client. Acknowledged means synced to disk
/// on a majority, and reads are linearizable, as with Raft.Akka.
/// </summary>
internal sealed class EtcdCluster : IKeyCluster
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly int _size;
    private readonly int _firstPort;
    private readonly List<ChildProcess> _members = [];
    private readonly List<GrpcChannel> _channels = [];
    private KV.KVClient[] _clients = [];
    private HandOvers? _handOvers;

    private EtcdCluster(string version, int size) =>
        (Name, _size, _firstPort) = ($"etcd {version}", size, RaftProcess.FreePorts(2 * size));

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public IReadOnlyCollection<int> Processes => [.. _members.Select(member => member.Id)];

    /// <summary>Starts the members, waits until all of them know their leader, and writes all keys.</summary>
    /// <param name="data">Folder of the members' data.</param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="route">The members that the clients send to.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <param name="size">The number of members.</param>
    /// <param name="launcher">What comes before the command line of a member.</param>
    /// <exception cref="InvalidOperationException">etcd is not installed, or a member has ended.</exception>
    /// <exception cref="TimeoutException">The members did not elect a leader in time.</exception>
    public static async Task<EtcdCluster> StartAsync(
        string data, int clients, string route, CancellationToken cancellationToken, int size = 3, string[]? launcher = null)
    {
        var cluster = new EtcdCluster(await EtcdProcess.VersionAsync(cancellationToken), size);
        try
        {
            for (var i = 0; i < size; i++) cluster._members.Add(EtcdProcess.Start(cluster.Arguments(data, i), launcher));
            cluster.Connect(Route.Choose(route, cluster.Urls, await cluster.LeaderAsync(cancellationToken)), clients);
            await Load.WriteKeysAsync(clients, cluster.PutAsync, cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken) =>
        HandOvers.Runs(load)
            ? (_handOvers ??= new HandOvers(new EtcdContenders(_channels))).RunAsync(load, time, cancellationToken)
            : LoadGenerator.RunAsync(load.Clients, time, load.Name == Load.Reads ? GetAsync : PutAsync, cancellationToken);

    /// <inheritdoc/>
    public async Task PutAsync(int client, string key, byte[] value) => await _clients[client].PutAsync(
        new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = UnsafeByteOperations.UnsafeWrap(value) },
        deadline: DateTime.UtcNow + RequestTimeout);

    /// <inheritdoc/>
    public async Task<long?> LengthOfAsync(int client, string key)
    {
        var range = await _clients[client].RangeAsync(
            new RangeRequest { Key = ByteString.CopyFromUtf8(key) }, deadline: DateTime.UtcNow + RequestTimeout);
        return range.Kvs is [var found] ? found.Value.Length : null;
    }

    /// <summary>etcd has no JIT compiler, but its clients in this process have.</summary>
    public Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) => Task.FromResult(JitInfo.GetCompilationTime());

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var channel in _channels) channel.Dispose();
        foreach (var member in _members) await member.DisposeAsync();
        _http.Dispose();
    }

    private string[] Urls => [.. Enumerable.Range(0, _size).Select(i => $"http://127.0.0.1:{_firstPort + i}")];

    private string[] Arguments(string data, int member)
    {
        string Peer(int i) => $"http://127.0.0.1:{_firstPort + _size + i}";
        return
        [
            "--name", $"e{member + 1}",
            "--data-dir", Path.Combine(data, $"e{member + 1}"),
            "--listen-client-urls", Urls[member],
            "--advertise-client-urls", Urls[member],
            "--listen-peer-urls", Peer(member),
            "--initial-advertise-peer-urls", Peer(member),
            "--initial-cluster", string.Join(',', Enumerable.Range(0, _size).Select(i => $"e{i + 1}={Peer(i)}")),
            "--initial-cluster-state", "new",
        ];
    }

    private void Connect(IReadOnlyList<string> urls, int clients)
    {
        for (var i = 0; i < clients; i++)
            _channels.Add(GrpcChannel.ForAddress(
                urls[i % urls.Count], new GrpcChannelOptions { HttpHandler = new SocketsHttpHandler { UseProxy = false } }));
        _clients = [.. _channels.Select(channel => new KV.KVClient(channel))];
    }

    private Task PutAsync(int client, int number) => PutAsync(client, Load.KeyOf(number), Load.Payload);

    private async Task GetAsync(int client, int number)
    {
        if (await LengthOfAsync(client, Load.KeyOf(number)) != Load.Payload.Length)
            throw new InvalidOperationException($"{Load.KeyOf(number)} does not have the value that was written.");
    }

    private async Task<int> LeaderAsync(CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            while (true)
            {
                var views = await Task.WhenAll(Urls.Select(url => StatusAsync(url, patience.Token)));
                var leader = views[0].Leader;
                if (leader is not (null or "0") && views.All(v => v.Leader == leader))
                    return Array.FindIndex(views, v => v.Id == leader);
                if (_members.FirstOrDefault(m => m.HasExited) is { } ended)
                    throw new InvalidOperationException($"A member of etcd has ended. Its output:\n{ended.Output}");
                await Task.Delay(PollInterval, patience.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"etcd has elected no leader within {Patience.TotalSeconds} s. The last lines of each member:\n"
                + string.Join('\n', _members.Select(m => m.Output)));
        }
    }

    /// <summary>Returns a member's id and that of its leader; nulls if it does not respond or knows no leader.</summary>
    private async Task<(string? Id, string? Leader)> StatusAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            using var empty = new StringContent("{}", Encoding.UTF8, "application/json");
            using var answer = await _http.PostAsync($"{url}/v3/maintenance/status", empty, cancellationToken);
            if (!answer.IsSuccessStatusCode) return (null, null);
            var status = await answer.Content.ReadFromJsonAsync<JsonElement>(cancellationToken);
            return (
                status.GetProperty("header").GetProperty("member_id").GetString(),
                status.TryGetProperty("leader", out var leader) ? leader.GetString() : null);
        }
        catch (HttpRequestException)
        {
            return (null, null);
        }
    }
}
