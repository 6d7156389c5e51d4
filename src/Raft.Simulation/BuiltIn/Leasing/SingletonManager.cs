using Raft.Actors.Clients;
using Raft.Actors.Lease.Holding;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Leasing;

/// <summary>
/// Uses a lease as Akka.NET's manager does at its worst: it releases the lease when a hand-over begins, ignores every loss, and
/// releases nothing when its process stops.
/// </summary>
internal sealed class SingletonManager(string name, HostProcess process, TimeProvider time, SeededRandom random)
{
    public string Name => name;

    /// <summary>The singleton that it has started last.</summary>
    public Singleton? Last { get; private set; }

    public async Task RunAsync(SharedLock shared, SingletonLedger ledger, CancellationToken ended)
    {
        var isStopped = false;
        var owner = new LockOwner(process.Machines[0].Name, () =>
        {
            isStopped = true;
            return Last?.StopAsync() ?? Task.CompletedTask;
        });
        while (!isStopped && !ended.IsCancellationRequested)
        {
            var acquiring = shared.AcquireAsync(owner);
            await ((Task)acquiring).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var metFault = acquiring.IsCanceled || acquiring.Exception?.InnerException is OutcomeUnknownException;
            if (!metFault && await acquiring.ConfigureAwait(false) is { } place && !isStopped)
            {
                ledger.OnStarted(name, Last = new Singleton(place, process, time));
                await Task.WhenAll(StopAfterLossAsync(Last), HandOverAsync(shared, Last)).ConfigureAwait(false);
            }

            await PauseAsync(maxSeconds: 0.2).ConfigureAwait(false);
        }
    }

    private static async Task StopAfterLossAsync(Singleton singleton)
    {
        if (await singleton.Place.WhenLostAsync().ConfigureAwait(false) is not { } loss) return;
        await loss.GraceEnded.ConfigureAwait(false);
        await singleton.StopAsync().ConfigureAwait(false);
    }

    private async Task HandOverAsync(SharedLock shared, Singleton singleton)
    {
        var stopped = singleton.WatchAsync();
        if (await Task.WhenAny(PauseAsync(maxSeconds: 3), stopped).ConfigureAwait(false) == stopped) return;
        _ = shared.ReleaseAsync(singleton.Place.Owner, singleton.WatchAsync());
        await Task.WhenAny(PauseAsync(maxSeconds: 5), singleton.WatchAsync()).ConfigureAwait(false);
        await singleton.StopAsync().ConfigureAwait(false);
    }

    private Task PauseAsync(double maxSeconds) =>
        process.Tasks.PauseAsync(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(maxSeconds)));
}
