using System.Globalization;
using System.Text;
using Raft.Actors.Clients;
using Raft.Coordination;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Leasing;

/// <summary>A service that takes locks with the real <see cref="Coordinator"/>.</summary>
internal sealed class LockUser(SimulatedGroup group, HostProcess process, LeaseLedger leases, LockLedger locks)
    : LockService(group, process, "locks")
{
    /// <summary>The share of holders that can't renew their lease, and never release it.</summary>
    private const double CutOff = 0.25;

    private const double Impatient = 0.3;

    /// <summary>One lock has most contenders.</summary>
    private static readonly string[] Names = ["job", "job", "job", "other"];

    protected override async Task<bool> RunOnceAsync()
    {
        try
        {
            await PauseAsync(maxSeconds: 1).ConfigureAwait(false);
            await ContendAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (
            e is LockLostException or RaftUnavailableException or OverloadedException or OutcomeUnknownException
            || (e is NoSpaceException && Group.Nodes.Any(node => node.View.MayAvoidLeading)))
        {
            // Faults cause these, and a service tries again.
        }
        catch (Exception e)
        {
            // Nobody awaits this task, so the run must be told.
            Group.Observer.Found(new Violation(
                "no uncaught exception", "docs/leases.md", "only faults fail a lock", $"{e.GetType().Name}: {e.Message}"));
        }

        return true;
    }

    private async Task ContendAsync()
    {
        var store = new ObservedCoordination(Client.AsCoordinationStore(), leases, Group.Loop);
        var options = new LockOptions { TimeToLive = TimeSpan.FromMilliseconds(600 + Random.Next(2400)) };
        var timeout = Random.Chance(Impatient) ? TimeSpan.FromMilliseconds(Random.Next(500)) : Timeout.InfiniteTimeSpan;
        var handle = await new Coordinator(store, Time).TryAcquireAsync(Names[Random.Next(Names.Length)], timeout, options)
            .ConfigureAwait(false);
        if (handle is null) return;
        locks.OnAcquired(Process.Machines[0].Name, handle);
        try
        {
            if (Group.World.IsLoaded) await HoldAsync(handle, store).ConfigureAwait(false);
        }
        finally
        {
            if (!store.IsCutOff) await handle.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Like a process that was suspended, it writes without asking whether it still holds the lock.</summary>
    private async Task HoldAsync(LockHandle handle, ObservedCoordination store)
    {
        var token = Encoding.ASCII.GetBytes(handle.FencingToken.ToString(CultureInfo.InvariantCulture));
        var write = new Transaction
        {
            If = [Compare.CreateRevision(handle.Key, CompareOperator.Equal, handle.FencingToken)],
            Then = [KeyOperation.Put(LockLedger.Guarded + handle.Name, token)],
        };
        await Client.TransactAsync(write).ConfigureAwait(false);
        await handle.ProclaimAsync(token).ConfigureAwait(false);
        await PauseAsync(maxSeconds: 1).ConfigureAwait(false);
        store.IsCutOff = Random.Chance(CutOff);
        if (store.IsCutOff) await PauseAsync(maxSeconds: 5).ConfigureAwait(false);
        await Client.TransactAsync(write).ConfigureAwait(false);
    }
}
