using System.Net.ServerSentEvents;
using System.Text.Json;
using Raft.Host.Tests.Commands;
using Raft.Host.Watch;
using Xunit;

namespace Raft.Host.Tests.Processes;

public class KeyWatchTests
{
    private protected virtual IRunner Runner => InProcessRunner.Instance;

    [Fact]
    public async Task A_watch_of_keys_goes_on_at_another_node_without_a_gap_when_its_node_is_killed()
    {
        using var data = new TempFolder();
        await using var cluster = await NodeCluster.StartAsync(Runner, data);
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var failures = new List<string>();
        var watch = new KeyWatch([.. cluster.Urls.Select(url => new Uri(url))], failures.Add);
        await using var changes = watch.ReadAsync("prefix=k", after: "0", timeout.Token).GetAsyncEnumerator(timeout.Token);

        await PutAsync(cluster.Urls[1], "k1");
        Assert.Equal("k1", await NextAsync(changes));
        await cluster.KillAsync(0);
        for (var i = 2; i < 10; i++) await PutAsync(cluster.Urls[1], $"k{i}");

        for (var i = 2; i < 10; i++) Assert.Equal($"k{i}", await NextAsync(changes));
        Assert.NotEmpty(failures);
    }

    private static async Task<string?> NextAsync(IAsyncEnumerator<SseItem<string>> changes)
    {
        Assert.True(await changes.MoveNextAsync());
        return JsonSerializer.Deserialize<JsonElement>(changes.Current.Data).GetProperty("key").GetString();
    }

    /// <summary>The killed node may have led, so the first attempts can fail before they are done.</summary>
    private static async Task PutAsync(string url, string key) =>
        await CommandLine.WhenServedAsync("kv", "put", key, "x", "--idempotency-key", key, "--node", url);
}

/// <summary>The same with real processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class KeyWatchWithProcessesTests : KeyWatchTests
{
    private protected override IRunner Runner => ProcessRunner.Instance;
}
