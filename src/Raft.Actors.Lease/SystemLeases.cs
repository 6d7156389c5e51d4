using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Dispatching;
using Raft.Actors.Lease.Holding;

namespace Raft.Actors.Lease;

/// <summary>The leases of an ActorSystem: those with the same store and times share one of that store. Thread-safe.</summary>
#pragma warning disable CA1001 // The source has no timer, and ends with the ActorSystem.
internal sealed class SystemLeases : IExtension
#pragma warning restore CA1001
{
    private readonly ExtendedActorSystem _system;
    private readonly Dictionary<StoreAddress, Task<LockStore>> _stores = [];
    private readonly Dictionary<(StoreAddress, LeaseTimes), ProcessLocks> _locks = [];
    private readonly CancellationTokenSource _ended = new();

    private SystemLeases(ExtendedActorSystem system)
    {
        _system = system;
        system.RegisterOnTermination(_ended.Cancel);
    }

#pragma warning disable RS0030 // A holder must learn of its loss although the scheduler is behind, or has stopped.
    public static TimeProvider Time => SpareTime.Instance;
#pragma warning restore RS0030

    public ConcurrentQueue<ProtectedActors> Singletons { get; } = [];

    public static SystemLeases Of(ActorSystem system) => system.GetOrAdd(own => new SystemLeases(own));

    /// <summary>Returns the locks with some settings. The first call asks for their lease, long before a partition.</summary>
    /// <exception cref="Configuration.RaftConfigurationException">The store's address can't be used.</exception>
    public ProcessLocks LocksOf(RaftLeaseSettings settings)
    {
        lock (_locks)
        {
            if (_locks.TryGetValue((settings.Store, settings.Times), out var known)) return known;
            if (!_stores.TryGetValue(settings.Store, out var store))
                _stores[settings.Store] = store = ConnectAsync(LeaseStores.Prepare(_system, settings.Store));
            var log = Logging.GetLogger(_system, typeof(RaftLease));
            var locks = new ProcessLocks(
                new ProcessLease(store, settings.Times, Time, text => log.Warning("{0}", text)) { Subject = settings.Subject });
            _ = locks.RunAsync(_ended.Token);
            _ = JoinShutdownAsync(locks, settings, store);
            return _locks[(settings.Store, settings.Times)] = locks;
        }
    }

    private async Task<LockStore> ConnectAsync(Func<LockStore> connect)
    {
        var setup = _system.Settings.Setup.Get<RaftLeaseSetup>();
        var started = setup.HasValue ? setup.Value.Started.Task : Task.CompletedTask;
        await started.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return connect();
    }

    private async Task JoinShutdownAsync(ProcessLocks locks, RaftLeaseSettings settings, Task store)
    {
        await store.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        new LeaseShutdown(_system, locks, settings).Register(() => Singletons.Any(actors => actors.RunsSingleton));
    }
}

/// <summary>Tells the leases when Akka.Hosting has started their group.</summary>
internal sealed class RaftLeaseSetup : Setup
{
    public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
