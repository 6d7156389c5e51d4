using Akka;
using Akka.Actor;
using Akka.Cluster;
using Raft.Actors.Lease.Holding;

namespace Raft.Actors.Lease;

/// <summary>The part of the leases in a CoordinatedShutdown (docs/design/akka-lease.md). Its phases limit all waits.</summary>
internal sealed class LeaseShutdown(ExtendedActorSystem system, ProcessLocks locks, RaftLeaseSettings settings)
{
    private const string LeavePhase = "raft-await-leavers";
    private const string ReleasePhase = "raft-release-leases";

    /// <summary>The share of a phase's timeout that a task uses, so that the phase does not time out.</summary>
    private const double Usable = 0.9;

    private readonly CoordinatedShutdown _shutdown = CoordinatedShutdown.Get(system);
    private readonly ProcessStop _stop = new(locks, settings.Prefix, SystemLeases.Time);
    private readonly StopBarrier _leaving = new($"{settings.Prefix}$leaving", locks.Lease, SystemLeases.Time);
    private volatile bool _leavesLast;

    /// <summary>A downed process should restart soon, so it waits for nobody.</summary>
    private bool IsDowned => _shutdown.ShutdownReason is CoordinatedShutdown.ClusterDowningReason;

    /// <summary>Whether the shutdown has yet to take this process out of an Akka cluster.</summary>
    private bool IsLeaving => system.Provider is IClusterActorRefProvider
        && !IsDowned && _shutdown.ShutdownReason is not CoordinatedShutdown.ClusterLeavingReason;

    /// <param name="runsSingleton">Whether a singleton with a lease runs in this process.</param>
    public void Register(Func<bool> runsSingleton)
    {
        Add(CoordinatedShutdown.PhaseBeforeServiceUnbind, _ => BeginAsync(runsSingleton()));
        if (Has(LeavePhase)) Add(LeavePhase, AwaitLeaversAsync);
        Add(Has(ReleasePhase) ? ReleasePhase : CoordinatedShutdown.PhaseBeforeActorSystemTerminate, EndAsync);
    }

    private Task BeginAsync(bool runsSingleton)
    {
        if (!IsDowned) _stop.Begin();
        _leavesLast = IsLeaving && runsSingleton;
        if (IsLeaving) _leaving.Enter();
        return Task.CompletedTask;
    }

    /// <summary>A manager that offers its singleton to a member that leaves too waits until its phase times out.</summary>
    private async Task AwaitLeaversAsync(TimeSpan maxWait)
    {
        if (!_leavesLast) return;
        using var timeout = new CancellationTokenSource(maxWait, SystemLeases.Time);
        await SystemLeases.Time.PauseAsync(StopBarrier.Moment, timeout.Token).ConfigureAwait(false);
        if (!await _leaving.LeaveAsync(maxWait).ConfigureAwait(false)) return;
        var cluster = Cluster.Get(system);
        while (!timeout.IsCancellationRequested && cluster is { IsTerminated: false, State.Unreachable.Count: 0 }
            && cluster.State.Members.Any(other => other.Status == MemberStatus.Leaving && other.Address != cluster.SelfAddress))
            await SystemLeases.Time.PauseAsync(StopBarrier.Poll, timeout.Token).ConfigureAwait(false);
    }

    private Task EndAsync(TimeSpan maxWait) => IsDowned
        ? locks.VacateAsync().WaitAsync(settings.Times.OperationTimeout / 2, SystemLeases.Time)
        : Task.WhenAll(
            _leaving.LeaveAsync(TimeSpan.Zero),
            _stop.EndAsync(LeaseStores.HasNode(system, settings.Store) ? maxWait : TimeSpan.Zero));

    /// <summary>An application without <see cref="RaftLease.DefaultConfig"/> has only the phases of Akka.NET.</summary>
    private bool Has(string phase) => system.Settings.Config.HasPath($"akka.coordinated-shutdown.phases.{phase}");

    private void Add(string phase, Func<TimeSpan, Task> task) => _shutdown.AddTask(phase, "raft-leases", async () =>
    {
        var maxWait = _shutdown.Timeout(phase) * Usable;
        await task(maxWait).WaitAsync(maxWait, SystemLeases.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Done.Instance;
    });
}
