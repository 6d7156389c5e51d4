using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Lease.Holding;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Actors.Lease;

/// <summary>Puts the leases of Akka.Coordination into a Raft store.</summary>
public static class RaftLeaseExtensions
{
    /// <summary>
    /// Provides <see cref="RaftLease"/>, on a group in this service's processes or on a cluster of <c>raft</c>, and registers the
    /// health check <c>raft.lease</c>. Pass the same options as the <c>LeaseImplementation</c> of whatever needs a lease. Call
    /// <c>WithClustering</c> first. A node needs a journal, such as that of <c>WithSqliteJournal</c>.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="options">The store and the times.</param>
    /// <exception cref="RaftConfigurationException">An option is wrong, or the method was called before.</exception>
    public static AkkaConfigurationBuilder WithRaftLease(this AkkaConfigurationBuilder builder, RaftLeaseOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (builder.Setups.OfType<RaftLeaseSetup>().Any())
            throw new RaftConfigurationException("WithRaftLease is called twice; call it once.");
        var setup = new RaftLeaseSetup();
        builder.AddSetup(setup)
            .AddHocon(options.ToHocon(), HoconAddMode.Prepend)
            .AddHocon(RaftLeaseSettings.Defaults, HoconAddMode.Append);
        var store = SettingsOf(builder.Configuration.Value).Store;
        if (store.ConnectionString.Length == 0) builder.AddHocon(RaftLease.DefaultConfig(), HoconAddMode.Append);
        else if (options.Raft is not null)
            throw RaftLeaseSettings.Refusal("Raft and connection-string are both set; remove one.");
        if (options.Raft is { } raft) builder.WithRaft(store.Group.Value, raft, _ => new KeyValueStore());

        return builder
            .StartActors((system, _) =>
            {
                LeaseOf(system);
                setup.Started.TrySetResult();
            })
            .WithHealthCheck(new AkkaHealthCheckRegistration("raft.lease", new LeaseCheck(), null, ["raft", "ready"]));
    }

    private static RaftLeaseSettings SettingsOf(Config config) => RaftLeaseSettings.Read(config.GetConfig(RaftLease.ConfigPath));

    private static ProcessLease LeaseOf(ActorSystem system) =>
        SystemLeases.Of(system).LocksOf(SettingsOf(system.Settings.Config)).Lease;

    /// <summary>
    /// A rollout with a wrong address of the store stops at its first process. A later outage takes none out of service, and a
    /// group that this process runs has a readiness check of its own.
    /// </summary>
    private sealed class LeaseCheck : IAkkaHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken)
        {
            var system = context.ActorSystem;
            var lease = LeaseOf(system);
            var isKnown = lease.HasBegun || LeaseStores.HasNode(system, SettingsOf(system.Settings.Config).Store);
            return Task.FromResult(lease.Problem is not { } problem
                ? HealthCheckResult.Healthy()
                : new(isKnown ? HealthStatus.Degraded : HealthStatus.Unhealthy, $"No lease can be acquired. {problem}"));
        }
    }
}
