using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Raft.Client;
using Raft.Coordination;
using Raft.DistributedLock;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Processes;
using Xunit;

namespace Raft.Host.Tests.Locks;

/// <summary>Leases and locks of three <c>raft node</c> processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class ClusterLockTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);
    private static readonly LockOptions Lasting = new() { TimeToLive = TimeSpan.FromMinutes(5) };

    [Fact]
    public async Task A_holder_and_a_waiter_behind_a_gateway_outlast_the_leader_and_a_silent_lease_ends_in_one_revision()
    {
        using var data = new TempFolder();
        await using var cluster = await NodeCluster.StartAsync(ProcessRunner.Instance, data);
        var port = RaftProcess.FreePorts(2);
        await using var process = await RaftProcess.StartAsync("listens on", ["gateway"], new()
        {
            ["RAFT_SEED_NODES"] = string.Join(',', Enumerable.Range(0, 3).Select(cluster.Address)),
            ["RAFT_HTTP"] = $"127.0.0.1:{port}",
            ["RAFT_REMOTE"] = $"127.0.0.1:{port + 1}",
        });
        using var nodes = ClientOf(cluster.Urls);
        using var gateway = ClientOf([$"http://127.0.0.1:{port}"]);
        await using var services = ServicesOf(gateway);
        var held = await nodes.Coordinator.AcquireAsync("job", new LockOptions { TimeToLive = TimeSpan.FromSeconds(20) });
        var waiting = services.GetRequiredService<RaftDistributedLockProvider>().CreateLock("job").AcquireAsync().AsTask();
        await Eventually.TrueAsync(async () => (await nodes.Locks.GetContendersAsync("job")).Contenders.Count == 2);
        var silent = await gateway.Leases.GrantAsync(TimeSpan.FromSeconds(25));
        await gateway.PutWithLeaseAsync("silent/a", default, silent);
        var revision = await gateway.PutWithLeaseAsync("silent/b", default, silent);

        await cluster.KillAsync(await LeaderAsync(cluster));

        using var patience = new CancellationTokenSource(Patience);
        List<KeyChange> ends = [];
        await foreach (var change in gateway.WatchAsync("silent/", revision, patience.Token))
        {
            ends.Add(change);
            if (ends.Count == 2) break;
        }

        Assert.Equal([("silent/a", null, ends[1].Index), ("silent/b", null, ends[0].Index)], ends.Select(Of));
        Assert.True(held.IsHeld && !waiting.IsCompleted);
        await held.DisposeAsync();
        await using var next = await waiting.WaitAsync(Patience);
        Assert.True(next.FencingToken > held.FencingToken);
    }

    [Fact]
    public async Task After_a_restore_the_leases_of_the_backup_go_on_and_no_id_or_token_of_the_lost_history_returns()
    {
        using var data = new TempFolder();
        await using var cluster = await NodeCluster.StartAsync(InProcessRunner.Instance, data);
        using var before = ClientOf(cluster.Urls);
        var kept = await before.Leases.GrantAsync(Lasting.TimeToLive);
        await before.Locks.EnqueueAsync("kept", kept);
        var silent = await before.Leases.GrantAsync(TimeSpan.FromSeconds(15));
        await before.Locks.EnqueueAsync("job", silent);
        await CommandLine.WhenServedAsync("backup", data.File("backup"), "--node", cluster.Url(0));
        await before.Leases.RevokeAsync(silent);
        await using var lost = await before.Coordinator.AcquireAsync("job", Lasting);

        await cluster.KillAsync(0, 1, 2);
        foreach (var node in new[] { "n1", "n2", "n3" }) Directory.Delete(data.File(node), recursive: true);
        await InProcessRunner.Instance.ExpectAsync(
            ExitCode.Done, ["restore", data.File("backup"), "--data", data.File("n1"), "--members", "n1,n2,n3"]);
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));

        using var after = ClientOf(cluster.Urls);
        Assert.Equal(silent, (await after.Locks.GetHolderAsync("job"))?.Lease);
        await using var next = await after.Coordinator.AcquireAsync("job", Lasting).WaitAsync(Patience);
        Assert.True(next.FencingToken > lost.FencingToken && next.Lease > lost.Lease);
        Assert.Null(await after.Leases.KeepAliveAsync(lost.Lease));
        Assert.Equal(Lasting.TimeToLive, await after.Leases.KeepAliveAsync(kept));
        Assert.Equal(kept, (await after.Locks.GetHolderAsync("kept"))?.Lease);
        await Eventually.TrueAsync(() => lost.Lost.IsCancellationRequested);
    }

    internal static ServiceProvider ServicesOf(RaftKeyValueClient client)
    {
        var services = new ServiceCollection().AddSingleton(client);
        services.AddRaftDistributedLock(provider => provider.GetRequiredService<RaftKeyValueClient>().Coordinator);
        return services.BuildServiceProvider();
    }

    private static (string, string?, long) Of(KeyChange change) => (change.Key, change.Text, change.Index);

    private static RaftKeyValueClient ClientOf(IEnumerable<string> urls) => new($"Endpoints={string.Join(',', urls)};Timeout=60");

    private static async Task<int> LeaderAsync(NodeCluster cluster)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await Eventually.GetAsync(
            async () => NodeStanding.Of(await http.GetFromJsonAsync<JsonElement>($"{cluster.Url(0)}/api/status")).Leader,
            leader => leader >= 0);
    }
}
