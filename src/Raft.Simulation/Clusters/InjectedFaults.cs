using Raft.Actors.Runtime;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;
using Raft.Simulation.Disks;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>Tells a node that a fault of the run has stopped from one that a bug has.</summary>
internal static class InjectedFaults
{
    public static bool Explain(SimulatedNode? node, Exception? cause) =>
        cause is DiskFaultException or ViolationException or StateLostException { InnerException: DiskFaultException }
        || (cause is StateLostException { InnerException: DamagedStoreException } && node is { View.HasHarmedStore: true })
        || (node is not null && node.IsDamaged && cause is null or NodeHaltedException)
        || (cause is TimeoutException && node is not null && node.Disk.Trouble.StalledUntil > TimeSpan.Zero);
}
