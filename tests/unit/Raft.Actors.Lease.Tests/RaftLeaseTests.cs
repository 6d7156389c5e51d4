using System.Text;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Coordination;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Raft.Actors.Lease.Tests;

/// <summary>The lease on a real group, as Akka.NET uses it.</summary>
public sealed class RaftLeaseTests(Service service) : IClassFixture<Service>
{
    private static readonly LeaseUsageSettings Usage = new(RaftLease.ConfigPath, TimeSpan.FromMilliseconds(50));

    [Fact]
    public async Task A_lease_is_a_lock_of_the_store_that_shows_its_owner()
    {
        var (lease, other) = (service.LeaseOf("plain"), service.LeaseOf("plain", "b"));

        Assert.True(await lease.Acquire());
        Assert.False(await other.Acquire());

        var holder = (await service.Store.Locks.GetHolderAsync("akka/plain"))!;
        Assert.Equal(("a", lease.FencingToken), (Encoding.UTF8.GetString(holder.Value.Span), holder.FencingToken));
        Assert.Equal((true, false), (lease.CheckLease(), other.CheckLease()));
        Assert.True(await lease.Release());
        Assert.False(lease.CheckLease());
        Assert.Null(await service.Store.Locks.GetHolderAsync("akka/plain"));
    }

    [Fact]
    public async Task The_latest_callback_hears_of_a_loss_although_another_blocks_and_the_lease_can_be_acquired_again()
    {
        var (lease, replaced, lost) = (service.LeaseOf("lost"), false, new TaskCompletionSource<Exception>());
        await service.LeaseOf("blocking").Acquire(_ => SpinWait.SpinUntil(() => lost.Task.IsCompleted, 2 * Service.Patience));
        await lease.Acquire(_ => replaced = true);
        await lease.Acquire(lost.SetResult);
        await lease.Acquire();

        await RevokeAsync("lost");

        Assert.IsType<LeaseTimeoutException>(await lost.Task.WaitAsync(Service.Patience));
        Assert.False(lease.CheckLease() || replaced);
        Assert.True(await lease.Acquire());
    }

    [Fact]
    public async Task A_name_that_the_store_cannot_hold_fails_the_acquisition()
    {
        var failure = await Assert.ThrowsAsync<LeaseException>(() => service.LeaseOf(new string('x', 5000)).Acquire());

        Assert.Contains("at most", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_name_or_an_owner_with_a_lone_surrogate_is_refused_and_costs_no_other_lease()
    {
        var bystander = service.LeaseOf("bystander");
        await bystander.Acquire();

        foreach (var lease in (RaftLease[])[service.LeaseOf("half\ud800"), service.LeaseOf("whole", "half\udc00")])
            Assert.Contains("not valid Unicode", (await Assert.ThrowsAsync<LeaseException>(lease.Acquire)).Message);

        Assert.True(bystander.CheckLease());
    }

    [Fact]
    public async Task The_lease_of_a_singleton_is_released_only_when_the_singleton_has_stopped()
    {
        var (name, singletons) = StartSingleton("slow");
        var singleton = await NextAsync(singletons);
        var self = Akka.Cluster.Cluster.Get(service.System).SelfAddress.HostPort();

        var releasing = service.LeaseOf(name, self).Release();

        // The group answers in order, so a deletion that had been sent at once would be over by now.
        Assert.True(await service.LeaseOf("afterwards").Acquire());
        Assert.NotNull(await service.Store.Locks.GetHolderAsync($"akka/{name}"));
        service.System.Stop(singleton);
        Assert.True(await releasing);
        Assert.Null(await service.Store.Locks.GetHolderAsync($"akka/{name}"));
    }

    [Fact]
    public async Task A_singleton_that_ignores_its_termination_message_is_stopped_after_a_loss_and_starts_again()
    {
        var (name, singletons) = StartSingleton("deaf");
        var first = await NextAsync(singletons);

        await RevokeAsync(name);

        await first.WatchAsync().WaitAsync(Service.Patience);
        Assert.NotEqual(first, await NextAsync(singletons));
    }

    [Fact]
    public async Task A_shard_stops_its_entities_when_its_lease_is_lost_even_while_it_hands_them_off()
    {
        var entities = Channel.CreateUnbounded<IActorRef>();
        var (sharding, settings) = (ClusterSharding.Get(service.System), ClusterShardingSettings.Create(service.System));
        var region = await sharding.StartAsync(
            "carts",
            Props.Create(() => new Deaf(entities.Writer)),
            settings.WithLeaseSettings(Usage),
            HashCodeMessageExtractor.Create(maxNumberOfShards: 1, message => message as string),
            sharding.DefaultShardAllocationStrategy(settings),
            handOffStopMessage: "hand off");
        region.Tell("cart");
        var entity = await NextAsync(entities);
        region.Tell(GracefulShutdown.Instance);
        Assert.Equal(entity, await NextAsync(entities));

        await RevokeAsync("shop-shard-carts-0");

        await entity.WatchAsync().WaitAsync(Service.Patience);
    }

    [Fact]
    public async Task A_process_without_a_node_and_without_Akka_Hosting_needs_only_HOCON()
    {
        var hocon = ConfigurationFactory.ParseString(
            $$"""
            akka { loglevel = OFF, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }
            akka.coordination.lease.raft { contacts = ["n1={{service.Address}}"], lease-operation-timeout = 1m }
            """);
        using var system = ActorSystem.Create("shop", hocon.WithFallback(RaftLease.DefaultConfig()));
        var lease = LeaseProvider.Get(system).GetLease("remote", RaftLease.ConfigPath, "web");

        Assert.True(await lease.Acquire());
        Assert.NotNull(await service.Store.Locks.GetHolderAsync("akka/remote"));
        _ = lease.Release();
        await system.Terminate();

        Assert.Null(await service.Store.Locks.GetHolderAsync("akka/remote"));
    }

    [Fact]
    public async Task The_process_is_ready_once_it_has_a_lease_and_the_resolver_has_its_own_of_stable_after()
    {
        var health = service.Services.GetRequiredService<HealthCheckService>();

        await Eventually.TrueAsync(async () =>
            (await health.CheckHealthAsync()).Entries["raft.lease"].Status == HealthStatus.Healthy);
        await Eventually.TrueAsync(async () =>
            (await service.Store.Leases.ListAsync()).Leases.Any(lease => lease.TimeToLive == TimeSpan.FromSeconds(20)));
    }

    private static Task<IActorRef> NextAsync(Channel<IActorRef> started) =>
        started.Reader.ReadAsync().AsTask().WaitAsync(Service.Patience);

    private (string Lease, Channel<IActorRef> Started) StartSingleton(string name)
    {
        var started = Channel.CreateUnbounded<IActorRef>();
        var settings = ClusterSingletonManagerSettings.Create(service.System).WithLeaseSettings(Usage);
        var manager = service.System.ActorOf(
            ClusterSingletonManager.Props(Props.Create(() => new Deaf(started.Writer)), "stop", settings), name);
        return ($"shop-singleton-{manager.Path}", started);
    }

    private async Task RevokeAsync(string name) =>
        await service.Store.Leases.RevokeAsync((await service.Store.Locks.GetHolderAsync($"akka/{name}"))!.Lease);

    /// <summary>Reports its start and the beginning of a hand-off, and never stops by itself.</summary>
    private sealed class Deaf(ChannelWriter<IActorRef> started) : UntypedActor
    {
        protected override void PreStart() => started.TryWrite(Self);

        protected override void OnReceive(object message)
        {
            if (message is "hand off") started.TryWrite(Self);
        }
    }
}
