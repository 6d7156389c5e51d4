using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Coordination;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Actors.Lease.Tests;

/// <summary>A service of one process, with an Akka cluster, its resolver, and a node of the group.</summary>
public sealed class Service : IAsyncLifetime, IDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TempFolder _folder = new();
    private readonly IHost _host;

    public Service()
    {
        var lease = new RaftLeaseOptions
        {
            Raft = raft => (raft.NodeId, raft.Members) = ("n1", [$"n1={Address}"]),
            HeartbeatTimeout = 2 * Patience,
            HeartbeatInterval = TimeSpan.FromMilliseconds(100),
            StopMargin = TimeSpan.FromMilliseconds(200),
            LeaseOperationTimeout = Patience,
        };
        _host = HostOf(akka => akka
            .WithClustering(new ClusterOptions
            {
                SeedNodes = [$"akka.tcp://shop@{Address}"],
                SplitBrainResolver = new LeaseMajorityOption { LeaseImplementation = lease },
            })
            .AddHocon(Akka.Cluster.Sharding.ClusterSharding.DefaultConfig(), HoconAddMode.Append)
            .AddHocon("akka.cluster.sharding.handoff-timeout = 10m", HoconAddMode.Prepend)
            .WithSqliteJournal(_folder.Path)
            .WithRaftLease(lease));
    }

    public string Address { get; } = $"127.0.0.1:{RaftProcess.FreePorts(1)}";

    public IServiceProvider Services => _host.Services;

    public ActorSystem System => Services.GetRequiredService<ActorSystem>();

    public KeyValueClient Store => new(RaftGroups.Get(System).GetClient("leases"));

    public static IHost HostOf(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka(
            "shop", akka => configure(akka.AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append)));
        return builder.Build();
    }

    public RaftLease LeaseOf(string name, string owner = "a") =>
        (RaftLease)LeaseProvider.Get(System).GetLease(name, RaftLease.ConfigPath, owner);

    public async Task InitializeAsync()
    {
        await _host.StartAsync();
        await Eventually.TrueAsync(() => SystemLeases.Of(System)
            .LocksOf(RaftLeaseSettings.Read(System.Settings.Config.GetConfig(RaftLease.ConfigPath))).Lease.HasBegun);
    }

    public Task DisposeAsync() => System.Terminate();

    public void Dispose()
    {
        _host.Dispose();
        _folder.Dispose();
    }
}
