using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Clusters;

/// <summary>The part of a process that follows the catalogue, and starts and stops its replicas.</summary>
internal interface ICatalogProcess
{
    /// <summary>The process has made a step.</summary>
    void Observe();

    /// <summary>Returns the nodes that the process's clients of a group ask, by its own copy of the catalogue.</summary>
    IReadOnlyList<IActorRef> ContactsOf(SimulatedGroup group);

    /// <summary>Returns the cluster that those clients believe.</summary>
    OwnCluster ClusterOf(SimulatedGroup group);

    /// <summary>Returns whether its node of the system group may campaign. Other nodes get that with their settings.</summary>
    bool MayCampaign(SimulatedGroup group, ClusterId cluster);

    /// <summary>Answers a message for a group of which the process has no replica.</summary>
    void Redirect(SimulatedGroup group, object message, IActorRef requester, IActorRef supervisor);
}
