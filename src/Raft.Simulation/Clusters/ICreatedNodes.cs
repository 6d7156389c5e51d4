using Akka.Actor;
using Raft.Simulation.Disks;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>A host's nodes of the groups that are created in the run. They share its process and its disk.</summary>
internal interface ICreatedNodes
{
    /// <summary>Whether their groups can go on if the host's disk is lost now.</summary>
    bool MayLoseDisk { get; }

    /// <summary>The host has started a process.</summary>
    void StartIn(HostProcess process);

    /// <summary>The process has handled a message.</summary>
    void Observe();

    /// <summary>The process was killed.</summary>
    void OnKilled();

    /// <summary>The host, which is down, gets a blank disk.</summary>
    void LoseDisk();

    /// <summary>Returns the address of an actor; null if it belongs to none of these nodes.</summary>
    Endpoint? FindEndpoint(IActorRef actor);

    /// <summary>Returns the journal of a top-level actor.</summary>
    SimulatedDisk DiskOf(string actor);
}
