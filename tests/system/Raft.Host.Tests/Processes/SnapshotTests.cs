using System.Text.Json;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>
/// Snapshots in a cluster: the journal shrinks, a restart loses nothing, and a node that was down for long catches up.
/// </summary>
public class SnapshotTests : IDisposable
{
    private const int Keys = 8;
    private const int Writes = 96;
    private const int ValueBytes = 200_000;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private readonly HttpClient _http = new() { Timeout = Patience };

    private protected virtual IRunner Runner => InProcessRunner.Instance;

    public void Dispose()
    {
        _http.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// The leader has dropped these entries, so the node that was down can't receive them as entries.
    /// </summary>
    [Theory]
    [OnSqlite]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_snapshot_takes_the_place_of_many_writes_on_disk_and_for_a_node_that_was_down(JournalKind kind)
    {
        using var data = new TempFolder();
        var journal = await JournalHome.CreateAsync(kind, data);
        await using var cluster = await NodeCluster.StartAsync(Runner, data, journal.Environment);
        await cluster.KillAsync(2);
        for (var write = 0; write < Writes; write++) await PutAsync(cluster.Urls[write % 2], write);
        var before = Bytes(journal);

        foreach (var url in cluster.Urls.Take(2))
        {
            var snapshot = await CommandLine.ExpectAsync(0, ["snapshot", "--node", url]);
            Assert.Contains("has a snapshot up to index", snapshot, StringComparison.Ordinal);
        }

        await Eventually.TrueAsync(() => Bytes(journal) < before * 2 / 3);
        await cluster.KillAsync(0, 1);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => cluster.StartAsync(i)));

        foreach (var url in cluster.Urls) await Eventually.TrueAsync(() => HasAllAsync(url));
        Assert.True(await NumberAsync($"{cluster.Urls[2]}/api/status", "snapshotIndex") > 1);
        Assert.True(await NumberAsync($"{cluster.Urls[2]}/api/log", "firstIndex") > 1);
    }

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task The_same_holds_on_PostgreSQL() =>
        A_snapshot_takes_the_place_of_many_writes_on_disk_and_for_a_node_that_was_down(JournalKind.Postgres);

    private static async Task PutAsync(string url, int write) => await CommandLine.WhenServedAsync(
        "kv", "put", $"k{write % Keys}", Value(write), "--idempotency-key", $"{write}", "--node", url);

    /// <summary>Returns whether the node's own state has the last value of every key.</summary>
    private async Task<bool> HasAllAsync(string url)
    {
        for (var key = 0; key < Keys; key++)
        {
            using var answer = await _http.GetAsync($"{url}/api/kv/k{key}?consistency=follower");
            if (!answer.IsSuccessStatusCode) return false;
            Assert.Equal(Value(Writes - Keys + key), await answer.Content.ReadAsStringAsync());
        }

        return true;
    }

    private async Task<long> NumberAsync(string url, string name) =>
        (await _http.GetFromJsonAsync<JsonElement>(url)).GetProperty(name).GetInt64();

    private static string Value(int write) => $"{write}".PadRight(ValueBytes, '.');

    /// <summary>Returns the size of the events in the journal of n1, in bytes.</summary>
    private static long Bytes(JournalHome journal) => journal.Events("n1").Sum(e => e.Message.Length / 2L);
}

/// <summary>The same with real processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class SnapshotWithProcessesTests : SnapshotTests
{
    private protected override IRunner Runner => ProcessRunner.Instance;
}
