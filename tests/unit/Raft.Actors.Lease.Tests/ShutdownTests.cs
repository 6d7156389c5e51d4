using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Tools.Singleton;
using Akka.Coordination;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Actors.Lease.Tests;

/// <summary>Services in a CoordinatedShutdown. Each has a node of the group, and the first a singleton.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class ShutdownTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly int _port = RaftProcess.FreePorts(3);
    private readonly List<IHost> _hosts = [];
    private readonly Channel<string> _news = Channel.CreateUnbounded<string>();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_hosts.Select(host => SystemOf(host).Terminate()));

    public void Dispose()
    {
        _hosts.ForEach(host => host.Dispose());
        _folder.Dispose();
    }

    [Theory]
    [InlineData(3, "stop")]
    [InlineData(1, "ignored")]
    public async Task When_all_stop_the_singleton_gets_its_termination_message_and_its_lease_is_free(int count, string message)
    {
        var hocon = $"akka.coordinated-shutdown.phases.cluster-exiting.timeout = {(count == 1 ? 5 : 10)}s";
        var systems = await StartAsync(count, TimeSpan.FromHours(1), message, hocon);

        await Task.WhenAll(systems.Select(StopAsync)).WaitAsync(Service.Patience);

        Assert.Equal((message, "stopped"), (await NextAsync(), await NextAsync()));
        await StartAsync(count, TimeSpan.FromHours(1), "stop", hocon);
    }

    [Fact]
    public async Task A_singleton_is_stopped_after_the_loss_of_its_lease_while_its_process_leaves_and_is_cut_off()
    {
        const string Patient = "akka.coordinated-shutdown.phases.cluster-exiting.timeout = 30s";
        var systems = await StartAsync(3, TimeSpan.FromSeconds(10), "ignored", Patient);
        var leaving = StopAsync(systems[0]);
        Assert.Equal("ignored", await NextAsync());

        await Task.WhenAll(systems[1..].Select(other => RaftGroups.Get(other).GetGroup().Node.GracefulStop(Service.Patience)));

        // No other process could acquire the lease within its timeout.
        Assert.Equal("stopped", await NextAsync().WaitAsync(TimeSpan.FromSeconds(10)));
        await leaving.WaitAsync(Service.Patience);
    }

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static Task StopAsync(ActorSystem system) =>
        Task.WhenAll(CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance), system.WhenTerminated);

    private Task<string> NextAsync() => _news.Reader.ReadAsync().AsTask().WaitAsync(Service.Patience);

    /// <summary>Waits until all are members and the singleton runs.</summary>
    private async Task<ActorSystem[]> StartAsync(int count, TimeSpan timeout, string termination, string hocon)
    {
        string[] members = [.. Enumerable.Range(0, count).Select(i => $"n{i}=127.0.0.1:{_port + i}")];
        var systems = new ActorSystem[count];
        foreach (var i in Enumerable.Range(0, count))
        {
            _hosts.Add(Service.HostOf(akka => akka
                .AddHocon(i == 0 ? hocon : "akka.coordinated-shutdown.phases.cluster-exiting.timeout = 5s", HoconAddMode.Prepend)
                .WithClustering(new ClusterOptions { SeedNodes = [$"akka.tcp://shop@127.0.0.1:{_port}"] })
                .WithSqliteJournal(_folder.File($"n{i}"))
                .WithRaftLease(new()
                {
                    Raft = raft => (raft.NodeId, raft.Members) = ($"n{i}", members),
                    HeartbeatTimeout = timeout,
                    HeartbeatInterval = TimeSpan.FromMilliseconds(500),
                })));
            await _hosts[^1].StartAsync();
            var settings = ClusterSingletonManagerSettings.Create(systems[i] = SystemOf(_hosts[^1]))
                .WithLeaseSettings(new LeaseUsageSettings(RaftLease.ConfigPath, TimeSpan.FromMilliseconds(100)));
            var singleton = Props.Create(() => new Reporter(_news));
            systems[i].ActorOf(ClusterSingletonManager.Props(singleton, termination, settings), "a");
        }

        await Eventually.TrueAsync(() => systems.All(system =>
            Cluster.Get(system).State.Members.Count(member => member.Status == MemberStatus.Up) == count
            && SystemLeases.Of(system)
                .LocksOf(RaftLeaseSettings.Read(system.Settings.Config.GetConfig(RaftLease.ConfigPath))).Lease.HasBegun));
        Assert.Equal("started", await NextAsync());
        return systems;
    }

    private sealed class Reporter(Channel<string> news) : UntypedActor
    {
        protected override void PreStart() => news.Writer.TryWrite("started");

        protected override void PostStop() => news.Writer.TryWrite("stopped");

        protected override void OnReceive(object message)
        {
            news.Writer.TryWrite((string)message);
            if (message is "stop") Context.Stop(Self);
        }
    }
}
