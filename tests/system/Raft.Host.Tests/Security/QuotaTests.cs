using System.Net;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class QuotaTests
{
    [Fact]
    public async Task Over_the_quota_writes_get_507_and_an_alarm_until_a_key_is_deleted()
    {
        await using var node = await TestNode.StartAsync(overrides: "raft.max-state-bytes = 1000");
        await node.PutAsync("/api/kv/small", "x");
        await node.PutAsync("/api/kv/large", new string('x', 1000));

        var refusal = await Problems.DetailOf(await node.SendAsync(HttpMethod.Put, "/api/kv/more", "x"), 507);

        Assert.All(
            [refusal, await node.Http.GetStringAsync("/api/status"), await node.Http.GetStringAsync("/api/doctor")],
            text => Assert.Contains("The state exceeds its quota of 1000 bytes.", text, StringComparison.Ordinal));
        Assert.Matches(@"raft_alarm_space\{.*\} 1\s", await node.Http.GetStringAsync("/metrics"));
        Assert.Equal("x", await node.Http.GetStringAsync("/api/kv/small"));
        (await node.Http.DeleteAsync("/api/kv/large")).EnsureSuccessStatusCode();
        await node.PutAsync("/api/kv/more", "x");
        Assert.DoesNotContain("spaceAlarm", await node.Http.GetStringAsync("/api/status"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Over_the_quota_the_repetition_of_an_applied_write_gets_its_first_answer()
    {
        await using var node = await TestNode.StartAsync(overrides: "raft.max-state-bytes = 1000");
        Task<HttpResponseMessage> PutAsync(string key) =>
            node.SendAsync(HttpMethod.Put, $"/api/kv/{key}", new string('x', 1000), ("Idempotency-Key", key));

        using var first = await PutAsync("first");
        using var again = await PutAsync("first");
        using var other = await PutAsync("second");

        Assert.Equal((HttpStatusCode.OK, first.Headers.ETag), (again.StatusCode, again.Headers.ETag));
        Assert.Equal(HttpStatusCode.InsufficientStorage, other.StatusCode);
    }

    [Fact]
    public async Task Over_the_quota_a_value_can_be_overwritten_by_one_that_is_no_longer()
    {
        await using var node = await TestNode.StartAsync(overrides: "raft.max-state-bytes = 1000");
        await node.PutAsync("/api/kv/large", new string('x', 1000));

        using var same = await node.SendAsync(HttpMethod.Put, "/api/kv/large", new string('y', 1000));
        using var longer = await node.SendAsync(HttpMethod.Put, "/api/kv/large", new string('z', 1001));

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.InsufficientStorage), (same.StatusCode, longer.StatusCode));
    }

    [SmallDiskFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_default_quota_follows_a_disk_that_is_enlarged_while_the_node_runs()
    {
        using var disk = new SmallDisk(megabytes: 128);
        var port = RaftProcess.FreePorts(2);
        await using var node = await StartAsync(disk, port, new()
        {
            ["RAFT_SNAPSHOT_AFTER_BYTES"] = "4MiB",
            ["RAFT_SNAPSHOT_KEEP_ENTRIES"] = "0",
            ["RAFT_STATE_STORE_AFTER_BYTES"] = "1MiB",
        });
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}/api/") };
        Task<HttpResponseMessage> PutAsync(int key) => http.PutAsync($"kv/{key}", new ByteArrayContent(new byte[200_000]));

        var keys = 0;
        while ((await PutAsync(keys)).IsSuccessStatusCode) keys++;

        var refusal = await Problems.DetailOf(await PutAsync(keys), 507);
        Assert.Contains($"exceeds its quota of {(128 << 20) / 3} bytes", refusal, StringComparison.Ordinal);
        disk.Resize(megabytes: 256);
        (await PutAsync(keys)).EnsureSuccessStatusCode();
    }

    [SmallDiskFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_disk_that_the_keys_have_filled_is_cleaned_up_from_its_reserve()
    {
        using var disk = new SmallDisk(megabytes: 64);
        var port = RaftProcess.FreePorts(2);
        await using var node = await StartAsync(disk, port, new()
        {
            ["RAFT_SNAPSHOT_AFTER_BYTES"] = "0",
            ["RAFT_MAX_STATE_BYTES"] = "0",
        });
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}/api/") };
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(90));
        async Task<HttpStatusCode> PutAsync(int key) =>
            (await http.PutAsync($"kv/{key}", new ByteArrayContent(new byte[200_000]), timeout.Token)).StatusCode;

        // A refusal can pass by itself, when the node empties its write-ahead log.
        var (keys, refusals) = (0, 0);
        while (refusals < 20)
        {
            var status = await PutAsync(keys);
            Assert.True(status is HttpStatusCode.OK or HttpStatusCode.InsufficientStorage, $"{status}");
            (keys, refusals) = status == HttpStatusCode.OK ? (keys + 1, 0) : (keys, refusals + 1);
        }

        for (var key = 1; key < keys; key++) (await http.DeleteAsync($"kv/{key}")).EnsureSuccessStatusCode();
        (await http.PostAsJsonAsync("snapshot", new { })).EnsureSuccessStatusCode();

        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await PutAsync(keys) != HttpStatusCode.OK) await timer.WaitForNextTickAsync(timeout.Token);
        Assert.Equal(200_000, (await http.GetByteArrayAsync("kv/0")).Length);
    }

    private static Task<RaftProcess> StartAsync(SmallDisk disk, int port, Dictionary<string, string> settings) =>
        RaftProcess.StartAsync("listens on", ["node"], new(settings)
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = disk.Path,
            ["RAFT_HTTP"] = $"127.0.0.1:{port}",
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{port + 1}",
        });
}
