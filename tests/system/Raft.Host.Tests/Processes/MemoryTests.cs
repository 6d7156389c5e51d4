using System.Net;
using System.Net.Sockets;
using System.Text;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>A process without memory exits instead of continuing with half of its functions.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class MemoryTests
{
    private const int Value = 256 * 1024;
    private const int ShortLog = 64 * 1024 * 1024;
    private const int SmallHeap = 128;

    /// <summary>Four times the small heap.</summary>
    private const int Values = 4 * SmallHeap * 1024 * 1024 / Value;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Theory]
    [InlineData(ShortLog)]
    [InlineData(int.MaxValue)]
    public async Task A_node_with_a_state_store_takes_four_times_its_heap_and_has_all_of_it_after_a_kill(int logBytes)
    {
        using var data = new TempFolder();
        var port = RaftProcess.FreePorts(2);
        using var http = new HttpClient { Timeout = Patience, BaseAddress = new Uri($"http://127.0.0.1:{port}/api/kv/") };
        await using (await StartAsync(data, port, SmallHeap, store: "auto", logBytes))
        {
            for (var key = 0; key < Values; key++)
            {
                using var put = await Eventually.GetAsync(
                    () => http.PutAsync($"{key}", new ByteArrayContent(new byte[Value])), answer => answer.IsSuccessStatusCode);
            }
        }

        await using var again = await StartAsync(data, port, SmallHeap, store: "auto", logBytes);
        for (var key = 0; key < Values; key++)
        {
            using var read = await Eventually.GetAsync(
                () => http.GetAsync($"{key}"), answer => answer.StatusCode != HttpStatusCode.ServiceUnavailable);
            Assert.Equal(HttpStatusCode.OK, read.StatusCode);
        }
    }

    [Fact]
    public async Task A_node_whose_state_does_not_fit_into_its_memory_ends_and_its_writes_are_there_with_more()
    {
        using var data = new TempFolder();
        var port = RaftProcess.FreePorts(2);
        var url = $"http://127.0.0.1:{port}";
        using var http = new HttpClient { Timeout = Patience };
        var acknowledged = 0;
        await using (var node = await StartAsync(data, port, SmallHeap, store: "off"))
        {
            var ended = node.WaitForExitAsync();
            for (var sent = 0; sent < Values && !ended.IsCompleted; sent++)
            {
                try
                {
                    using var put = await http.PutAsync($"{url}/api/kv/{acknowledged}", new ByteArrayContent(new byte[Value]))
                        .WaitAsync(Patience);
                    if (put.StatusCode == HttpStatusCode.OK) acknowledged++;
                }
                catch (HttpRequestException)
                {
                    await ended.WaitAsync(Patience);
                }
            }

            Assert.True(
                node.Output.Contains("Out of memory", StringComparison.Ordinal),
                $"After {acknowledged} writes the node {(ended.IsCompleted ? "has ended" : "runs")}:\n{node.Output}");
        }

        Assert.True(acknowledged > 0);
        await using var again = await StartAsync(data, port, heapLimit: 2000, store: "off");
        using var last = await Eventually.GetAsync(
            () => http.GetAsync($"{url}/api/kv/{acknowledged - 1}"),
            answer => answer.StatusCode != HttpStatusCode.ServiceUnavailable);
        Assert.Equal(HttpStatusCode.OK, last.StatusCode);
    }

    [Fact]
    public async Task A_node_in_a_small_container_serves_watchers_and_a_storm_of_the_largest_values()
    {
        const int Watchers = 500, Requests = 2000, ContainerHeap = 384;
        using var data = new TempFolder();
        var port = RaftProcess.FreePorts(2);
        using var http = new HttpClient { Timeout = Patience, BaseAddress = new Uri($"http://127.0.0.1:{port}/api/") };
        await using var node = await StartAsync(data, port, ContainerHeap, store: "auto");
        var value = new byte[Value];
        async Task<HttpStatusCode> SendAsync(HttpMethod method, string key)
        {
            using var request = new HttpRequestMessage(method, $"kv/{key}");
            if (method == HttpMethod.Put) request.Content = new ByteArrayContent(value);
            try
            {
                using var answer = await http.SendAsync(request);
                return answer.StatusCode;
            }
            catch (HttpRequestException e)
            {
                throw new HttpRequestException($"{method} {key} failed. The node has printed:\n{node.Output}", e);
            }
        }

        await Eventually.GetAsync(() => SendAsync(HttpMethod.Put, "first"), status => status == HttpStatusCode.OK);
        var streams = await Task.WhenAll(Enumerable.Range(0, Watchers).Select(_ => http.GetStreamAsync("changes?key=config")));
        Assert.Equal(HttpStatusCode.OK, await SendAsync(HttpMethod.Put, "config"));
        var puts = await Task.WhenAll(Enumerable.Range(0, Requests).Select(key => SendAsync(HttpMethod.Put, $"{key}")));
        var reads = await Task.WhenAll(Enumerable.Range(0, Requests).Select(_ => SendAsync(HttpMethod.Get, "first")));

        foreach (var stream in streams)
        {
            await using (stream) await stream.ReadExactlyAsync(new byte[Value]);
        }

        Assert.Empty(puts.Union(reads).Except([HttpStatusCode.OK, HttpStatusCode.TooManyRequests]));
        Assert.Equal(HttpStatusCode.OK, await SendAsync(HttpMethod.Put, "last"));
    }

    /// <summary>The node that is asked finds all requests at once, as after a pause of its collector.</summary>
    [Theory]
    [InlineData("GET /api/kv/large", "")]
    [InlineData("POST /api/txn", """{"then":[{"get":"large"},{"put":"small","text":"a"}]}""")]
    public async Task A_burst_of_reads_of_the_largest_value_at_the_leader_or_a_follower_ends_no_node(string route, string body)
    {
        const int Readers = 3000;
        using var data = new TempFolder();
        Dictionary<string, string> small =
            new() { ["DOTNET_GCHeapHardLimit"] = "0x18000000", ["DOTNET_DbgEnableMiniDump"] = "0" };
        await using var cluster = await NodeCluster.StartAsync(ProcessRunner.Instance, data, small);
        await CommandLine.WhenServedAsync("kv", "put", "large", new string('v', Value), "--node", cluster.Url(0));
        foreach (var (node, url) in cluster.Urls.Index())
        {
            var address = new Uri(url);
            var request = Encoding.ASCII.GetBytes(
                $"{route} HTTP/1.1\r\nHost: {address.Authority}\r\nContent-Type: application/json\r\n"
                + $"Content-Length: {body.Length}\r\nConnection: close\r\n\r\n{body}");
            List<TcpClient> readers = [.. Enumerable.Range(0, Readers).Select(_ => new TcpClient(address.Host, address.Port))];
            await cluster.ProcessOf(node).SendAsync("STOP");
            foreach (var reader in readers) await reader.GetStream().WriteAsync(request);
            await cluster.ProcessOf(node).SendAsync("CONT");

            var statuses = await Task.WhenAll(readers.Select(StatusOfAsync)).WaitAsync(Patience);

            Assert.Contains("HTTP/1.1 200 OK", statuses);
        }

        foreach (var node in Enumerable.Range(0, cluster.Urls.Count))
            Assert.False(cluster.ProcessOf(node).HasExited, cluster.ProcessOf(node).Output);
    }

    private static async Task<string?> StatusOfAsync(TcpClient connection)
    {
        using var answer = new StreamReader(connection.GetStream());
        using (connection) return await answer.ReadLineAsync();
    }

    /// <param name="data">The folder of the journal.</param>
    /// <param name="port">The port of HTTP; the next one is that of Akka.Remote.</param>
    /// <param name="heapLimit">The limit of the heap in MiB.</param>
    /// <param name="store">The mode of the state store.</param>
    /// <param name="logBytes">The size of the log between two snapshots.</param>
    private static Task<RaftProcess> StartAsync(
        TempFolder data, int port, int heapLimit, string store, int logBytes = ShortLog) =>
        RaftProcess.StartAsync("listens on", ["node"], new()
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = data.File("n1"),
            ["RAFT_HTTP"] = $"127.0.0.1:{port}",
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{port + 1}",
            ["RAFT_STATE_STORE"] = store,
            ["RAFT_SNAPSHOT_AFTER_BYTES"] = $"{logBytes}",
            ["DOTNET_GCHeapHardLimit"] = $"0x{heapLimit * 1024 * 1024:x}",
            ["DOTNET_DbgEnableMiniDump"] = "0",
        });
}
