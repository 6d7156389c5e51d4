using System.Collections.Concurrent;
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

        var roles = _hosts.ToDictionary(host => host, _ => new RecordingRef("roles"));
        foreach (var (host, recorder) in roles) SystemOf(host).EventStream.Subscribe(recorder, typeof(RoleChanged));
        var (leader, others) = await HealthyLeaderAsync();
        await leader.StopAsync().WaitAsync(TestHost.Patience);

        Assert.Contains(
            roles[leader].Received.Cast<RoleChanged>().Reverse().TakeWhile(change => change.Role != RaftRole.Leader),
            change => change.Role == RaftRole.Follower);
        await ClientOf(others[0]).ProposeAsync(TextMachine.Bytes("pear")).WaitAsync(TestHost.Patience);
        var answer = await ClientOf(others[1]).QueryAsync(default).WaitAsync(TestHost.Patience);
        Assert.Contains(":apple", TextMachine.Text(answer.Answer), StringComparison.Ordinal);
        Assert.Contains(":pear", TextMachine.Text(answer.Answer), StringComparison.Ordinal);
    }

    /// <summary>On a busy machine a lease can lapse, so before the stop the work may begin several times.</summary>
    [Fact]
    public async Task Work_of_the_leader_ends_when_its_host_stops_and_begins_at_the_next_leader()
    {
        var first = Cluster.Get(SystemOf(_hosts[0])).SelfAddress;
        foreach (var host in _hosts) Cluster.Get(SystemOf(host)).Join(first);
        var runs = new ConcurrentQueue<Run>();
        using var stop = new CancellationTokenSource();
        var work = _hosts.Select(host => host.Services.GetRequiredService<RaftGroup>().RunAsLeaderAsync(
            async (term, leads) =>
            {
                runs.Enqueue(new Run(host, term, leads));
                await Task.Delay(Timeout.Infinite, leads);
            },
            stop.Token)).ToArray();
        async Task<Run> FindAsync(Func<Run, bool> fits) =>
            (await Eventually.GetAsync(() => Task.FromResult(runs.FirstOrDefault(fits)), run => run is not null))!;

        var leader = (await FindAsync(run => !run.Leads.IsCancellationRequested)).Host;
        await leader.StopAsync().WaitAsync(TestHost.Patience);

        var ended = runs.Where(run => run.Host == leader).ToArray();
        Assert.All(ended, run => Assert.True(run.Leads.IsCancellationRequested));
        Assert.NotEqual(leader, (await FindAsync(run => run.Term > ended[^1].Term)).Host);
        await stop.CancelAsync();
        foreach (var task in work) await Assert.ThrowsAnyAsync<OperationCanceledException>(() => task);
        Assert.Equal(ended, runs.Where(run => run.Host == leader));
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

    /// <summary>On a busy machine an election may come at any time, so one look must show both role and health.</summary>
    private async Task<(IHost Leader, IHost[] Others)> HealthyLeaderAsync()
    {
        static bool Leads(IReadOnlyDictionary<string, HealthReportEntry> health) =>
            health.Values.All(check => check.Status == HealthStatus.Healthy)
            && health["raft.orders.ready"].Description!.Contains("Leader", StringComparison.Ordinal);
        var reports = await Eventually.GetAsync(
            () => Task.WhenAll(_hosts.Select(host => TestHost.HealthOf(host, "raft."))), all => all.Count(Leads) == 1);
        var leader = Array.FindIndex(reports, Leads);
        return (_hosts[leader], [.. _hosts.Where((_, i) => i != leader)]);
    }

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static IRaftClient ClientOf(IHost host) => host.Services.GetRequiredKeyedService<IRaftClient>("orders");

    private sealed record Run(IHost Host, Term Term, CancellationToken Leads);
}
