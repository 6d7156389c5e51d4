using System.Net;
using Raft.Host.Tests.Processes;
using Xunit;

namespace Raft.Host.Tests.Postgres;

/// <summary>Three nodes whose database is killed and started again.</summary>
public sealed class PostgresOutageTests : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20) };

    public void Dispose() => _http.Dispose();

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task Nodes_step_down_without_their_database_and_come_back_with_every_acknowledged_write() =>
        RunAsync(InProcessRunner.Instance, outages: 1);

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task Real_processes_do_so_again_and_again() => RunAsync(ProcessRunner.Instance, outages: 3);

    private async Task RunAsync(IRunner runner, int outages)
    {
        using var data = new TempFolder();
        await using var server = await PostgresServer.StartAsync();
        await using var cluster = await NodeCluster.StartAsync(runner, data, JournalHome.On(await server.CreateDatabaseAsync()));
        var writes = new RecordedWrites(_http, cluster.Urls);

        async Task Outage()
        {
            await server.KillAsync();
            await AwaitAsync(cluster, areReady: false);
            await server.StartAgainAsync();
            await AwaitAsync(cluster, areReady: true);
        }

        await AwaitAsync(cluster, areReady: true);
        await Outage();
        for (var outage = 0; outage < outages; outage++)
        {
            await writes.WriteUntilAsync($"outage-{outage}", 50, Outage);
            await writes.AssertAllThereAsync();
        }
    }

    private async Task AwaitAsync(NodeCluster cluster, bool areReady)
    {
        foreach (var url in cluster.Urls) await Eventually.TrueAsync(async () => await IsReadyAsync(url) == areReady);
    }

    private async Task<bool> IsReadyAsync(string url)
    {
        using var answer = await _http.GetAsync($"{url}/health/ready");
        return answer.StatusCode == HttpStatusCode.OK;
    }
}
