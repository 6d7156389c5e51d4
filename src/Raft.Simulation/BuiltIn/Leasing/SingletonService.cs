using Raft.Actors.Lease.Holding;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Leasing;

/// <summary>A service that runs singletons with the real logic of Raft.Actors.Lease, and often stops and restarts.</summary>
internal sealed class SingletonService(SimulatedGroup group, HostProcess process, LeaseLedger leases, SingletonLedger singletons)
    : LockService(group, process, "singletons")
{
    /// <summary>The share of its stops during which it can't renew its lease.</summary>
    private const double CutOff = 0.4;

    private static readonly LeaseTimes Times =
        new(TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(200), TimeSpan.FromMilliseconds(800), TimeSpan.FromSeconds(1));

    /// <summary>Two owners in the process want the same lease.</summary>
    private static readonly string[] Names = ["billing", "billing", "mail"];

    protected override async Task<bool> RunOnceAsync()
    {
        var life = LiveAsync();
        await life.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (life.Exception?.InnerException is not { } e) return true;
        Group.Observer.Found(new Violation(
            "no uncaught exception", "docs/akka-lease.md", "only faults fail a lease", $"{e.GetType().Name}: {e.Message}"));
        return false;
    }

    private async Task LiveAsync()
    {
        using var ended = new CancellationTokenSource(Timeout.InfiniteTimeSpan, Time);
        var connection = new ObservedCoordination(Client.AsCoordinationStore(), leases, Group.Loop);
        var store = Task.FromResult(new LockStore(connection, LockStore.DeletionIn(Client)));
        var locks = new ProcessLocks(new ProcessLease(store, Times, Time, warn: _ => { }));
        SingletonManager[] managers = [.. Names.Select(name => new SingletonManager(name, Process, Time, Random))];
        var running = Task.WhenAll(
            [locks.RunAsync(ended.Token), .. managers.Select(one => one.RunAsync(locks.Get(one.Name), singletons, ended.Token))]);
        await PauseAsync(maxSeconds: 4).ConfigureAwait(false);

        var stop = new ProcessStop(locks, prefix: "", Time);
        stop.Begin();
        connection.IsCutOff = Random.Chance(CutOff);
        await PauseAsync(connection.IsCutOff ? 5 : 1).ConfigureAwait(false);
        (string Name, Singleton? Last)[] held = [.. managers.Select(one => (one.Name, one.Last))];
        if (await stop.EndAsync(Times.OperationTimeout).ConfigureAwait(false))
            await Task.WhenAll(held.Select(one => CheckFreedAsync(locks.Lease, one.Name, one.Last))).ConfigureAwait(false);

        // CancelAsync would use the thread pool.
        ended.CancelAfter(TimeSpan.Zero);
        await running.ConfigureAwait(false);
    }

    /// <summary>The locks of a lost lease are left to expire.</summary>
    private Task CheckFreedAsync(ProcessLease lease, string name, Singleton? last) => last?.Place.Lease.Check() != true
        ? Task.CompletedTask
        : lease.TryAsync(async (store, token) =>
            singletons.OnStopped(name, last, await store.ReadAsync(name, last.Place.Lease.Id, token).ConfigureAwait(false)));
}
