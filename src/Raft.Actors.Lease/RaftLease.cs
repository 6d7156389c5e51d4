using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Lease.Holding;
using Raft.Actors.Tables;
using AkkaLease = Akka.Coordination.Lease;

namespace Raft.Actors.Lease;

/// <summary>
/// A lease of Akka.Coordination that is a lock in a Raft store. Its holder learns of a loss <c>stop-margin</c> before anybody
/// else can acquire it. Get it from the <see cref="LeaseProvider"/>, with <see cref="ConfigPath"/>. Thread-safe.
/// </summary>
public sealed class RaftLease : AkkaLease
{
    /// <summary>The path of its settings, for <c>use-lease</c> and <c>lease-implementation</c>.</summary>
    public const string ConfigPath = RaftLeaseSettings.Path;

    private readonly ActorSystem _system;
    private readonly ProcessLease _process;
    private readonly SharedLock _lock;
    private readonly LockOwner _owner;
    private readonly ProtectedActors _actors;
    private readonly string? _invalid;

    /// <summary>Creates a lease, as the <see cref="LeaseProvider"/> does.</summary>
    /// <param name="settings">Its name, owner and configuration.</param>
    /// <param name="system">The ActorSystem.</param>
    /// <exception cref="RaftConfigurationException">A setting is wrong.</exception>
    public RaftLease(LeaseSettings settings, ExtendedActorSystem system)
        : base(settings)
    {
        var (own, config) = (RaftLeaseSettings.Read(settings.LeaseConfig), system.Settings.Config);
        if (settings.LeaseName == RaftLeaseSettings.LeaseOfResolver(config, system.Name)) own = own.ForResolver(config);
        var (locks, name) = (SystemLeases.Of(system).LocksOf(own), own.Prefix + settings.LeaseName);
        (_system, _process, _lock) = (system, locks.Lease, locks.Get(name));
        _actors = new ProtectedActors(system, settings.LeaseName);
        _owner = new LockOwner(settings.OwnerName, _actors.IsSingletonOrShard ? _actors.End : null);
        if (_actors.IsSingleton) SystemLeases.Of(system).Singletons.Enqueue(_actors);
        _invalid = !LockClient.IsValidName(name, out var problem) ? $"The lease has no valid name. {problem}"
            : RowKey.IsValidText(settings.OwnerName) ? null
            : "The name of the lease's owner is not valid Unicode.";
    }

    /// <summary>
    /// A number that is higher than that of every earlier holder; null unless the lease is held. A suspended process notices a
    /// loss too late, so give it to every system that the holder writes to; that must reject a lower one than it has seen.
    /// </summary>
    public long? FencingToken => _lock.Held is { } place && place.Owner == _owner ? place.Token : null;

    private ILoggingAdapter Log => Logging.GetLogger(_system, typeof(RaftLease));

    /// <summary>Returns the defaults. Without Akka.Hosting, make them a fallback of the ActorSystem's configuration.</summary>
    public static Config DefaultConfig() =>
        RaftLeaseSettings.Defaults.WithFallback(RaftConfig.Serialization).WithFallback(RaftConfig.Hosting);

    /// <inheritdoc cref="Acquire(Action{Exception})"/>
    public override Task<bool> Acquire() => Acquire(leaseLostCallback: null);

    /// <summary>Acquires the lease. It waits for another holder for a fifth of <c>lease-operation-timeout</c> at most.</summary>
    /// <param name="leaseLostCallback">Called at the loss, unless the lease was released. It replaces an earlier one.</param>
    /// <returns>True also if this owner holds the lease already; false if another one does.</returns>
    /// <exception cref="LeaseException">The store has refused, or is too late. The lease is not acquired.</exception>
    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        if (_invalid is not null) return Task.FromException<bool>(new LeaseException(_invalid));
        var running = leaseLostCallback is null ? null : _actors.OfCaller();
        var acquiring = ExplainAsync("acquired", _lock.AcquireAsync(_owner));
        if (leaseLostCallback is null) return IsAcquiredAsync(acquiring);
        var listening = ListenAsync(acquiring);
        var answer = IsAcquiredAsync(listening);
        _ = ReportLossAsync(answer, listening, leaseLostCallback, running);
        return answer;
    }

    /// <summary>Releases the lease. That of a Cluster Singleton becomes free when the singleton has stopped.</summary>
    /// <returns>True, also if this owner did not hold the lease.</returns>
    /// <exception cref="LeaseException">The store has refused, or the lease is not free in time. The release goes on.</exception>
    public override Task<bool> Release() =>
        ExplainAsync("released", _lock.ReleaseAsync(_owner, _actors.WhenSingletonStoppedAsync()));

    /// <summary>Returns whether this owner holds the lease. It reads the clock, and sends no request.</summary>
    public override bool CheckLease() => FencingToken is not null;

    private static async Task<bool> IsAcquiredAsync<T>(Task<T?> acquiring)
        where T : class => await acquiring.ConfigureAwait(false) is not null;

    private static async Task<Task<Loss?>?> ListenAsync(Task<Place?> acquiring) =>
        (await acquiring.ConfigureAwait(false))?.WhenLostAsync();

    private async Task<T> ExplainAsync<T>(string done, Task<T> operation)
    {
        try
        {
            return await operation.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            var seconds = _process.Times.OperationTimeout.TotalSeconds;
            throw new LeaseTimeoutException(
                $"The lease {Settings.LeaseName} was not {done} within {seconds} s. {_process.Problem}".TrimEnd());
        }
        catch (Exception e)
        {
            throw new LeaseException($"The lease {Settings.LeaseName} was not {done}. {e.Message}", e);
        }
    }

    /// <summary>Each callback runs after the answer and on its own, so one that blocks delays no other.</summary>
    private async Task ReportLossAsync(
        Task answer, Task<Task<Loss?>?> listening, Action<Exception> callback, Func<IActorRef?>? running)
    {
        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!answer.IsCompletedSuccessfully || await listening.ConfigureAwait(false) is not { } lost) return;
        if (await lost.ConfigureAwait(false) is not { } loss) return;
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var reason = new LeaseTimeoutException($"The lease {Settings.LeaseName} is lost. {loss.Reason}");
        if (!loss.WasReleased) Call(callback, reason);
        if (running is null) return;

        await loss.GraceEnded.ConfigureAwait(false);
        if (running() is not { } actor || CheckLease()) return;
        Log.Warning("{0} still runs half of stop-margin after the loss of its lease, and is stopped.", actor.Path);

        // A manager ignores a loss that overtakes the news of the acquisition, and would never start its singleton again.
        if (_actors.IsSingleton) Call(callback, reason);
        _system.Stop(actor);
    }

    private void Call(Action<Exception> callback, Exception reason)
    {
        try
        {
            callback(reason);
        }
        catch (Exception e)
        {
            // Nobody awaits the task that runs it.
            Log.Error(e, "The callback of the lease {0} failed.", Settings.LeaseName);
        }
    }
}
