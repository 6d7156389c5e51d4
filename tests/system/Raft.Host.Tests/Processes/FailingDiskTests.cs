using System.Net;
using System.Text.Json;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>Nodes on a disk that fails (docs/design/journal.md).</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class FailingDiskTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly TempFolder _data = new();
    private readonly int _port = RaftProcess.FreePorts(2);
    private readonly HttpClient _http = new() { Timeout = Patience };

    private string Log => _data.File("journal.db-wal");

    public void Dispose()
    {
        _http.Dispose();
        _data.Dispose();
    }

    [DiskTroubleFact]
    public async Task A_node_that_can_not_write_says_why_serves_reads_and_goes_on_when_the_disk_works()
    {
        await using var node = await StartAsync();
        Assert.Equal(HttpStatusCode.OK, await PutAsync("before"));

        Task<HttpStatusCode> waiting;
        await using (await DiskTrouble.FailingWritesAsync(node.Id, Log))
        {
            waiting = PutAsync("waiting");
            await Eventually.TrueAsync(
                () => node.Output.Contains("accepts no more writes, because the disk of", StringComparison.Ordinal));
            Assert.Equal("before", await _http.GetStringAsync(new Uri($"{Url("before")}?consistency=stale")));
            using var ready = await _http.GetAsync($"http://127.0.0.1:{_port}/health/ready");
            Assert.Equal(HttpStatusCode.ServiceUnavailable, ready.StatusCode);
            using var answer = JsonDocument.Parse(await ready.Content.ReadAsStringAsync());
            Assert.Contains("disk I/O error", answer.RootElement.GetProperty("detail").GetString(), StringComparison.Ordinal);
        }

        await waiting;
        await Eventually.TrueAsync(() => node.Output.Contains("accepts writes again", StringComparison.Ordinal));
        Assert.Equal(HttpStatusCode.OK, await PutAsync("after"));
        Assert.Equal("waiting", await _http.GetStringAsync(Url("waiting")));
    }

    [DiskTroubleFact]
    public async Task A_failed_sync_ends_the_process_and_the_next_one_has_all_that_was_acknowledged()
    {
        await using (var node = await StartAsync())
        {
            Assert.Equal(HttpStatusCode.OK, await PutAsync("before"));
            await using (await DiskTrouble.FailingSyncsAsync(node.Id, Log))
            {
                await Assert.ThrowsAsync<HttpRequestException>(() => PutAsync("lost"));
                await node.WaitForExitAsync().WaitAsync(Patience);
            }

            Assert.Contains("The disk failed to store what was written to", node.Output, StringComparison.Ordinal);
        }

        await using var again = await StartAsync();
        Assert.Equal("before", await _http.GetStringAsync(Url("before")));
    }

    private Uri Url(string key) => new($"http://127.0.0.1:{_port}/api/kv/{key}");

    private async Task<HttpStatusCode> PutAsync(string key)
    {
        using var put = await _http.PutAsync(Url(key), new StringContent(key));
        return put.StatusCode;
    }

    private Task<RaftProcess> StartAsync() => RaftProcess.StartAsync("listens on", ["node"], new()
    {
        ["RAFT_NODE_ID"] = "n1",
        ["RAFT_DATA"] = _data.Path,
        ["RAFT_HTTP"] = $"127.0.0.1:{_port}",
        ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{_port + 1}",
        ["DOTNET_DbgEnableMiniDump"] = "0",
    });
}
