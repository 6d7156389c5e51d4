using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Nodes;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

/// <summary>Three services, each with its own ActorSystem, that form one Akka cluster and one Raft group.</summary>
public sealed class HostedClusterTests : IAsyncLifetime
{
    private readonly IHost[] _hosts = [.. Enumerable.Range(1, 3).Select(Service)];

    public Task InitializeAsync() => Task.WhenAll(_hosts.Select(h => h.StartAsync()));

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(h => h.StopAsync()));
        foreach (var host in _hosts) host.Dispose();
    }

    [Fact]
    public async Task Hosts_discover_each_other_bootstrap_the_group_and_a_leader_transfers_when_its_host_stops()
    {
        var waiting = (await TestHost.HealthOf(_hosts[0], "raft."))["raft.orders.ready"];
        Assert.Equal(HealthStatus.Unhealthy, waiting.Status);
        Assert.StartsWith("n1 is unavailable: it has no cluster yet: ", waiting.Description, StringComparison.Ordinal);

        var first = Cluster.Get(SystemOf(_hosts[0])).SelfAddress;
        foreach (var host in _hosts) Cluster.Get(SystemOf(host)).Join(first);
        await ClientOf(_hosts[0]).ProposeAsync(TextMachine.Bytes("apple")).WaitAsync(TestHost.Patience);

        var (leader, others) = await LeaderAsync();
        var health = await TestHost.HealthOf(leader, "raft.");
        Assert.All(health.Values, check => Assert.Equal(HealthStatus.Healthy, check.Status));
        Assert.Contains("Leader", health["raft.orders.ready"].Description, StringComparison.Ordinal);

        var roles = new RecordingRef("roles");
        SystemOf(leader).EventStream.Subscribe(roles, typeof(RoleChanged));
        await leader.StopAsync().WaitAsync(TestHost.Patience);

        Assert.Contains(roles.Received, change => change is RoleChanged { Role: RaftRole.Follower });
        await ClientOf(others[0]).ProposeAsync(TextMachine.Bytes("pear")).WaitAsync(TestHost.Patience);
        var answer = await ClientOf(others[1]).QueryAsync(default).WaitAsync(TestHost.Patience);
        Assert.Contains(":apple", TextMachine.Text(answer.Answer), StringComparison.Ordinal);
        Assert.Contains(":pear", TextMachine.Text(answer.Answer), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Work_of_the_leader_ends_when_its_host_stops_and_begins_at_the_next_leader()
    {
        var first = Cluster.Get(SystemOf(_hosts[0])).SelfAddress;
        foreach (var host in _hosts) Cluster.Get(SystemOf(host)).Join(first);
        var begun = Channel.CreateUnbounded<(IHost Host, Term Term, CancellationToken Leads)>();
        using var stop = new CancellationTokenSource();
        var work = _hosts.Select(host => host.Services.GetRequiredService<RaftGroup>().RunAsLeaderAsync(
            async (term, leads) =>
            {
                begun.Writer.TryWrite((host, term, leads));
                await Task.Delay(Timeout.Infinite, leads);
            },
            stop.Token)).ToArray();

        var (leader, term, leads) = await begun.Reader.ReadAsync().AsTask().WaitAsync(TestHost.Patience);
        await leader.StopAsync().WaitAsync(TestHost.Patience);
        var next = await begun.Reader.ReadAsync().AsTask().WaitAsync(TestHost.Patience);

        Assert.True(leads.IsCancellationRequested);
        Assert.NotEqual(leader, next.Host);
        Assert.True(next.Term > term);
        await stop.CancelAsync();
        foreach (var task in work) await Assert.ThrowsAnyAsync<OperationCanceledException>(() => task);
    }

    private static IHost Service(int number) => TestHost.Build(akka => akka
        .WithRemoting("127.0.0.1", 0)
        .WithClustering(new ClusterOptions { Roles = ["shop"] })
        .WithRaft<TextMachine>("orders", options =>
        {
            options.NodeId = $"n{number}";
            options.BootstrapExpect = 3;
            options.AllowInMemoryJournal = true;
        }));

    private async Task<(IHost Leader, IHost[] Others)> LeaderAsync()
    {
        // On a busy machine an election may follow the first write.
        var statuses = await Eventually.GetAsync(
            () => Task.WhenAll(_hosts.Select(h => h.Services.GetRequiredService<RaftGroup>().GetStatusAsync(TestHost.Patience))),
            all => all.Count(s => s.Role == RaftRole.Leader) == 1);
        var leader = Array.FindIndex(statuses, s => s.Role == RaftRole.Leader);
        return (_hosts[leader], [.. _hosts.Where((_, i) => i != leader)]);
    }

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static IRaftClient ClientOf(IHost host) => host.Services.GetRequiredKeyedService<IRaftClient>("orders");
}
