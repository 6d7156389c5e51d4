using System.Diagnostics;
using System.Text.Json;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Lease;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.Faults.Cluster;
using Raft.Faults.Network;
using AkkaCluster = Akka.Cluster.Cluster;

namespace Raft.Faults.Leases;

/// <summary>What the processes of a <see cref="LeasedService"/> have in common.</summary>
internal sealed record ServiceSettings
{
    /// <summary>The processes with a node of the embedded group; empty for a cluster of <c>raft</c>.</summary>
    public int[] Voters { get; init; } = [];

    public bool IsPlaced { get; init; }

    public bool HasTls { get; init; }

    public string? ConnectionString { get; init; }

    /// <summary>Whether singleton and shards use the lease.</summary>
    public bool UsesLease { get; init; } = true;

    /// <summary>Whether the resolver decides. Otherwise each side downs the other and goes on, which is the worst case.</summary>
    public bool HasResolver { get; init; }
}

/// <summary>An ordinary service with a Cluster Singleton and shards, which prints when they start and stop.</summary>
internal static class LeasedService
{
    public const string Command = "leased-service";
    public const int Shards = 8;

    private const string Times =
        """
        akka.cluster {
          failure-detector.acceptable-heartbeat-pause = 5s
          split-brain-resolver { stable-after = 8s, down-all-when-unstable = off }
          # So short that only the lease keeps a successor from starting.
          down-removal-margin = 1s
          singleton.lease-retry-interval = 1s
          sharding { lease-retry-interval = 1s, retry-interval = 500ms, coordinator-singleton = akka.cluster.singleton }
        }
        akka.cluster.sharding.state-store-mode = ddata
        akka.coordination.lease.raft.heartbeat-timeout = 14s
        akka.remote.dot-netty.tcp.port = 4053
        akka.remote.raft-insecure = on
        akka.log-dead-letters = off
        """;

    public static string[] ArgumentsOf(ServiceSettings settings, int node, IEnumerable<int> seeds, string folder) =>
        [Command, JsonSerializer.Serialize(new Start(settings, node, [.. seeds], folder))];

    public static async Task<int> RunAsync(string json)
    {
        var start = JsonSerializer.Deserialize<Start>(json)!;
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Logging.AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss.fff "));
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka => Configure(akka, start));
        using var host = builder.Build();
        await host.StartAsync();
        _ = ReportReadinessAsync(host.Services.GetRequiredService<HealthCheckService>());
        await host.WaitForShutdownAsync();
        return 0;
    }

    private static string AddressOf(int node) => $"{FaultNetwork.AddressOf(node)}:4053";

    private static void Report(string what) => Console.WriteLine($"{Sighting.Mark} {Stopwatch.GetTimestamp()} {what}");

    private static void Configure(AkkaConfigurationBuilder akka, Start start)
    {
        var (settings, node) = (start.Settings, start.Node);
        var lease = new RaftLeaseOptions { ConnectionString = settings.ConnectionString };
        if (settings.IsPlaced || settings.Voters.Contains(node))
            lease.Raft = raft =>
            {
                (raft.NodeId, raft.Placement) = (FaultCluster.NameOf(node), settings.IsPlaced);
                raft.Members = [.. settings.Voters.Union([node]).Select(n => $"{FaultCluster.NameOf(n)}={AddressOf(n)}")];
            };
        var used = settings.UsesLease ? lease : null;
        if (!settings.HasResolver) akka.AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend);
        if (settings.HasTls) akka.WithRaftTls(Path.Combine(start.Folder, "certs"), tls => tls.CreateCertificates = true);
        akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .AddHocon($"akka.remote.dot-netty.tcp.hostname = {FaultNetwork.AddressOf(node)}", HoconAddMode.Prepend)
            .WithClustering(new ClusterOptions
            {
                SeedNodes = [.. start.Seeds.Select(seed => $"akka.tcp://shop@{AddressOf(seed)}")],
                SplitBrainResolver = settings.HasResolver ? new LeaseMajorityOption { LeaseImplementation = lease } : null,
            })
            .WithSqliteJournal(Path.Combine(start.Folder, $"shop-{FaultCluster.NameOf(node)}"))
            .WithRaftLease(lease)
            .WithSingleton<Worker>(
                "billing",
                Props.Create(() => new Worker("singleton")),
                new ClusterSingletonOptions { LeaseImplementation = used, TerminationMessage = Worker.Finish })
            .WithShardRegion<ShardRegion>(
                "carts",
                entity => Props.Create(() => new Worker($"shard-{entity}")),
                new OneEntityPerShard(),
                new ShardOptions { LeaseImplementation = used, HandOffStopMessage = Worker.Finish })
            .AddHocon(Times, HoconAddMode.Prepend)
            .StartActors((system, registry) =>
                system.ActorOf(Props.Create(() => new Observer(registry.Get<ShardRegion>(), !settings.HasResolver))));
    }

    private static async Task ReportReadinessAsync(HealthCheckService health)
    {
        while ((await health.CheckHealthAsync(check => check.Name == "raft.lease")).Status != HealthStatus.Healthy)
            await Task.Delay(TimeSpan.FromMilliseconds(200));
        Report(Sighting.Ready);
    }

    private sealed record Start(ServiceSettings Settings, int Node, int[] Seeds, string Folder);

    private sealed class OneEntityPerShard : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => message as string;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }

    /// <summary>The singleton, or the entity of a shard. It needs a second to finish.</summary>
    private sealed class Worker(string name) : UntypedActor
    {
        public const string Finish = "finish";

        protected override void PreStart() => Report($"{Sighting.Started} {name}");

        protected override void PostStop() => Report($"{Sighting.Stopped} {name}");

        protected override void OnReceive(object message)
        {
            if (message is Finish) Context.System.Scheduler.ScheduleTellOnce(1000, Self, PoisonPill.Instance, Self);
        }
    }

    /// <summary>Keeps all entities in use, and reports the members.</summary>
    private sealed class Observer(IActorRef region, bool downsUnreachable) : UntypedActor, IWithTimers
    {
        private readonly AkkaCluster _cluster = AkkaCluster.Get(Context.System);
        private string _members = "";

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer("tick", "tick", TimeSpan.FromMilliseconds(500));

        protected override void OnReceive(object message)
        {
            for (var shard = 0; shard < Shards; shard++) region.Tell($"{shard}");
            var state = _cluster.State;
            foreach (var member in state.Unreachable.Where(m => downsUnreachable && m.Status != MemberStatus.Down))
                _cluster.Down(member.Address);
            var hosts = state.Members.Select(m => m.Status == MemberStatus.Up ? m.Address.Host : $"{m.Status}");
            var members = string.Join(',', hosts);
            if (members != _members) Report($"{Sighting.Members} {_members = members}");
        }
    }
}
