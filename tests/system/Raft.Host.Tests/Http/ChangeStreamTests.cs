using System.Text;
using System.Text.Json;
using Raft.Actors.Clients;
using Raft.Coordination;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary><c>/api/changes</c> and <c>raft kv watch</c>.</summary>
public sealed class ChangeStreamTests(ThreeNodes nodes) : IClassFixture<ThreeNodes>
{
    private readonly ThreeNodes _nodes = nodes;

    [Fact]
    public async Task Each_node_tells_the_same_changes_of_the_watched_keys_and_another_one_goes_on_without_a_gap()
    {
        var from = await PutAsync("seats/0", "a");
        await PutAsync("seats/1", "b");
        await PutAsync("shows/1", "x");
        using (var deleted = await _nodes.Http.DeleteAsync($"{_nodes.Urls[0]}/api/kv/seats/0")) deleted.EnsureSuccessStatusCode();

        foreach (var url in _nodes.Urls)
        {
            string id;
            await using (var first = await OpenAsync(url, $"prefix=seats/&after={from}"))
            {
                Assert.Equal("seats/1 b", await NextAsync(first));
                id = first.LastId!;
            }

            await using var next = await OpenAsync(url, "prefix=seats/", id);
            Assert.Equal("seats/0 deleted", await NextAsync(next));
        }
    }

    [Fact]
    public async Task A_watch_that_breaks_off_inside_a_transaction_goes_on_with_its_next_change()
    {
        await using var node = await TestNode.StartAsync();
        string[] keys = ["other", "k/1", "k/2", "k/3"];
        var puts = new Transaction { Then = [.. keys.Select(key => KeyOperation.Put(key, "x"u8.ToArray()))] };
        var index = (await new KeyValueClient(node.Client).TransactAsync(puts)).Index;
        var (url, id) = ($"http://{node.Url.Authority}", $"{index - 1}");
        List<string> seen = [];

        for (var i = 0; i < 3; i++)
        {
            await using (var begun = await EventStream.OpenAsync(node.Http, url, "changes?prefix=k/", id))
            {
                Assert.Equal(index - 1, (await begun.NextAsync("progress", _ => true)).GetProperty("index").GetInt64());
                id = begun.LastId!;
            }

            await using var next = await EventStream.OpenAsync(node.Http, url, $"changes?prefix=k/&after={id}", null);
            seen.Add($"{await NextAsync(next)} {id = next.LastId!}");
        }

        Assert.Equal([$"k/1 x {index}.2", $"k/2 x {index}.3", $"k/3 x {index}"], seen);
    }

    [Fact]
    public async Task A_watch_without_an_index_begins_after_what_was_acknowledged_also_at_a_node_that_lags()
    {
        await PutAsync("lamp", "off");
        await using var changes = await OpenAsync(_nodes.Urls[1], "key=lamp");
        await PutAsync("lamps", "on");
        await PutAsync("lamp", "on");

        Assert.Equal("lamp on", await NextAsync(changes));
    }

    [Fact]
    public async Task A_client_that_comes_too_late_is_told_where_it_can_go_on()
    {
        await using var node = await TestNode.StartAsync(overrides: "raft.watch-buffer-bytes = 100");
        for (var i = 0; i < 10; i++) await node.PutAsync($"/api/kv/{i}", "x");

        using var refused = await node.Http.GetAsync("/api/changes?after=1");
        var watch = await CommandLine.RunAsync(node, "kv", "watch", "--after", "1");

        Assert.Equal(410, (int)refused.StatusCode);
        var oldest = (await TestNode.JsonOf(refused)).GetProperty("oldestIndex").GetInt64();
        using var accepted = await node.Http.GetAsync($"/api/changes?after={oldest}", HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(200, (int)accepted.StatusCode);
        Assert.Equal(1, watch.ExitCode);
        Assert.Contains($"only those after {oldest}", watch.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_position_that_the_cluster_has_not_reached_is_of_another_history()
    {
        var last = await PutAsync("end", "x");

        using var refused = await _nodes.Http.GetAsync(
            $"{_nodes.Urls[0]}/api/changes?after={last + 1000}", HttpCompletionOption.ResponseHeadersRead);

        Assert.Equal(410, (int)refused.StatusCode);
        Assert.Contains("has not reached", await Problems.DetailOf(refused, 410), StringComparison.Ordinal);
    }

    private Task<EventStream> OpenAsync(string url, string query, string? lastId = null) =>
        EventStream.OpenAsync(_nodes.Http, url, $"changes?{query}", lastId);

    private static async Task<string> NextAsync(EventStream changes)
    {
        var data = await changes.NextAsync("change", _ => true);
        var value = data.GetProperty("value");
        var text = value.ValueKind == JsonValueKind.Null ? "deleted" : Encoding.UTF8.GetString(value.GetBytesFromBase64());
        return $"{data.GetProperty("key").GetString()} {text}";
    }

    private async Task<long> PutAsync(string key, string value)
    {
        using var write = await _nodes.Http.PutAsync($"{_nodes.Urls[0]}/api/kv/{key}", new StringContent(value));
        return (await TestNode.JsonOf(write)).GetProperty("index").GetInt64();
    }
}
