using System.Net;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Client;
using Xunit;

namespace Raft.Aspire.Tests;

/// <summary>Real nodes under Aspire's orchestrator. A start is expensive, so one test takes a cluster through its life.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class ClusterTests : IDisposable
{
    private readonly AppHost _host = new();

    public void Dispose() => _host.Dispose();

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Three_nodes_serve_a_client_survive_a_stopped_node_and_keep_their_data_for_the_next_run()
    {
        await RunAsync(async (app, connection) =>
        {
            using var service = Samples.Service(connection);
            var store = service.Services.GetRequiredService<RaftKeyValueClient>();
            Assert.Equal("reserved", await Samples.ReserveAsync(store, "1a", "ann"));
            await ConditionsHoldAsync(store);
            await KeysArriveUnchangedAsync(store);
            await AWriteWhoseAnswerIsLostIsAppliedOnceAsync(connection);
            await AWrongPathIsNoMissingKeyAsync(connection);
            await TheLinkLeadsToTheDashboardAsync(app);

            await app.ResourceCommands.ExecuteCommandAsync("raft-n1", KnownResourceCommands.StopCommand, _host.Deadline);
            await app.ResourceNotifications.WaitForResourceAsync("raft-n1", KnownResourceStates.TerminalStates, _host.Deadline);

            Assert.Equal("reserved", await Samples.ReserveAsync(store, "1b", "bob"));
            var health = await service.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
            Assert.Equal(HealthStatus.Healthy, health.Entries["raft.client.raft"].Status);
        });

        await RunAsync(async (_, connection) =>
        {
            using var store = new RaftKeyValueClient(connection);
            Assert.Equal("taken by ann", await Samples.ReserveAsync(store, "1a", "eve"));
            Assert.Equal("taken by bob", await Samples.ReserveAsync(store, "1b", "eve"));
        });
    }

    [Fact]
    public async Task A_cluster_without_the_program_fails_to_start()
    {
        var builder = _host.CreateBuilder();
        builder.AddRaft("raft").WithProgram("no-such-program").WithReplicas(3);
        await using var app = builder.Build();

        await app.StartAsync(_host.Deadline);

        await app.ResourceNotifications.WaitForResourceAsync("raft", KnownResourceStates.FailedToStart, _host.Deadline);
        await app.StopAsync();
    }

    private static async Task ConditionsHoldAsync(RaftKeyValueClient store)
    {
        var id = Guid.NewGuid();
        var first = await store.PutAsync("k", new byte[] { 0, 255 }, idempotencyKey: id);
        var read = await store.GetAsync("k");
        Assert.Equal(first, read!.Revision);
        Assert.Equal([0, 255], read.Bytes.ToArray());

        var second = await store.PutAsync("k", "", first);
        Assert.True(second > first);
        Assert.Equal(first, await store.PutAsync("k", new byte[] { 0, 255 }, idempotencyKey: id));
        Assert.Null(await store.PutAsync("k", "late", first));
        Assert.False(await store.DeleteAsync("k", first));
        Assert.True(await store.DeleteAsync("k", second));
        Assert.False(await store.DeleteAsync("k"));
        Assert.Null(await store.GetAsync("k"));
    }

    /// <summary>The keys fill more than one page.</summary>
    private static async Task KeysArriveUnchangedAsync(RaftKeyValueClient store)
    {
        string[] keys = ["a&/../b", "a&//", "a&%2F", "a&?b#c +ü\\", .. Enumerable.Range(0, 100).Select(i => $"a&{i}")];
        foreach (var some in keys.Chunk(16)) await Task.WhenAll(some.Select(key => store.PutAsync(key, "v")));
        Assert.Equal(keys.Order(StringComparer.Ordinal), await store.ListAsync("a&").ToArrayAsync());
    }

    /// <summary>A second write would find the key, and its condition would fail.</summary>
    private static async Task AWriteWhoseAnswerIsLostIsAppliedOnceAsync(string connection)
    {
        var settings = new ConnectionSettings(connection);
        var network = new LosesFirstSuccess { InnerHandler = settings.CreateHandler() };
        using var store = new RaftKeyValueClient(settings, network, TimeProvider.System);
        Assert.NotNull(await store.PutAsync("once", "v", ifRevision: 0));
    }

    private static async Task AWrongPathIsNoMissingKeyAsync(string connection)
    {
        using var store = new RaftKeyValueClient($"{connection};ApiPrefix=/v2");
        var e = await Assert.ThrowsAsync<RaftRequestException>(() => store.GetAsync("k"));
        Assert.Equal(HttpStatusCode.NotFound, e.StatusCode);
    }

    private async Task TheLinkLeadsToTheDashboardAsync(DistributedApplication app)
    {
        var node = await app.ResourceNotifications.WaitForResourceHealthyAsync("raft-n2", _host.Deadline);
        var link = node.Snapshot.Urls.Single(url => url.DisplayProperties.DisplayName == "Dashboard");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Assert.Contains("<html", await http.GetStringAsync(link.Url), StringComparison.Ordinal);
        var status = new Uri(new Uri(link.Url), "api/status");
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync(status)).StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", link.Url.Split("/#token=")[1]);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync(status)).StatusCode);
    }

    /// <summary>Runs a test with the connection string that Aspire gave to a process that waited for the cluster.</summary>
    private async Task RunAsync(Func<DistributedApplication, string, Task> test)
    {
        static string? ConnectionOf(ResourceEvent e) =>
            e.Snapshot.EnvironmentVariables.FirstOrDefault(variable => variable.Name == "ConnectionStrings__raft")?.Value;

        var builder = _host.CreateBuilder();
        var raft = Samples.AddCluster(builder, builder.AddExecutable("shop", "dotnet", ".", "--list-runtimes"));
        Samples.SlowDownElections(raft.WithProgram("dotnet", AppHost.RaftDll));
        await using var app = builder.Build();
        try
        {
            await app.StartAsync(_host.Deadline);
            var shop = await app.ResourceNotifications.WaitForResourceAsync(
                "shop", e => !string.IsNullOrEmpty(ConnectionOf(e)), _host.Deadline);
            Assert.Equal(3, new ConnectionSettings(ConnectionOf(shop)!).Apis.Distinct().Count());
            await test(app, $"{ConnectionOf(shop)};Timeout=120");
        }
        finally
        {
            await app.StopAsync();
        }
    }

    private sealed class LosesFirstSuccess : DelegatingHandler
    {
        private bool _hasLost;

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (_hasLost || !response.IsSuccessStatusCode) return response;
            _hasLost = true;
            response.Dispose();
            throw new HttpRequestException("The connection broke.");
        }
    }
}
