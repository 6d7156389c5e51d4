using System.Text.Json;

namespace Raft.Browser.Tests.Cluster;

/// <summary>A cluster of <c>raft dev</c>, in a separate process.</summary>
internal sealed class DevCluster(int nodes = 3) : IAsyncDisposable
{
    private readonly TempFolder _data = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly int _firstPort = RaftProcess.FreePorts(nodes);
    private RaftProcess? _process;

    /// <summary>The address of the first node.</summary>
    public Uri Url => Urls[0];

    /// <summary>The address of each node.</summary>
    public IReadOnlyList<Uri> Urls =>
        [.. Enumerable.Range(_firstPort, nodes).Select(port => new Uri($"http://localhost:{port}/"))];

    /// <summary>Starts it, with its previous data if there is any, and waits until a node leads.</summary>
    public async Task StartAsync() => _process = await RaftProcess.StartAsync(
        "The nodes listen on", ["dev", "--nodes", $"{nodes}", "--data", _data.Path, "--port", $"{_firstPort}"]);

    /// <summary>Kills the process, like a crash.</summary>
    public async Task KillAsync() => await _process!.DisposeAsync();

    /// <summary>Returns the leader; waits until there is one.</summary>
    public async Task<string> LeaderAsync()
    {
        var leaders = await Eventually.GetAsync(LeadersAsync, found => found.Length > 0);
        return leaders.MaxBy(status => status.GetProperty("term").GetInt64()).GetProperty("nodeId").GetString()!;
    }

    /// <summary>Returns a node that is not the leader.</summary>
    public async Task<string> FollowerAsync() => await LeaderAsync() == "n3" ? "n2" : "n3";

    /// <summary>Transfers the leadership.</summary>
    public async Task TransferAsync(string to)
    {
        using var answer = await _http.PostAsJsonAsync(new Uri(Url, "api/leadership/transfer"), new { to });
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Writes a key, like another client.</summary>
    public async Task PutAsync(string key, byte[] value)
    {
        using var answer = await _http.PutAsync(KeyUrl(key), new ByteArrayContent(value));
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Writes a text, with a time to live unless that is null.</summary>
    public async Task PutAsync(string key, string value, string? ttl)
    {
        var url = new Uri(KeyUrl(key), ttl is null ? "" : $"?ttl={ttl}");
        using var answer = await _http.PutAsync(url, new StringContent(value));
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Returns the value of a key.</summary>
    public Task<string> GetAsync(string key) => _http.GetStringAsync(KeyUrl(key));

    /// <summary>Deletes a key.</summary>
    public async Task DeleteAsync(string key)
    {
        using var answer = await _http.DeleteAsync(KeyUrl(key));
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Grants a lease for an hour, and returns its id.</summary>
    public async Task<long> GrantAsync()
    {
        using var answer = await _http.PostAsJsonAsync(new Uri(Url, "api/leases"), new { ttlMs = 3_600_000 });
        return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetInt64();
    }

    /// <summary>Puts a lease into the queue of a lock, and returns its fencing token.</summary>
    public async Task<long> EnqueueAsync(string name, long lease, string value)
    {
        var url = new Uri(Url, $"api/locks/{Uri.EscapeDataString(name)}?lease={lease}");
        using var answer = await _http.PutAsync(url, new StringContent(value));
        var state = await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
        return state.GetProperty("fencingToken").GetInt64();
    }

    /// <summary>Revokes all leases. A page keeps asking for them, and would log errors in a test without a leader.</summary>
    public async Task RevokeLeasesAsync()
    {
        var page = await _http.GetFromJsonAsync<JsonElement>(new Uri(Url, "api/leases"));
        foreach (var lease in page.GetProperty("leases").EnumerateArray())
        {
            using var answer = await _http.DeleteAsync(new Uri(Url, $"api/leases/{lease.GetProperty("id")}"));
        }
    }

    /// <summary>Removes a node from the members. It keeps running.</summary>
    public async Task RemoveAsync(string node)
    {
        using var answer = await _http.DeleteAsync(new Uri(Url, $"api/members/{node}"));
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Pauses a node.</summary>
    public async Task PauseAsync(string node)
    {
        using var answer = await _http.PostAsJsonAsync(new Uri(Url, $"api/dev/nodes/{node}/pause"), new { });
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Cuts the link between two nodes.</summary>
    public async Task CutAsync(string a, string b)
    {
        using var answer = await _http.PutAsync(new Uri(Url, $"api/dev/links/{a}/{b}"), content: null);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Lets time run; 1 is real time.</summary>
    public async Task RunAsync(int slowdown)
    {
        using var answer = await _http.PostAsJsonAsync(new Uri(Url, $"api/dev/motion/run?slowdown={slowdown}"), new { });
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Ends all faults.</summary>
    public async Task HealAsync()
    {
        using var answer = await _http.DeleteAsync(new Uri(Url, "api/dev/faults"));
        answer.EnsureSuccessStatusCode();
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        _http.Dispose();
        _data.Dispose();
    }

    private async Task<JsonElement[]> LeadersAsync()
    {
        var cluster = await _http.GetFromJsonAsync<JsonElement>(new Uri(Url, "api/cluster"));
        return [.. cluster.GetProperty("nodes").EnumerateArray()
            .Select(node => node.GetProperty("status"))
            .Where(status => status.ValueKind == JsonValueKind.Object && status.GetProperty("role").GetString() == "leader")];
    }

    private Uri KeyUrl(string key) => new(Url, $"api/kv/{Uri.EscapeDataString(key)}");
}
