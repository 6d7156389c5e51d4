using System.Text.Json;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Postgres;
using Xunit;
using Xunit.Abstractions;

namespace Raft.Host.Tests.Processes;

/// <summary>Acknowledged writes survive SIGKILL. Real processes, real files, random moments.</summary>
public sealed class KillTests(ITestOutputHelper output) : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20) };

    public void Dispose() => _http.Dispose();

    [Theory]
    [OnSqlite(1)]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Every_acknowledged_write_is_there_after_all_nodes_are_killed_at_a_random_moment_and_started_again(
        JournalKind kind, int rounds)
    {
        var seed = Random.Shared.Next();
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        using var data = new TempFolder();
        var journals = (await JournalHome.CreateAsync(kind, data)).Environment;
        var port = RaftProcess.FreePorts(3);
        string[] urls = [.. Enumerable.Range(port, 3).Select(p => $"http://localhost:{p}")];
        string[] args = ["dev", "--data", data.Path, "--port", $"{port}"];
        var writes = new RecordedWrites(_http, urls);

        for (var round = 0; round < rounds; round++)
        {
            await using var raft = await RaftProcess.StartAsync("Press Ctrl-C", args, journals);
            await writes.AssertAllThereAsync();
            await writes.WriteUntilAsync($"round-{round}", random.Next(1, 800), raft.KillAsync);
        }

        await using var last = await RaftProcess.StartAsync("Press Ctrl-C", args, journals);
        await writes.AssertAllThereAsync();
        output.WriteLine($"{writes.Acknowledged} acknowledged writes in {rounds} rounds");
    }

    [Theory]
    [OnSqlite(10)]
    [OnPostgres(5)]
    [Trait(Lane.Name, Lane.Soak)]
    public Task The_same_holds_round_after_round(JournalKind kind, int rounds) =>
        Every_acknowledged_write_is_there_after_all_nodes_are_killed_at_a_random_moment_and_started_again(kind, rounds);

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Two_of_three_nodes_go_on_without_the_killed_leader_and_it_catches_up_when_it_is_back()
    {
        using var data = new TempFolder();
        await using var cluster = await NodeCluster.StartAsync(ProcessRunner.Instance, data);
        var writes = new RecordedWrites(_http, cluster.Urls);
        var leader = await LeaderAsync(cluster.Urls);

        await writes.WriteUntilAsync("before", 100, () => cluster.KillAsync(leader));
        var survivors = new RecordedWrites(_http, cluster.Urls.Where((_, i) => i != leader).ToArray());
        await survivors.WriteUntilAsync("without", 100, () => Task.CompletedTask);
        await cluster.StartAsync(leader);

        await writes.AssertAllThereAsync();
        await survivors.AssertAllThereAsync();
        await CommandLine.WhenServedAsync("kv", "put", "back", "yes", "--node", cluster.Urls[leader]);
        Assert.Equal(0, await cluster.ProcessOf(leader).SignalAsync("TERM"));
    }

    private async Task<int> LeaderAsync(IReadOnlyList<string> urls)
    {
        var status = await Eventually.GetAsync(
            () => _http.GetFromJsonAsync<JsonElement>($"{urls[0]}/api/status"),
            status => status.GetProperty("leaderId").GetString() is not null);
        return int.Parse(status.GetProperty("leaderId").GetString()![1..], System.Globalization.CultureInfo.InvariantCulture) - 1;
    }
}
