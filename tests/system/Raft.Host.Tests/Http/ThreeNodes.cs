using System.Text.Json;
using Raft.Actors.Remote.Addresses;
using Raft.Host.Hosting;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>Three nodes in this process with their APIs: real Akka.Remote, HTTP on free ports, and journals in files.</summary>
public sealed class ThreeNodes : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _data = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<NodeServer> _servers = [];
    private LocalCluster _cluster = null!;

    internal IReadOnlyList<NodeHost> Nodes => _cluster.Nodes;

    internal HttpClient Http => _http;

    internal IReadOnlyList<string> Urls => [.. _servers.Select(s => s.Url)];

    /// <summary>The address at which a process joins their Akka cluster.</summary>
    internal HostPort Seed => new(_cluster.Nodes[0].Self.Host, _cluster.Nodes[0].Self.Port);

    public async Task InitializeAsync()
    {
        _cluster = await LocalCluster.StartAsync(SteadyCluster.Options(_data.Path));
        foreach (var node in _cluster.Nodes) _servers.Add(await NodeServer.StartAsync(node));
        await _cluster.WaitForLeaderAsync(CancellationToken.None);
        foreach (var url in Urls)
        {
            using var write = await _http.PutAsync($"{url}/api/kv/{new Uri(url).Port}", new StringContent("x"));
            write.EnsureSuccessStatusCode();
        }
    }

    public async Task DisposeAsync()
    {
        foreach (var server in _servers) await server.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    public void Dispose()
    {
        _http.Dispose();
        _data.Dispose();
    }

    /// <summary>Returns a follower and its leader, once all nodes agree: one may still follow an earlier leader.</summary>
    internal async Task<(string Url, string NodeId, string Leader)> FollowerAsync()
    {
        var nodes = await Eventually.GetAsync(
            () => Task.WhenAll(Urls.Select(url => _http.GetFromJsonAsync<JsonElement>($"{url}/api/status"))),
            nodes => nodes.Select(node => Text(node, "leaderId")).Distinct().ToArray() is [not null]);
        var follower = Array.FindIndex(nodes, node => Text(node, "role") == "follower");
        return (Urls[follower], Text(nodes[follower], "nodeId")!, Text(nodes[follower], "leaderId")!);
    }

    /// <summary>Returns the leader, confirmed by a linearizable read.</summary>
    internal async Task<string> LeaderAsync()
    {
        var turn = 0;
        var status = await Eventually.GetAsync(
            async () =>
            {
                var url = Urls[turn++ % Urls.Count];
                using var read = await _http.GetAsync($"{url}/api/kv/none");
                return await _http.GetFromJsonAsync<JsonElement>($"{url}/api/status");
            },
            status => Text(status, "role") == "leader");
        return Text(status, "nodeId")!;
    }

    private static string? Text(JsonElement status, string name) => status.GetProperty(name).GetString();
}
