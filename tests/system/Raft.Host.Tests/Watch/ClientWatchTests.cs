using System.Net;
using Raft.Actors.Clients;
using Raft.Client;
using Raft.Coordination;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Watch;

/// <summary>The watch of the package Raft.Client.</summary>
public sealed class ClientWatchTests : IDisposable
{
    private const string Events = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\n";
    private const string Change = "event: change\ndata: {\"key\":\"k\",\"value\":\"cmVk\",\"index\":7}\nid: 7\n\n";

    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromSeconds(60));

    public void Dispose() => _timeout.Dispose();

    [Fact]
    public async Task A_watch_goes_on_at_a_node_after_the_last_whole_event_of_the_one_that_failed()
    {
        await using var node = await TestNode.StartAsync();
        using var writer = new RaftKeyValueClient($"Endpoints={node.Url};Timeout=60");
        await writer.PutAsync("k/seen", "x");
        var seen = await writer.GetIndexAsync();
        await writer.PutAsync("k/1", "red");
        await writer.PutAsync("other", "x");
        await writer.PutAsync("k/2", "");
        await writer.DeleteAsync("k/1");
        using var failing = new StrangeServer($"{Events}event: progress\ndata: {{}}\nid: {seen}\n\nevent: change\nid: 999\nda");
        using var store = new RaftKeyValueClient($"Endpoints=http://{failing.Address},{node.Url};Timeout=60");

        var changes = await WatchAsync(store, "k/", after: 0, count: 3);

        Assert.Equal([("k/1", "red"), ("k/2", ""), ("k/1", null)], changes.Select(change => (change.Key, change.Text)));
        Assert.Equal(await writer.GetIndexAsync(), changes[^1].Index);
    }

    [Fact]
    public async Task A_watch_goes_on_inside_a_transaction_and_says_where_a_new_one_misses_nothing()
    {
        await using var node = await TestNode.StartAsync();
        string[] keys = ["a", "b", "c"];
        var puts = new Transaction { Then = [.. keys.Select(key => KeyOperation.Put(key, default))] };
        var index = (await new KeyValueClient(node.Client).TransactAsync(puts)).Index;
        using var failing = new StrangeServer(
            $"{Events}event: change\ndata: {{\"key\":\"a\",\"value\":\"\",\"index\":{index}}}\nid: {index}.1\n\n");
        using var store = new RaftKeyValueClient($"Endpoints=http://{failing.Address},{node.Url};Timeout=60");

        var changes = await WatchAsync(store, "", after: 0, count: 3);

        Assert.Equal([("a", index - 1), ("b", index - 1), ("c", index)], changes.Select(one => (one.Key, one.ResumeAfter)));
    }

    [Fact]
    public async Task A_watch_whose_changes_are_gone_at_its_start_says_so()
    {
        await using var node = await TestNode.StartAsync(overrides: "raft.watch-buffer-bytes = 100");
        for (var i = 0; i < 10; i++) await node.PutAsync($"/api/kv/{i}", "x");
        using var store = new RaftKeyValueClient($"Endpoints={node.Url};Timeout=60");

        Assert.Equal(HttpStatusCode.Gone, (await FailureAsync(store, after: 1)).StatusCode);
    }

    [Theory]
    [InlineData(Events + Change + "event: gone\ndata: {\"detail\":\"Read again.\"}\n\n", 410, "Read again.")]
    [InlineData(Events + "event: change\ndata: hello\n\n", 200, "not from a Raft node")]
    [InlineData("HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n", 401, "Status 401")]
    public async Task A_watch_that_is_refused_or_can_t_go_on_says_why(string answer, int status, string why)
    {
        using var server = new StrangeServer(answer);
        using var store = new RaftKeyValueClient($"Endpoints=http://{server.Address};Timeout=60");

        var e = await FailureAsync(store, after: null);

        Assert.Equal(status, (int?)e.StatusCode);
        Assert.Contains(why, e.Message, StringComparison.Ordinal);
    }

    private Task<RaftRequestException> FailureAsync(RaftKeyValueClient store, long? after) =>
        Assert.ThrowsAsync<RaftRequestException>(() => WatchAsync(store, "", after, count: 2));

    private async Task<List<KeyChange>> WatchAsync(RaftKeyValueClient store, string prefix, long? after, int count)
    {
        var changes = new List<KeyChange>();
        await foreach (var change in store.WatchAsync(prefix, after, _timeout.Token))
        {
            changes.Add(change);
            if (changes.Count == count) break;
        }

        return changes;
    }
}
