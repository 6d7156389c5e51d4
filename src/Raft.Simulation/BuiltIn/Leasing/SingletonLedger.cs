using Raft.Coordination;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Leasing;

/// <summary>Compares the singletons that run under each lease of Raft.Actors.Lease.</summary>
internal sealed class SingletonLedger(SimulatedGroup group)
{
    private const string Source = "docs/akka-lease.md";

    private readonly Dictionary<string, Singleton> _newest = [];

    public WorkloadRule RunsOnce { get; } = new("a singleton runs once", group, Source);

    public WorkloadRule StopFrees { get; } = new("a clean stop frees its leases", group, Source);

    /// <summary>A suspended singleton may still run, and then only its lower token keeps it from writing.</summary>
    public void OnStarted(string name, Singleton next)
    {
        if (_newest.TryGetValue(name, out var former)
            && !RunsOnce.Holds(!former.RunsUndisturbed && former.Place.Token < next.Place.Token))
        {
            RunsOnce.Violated(
                $"{former.Place.Owner.Name} {(former.RunsUndisturbed ? "runs" : "ran")} '{name}' with token {former.Place.Token}",
                $"{next.Place.Owner.Name} starts it with token {next.Place.Token}");
        }

        _newest[name] = next;
    }

    /// <summary>A service has stopped without a timeout, and the store has then told this about its last singleton.</summary>
    public void OnStopped(string name, Singleton last, LockState state)
    {
        if (!StopFrees.Holds(state.FencingToken != last.Place.Token))
            StopFrees.Violated($"{last.Place.Owner.Name} has stopped cleanly", $"it still holds '{name}'");
    }
}
