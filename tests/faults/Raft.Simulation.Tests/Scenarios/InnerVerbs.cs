using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Scenarios;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Verbs that need the inside of a cluster.</summary>
internal static class InnerVerbs
{
    /// <summary>From now on, state machines may diverge, throw and skip commands.</summary>
    public static FaultyStateMachines AllowFaultyStateMachines(this SimulatedCluster cluster) =>
        new(cluster, cluster.Group, cluster.Client);

    /// <summary>Sends a message to the supervisors of running nodes, as their own processes do.</summary>
    public static void TellSupervisors(this SimulatedCluster cluster, string nodes, object message)
    {
        foreach (var node in nodes.Split(' '))
            cluster.Group.NodeOf(new NodeId(node)).Supervisor!.Tell(message, ActorRefs.NoSender);
        cluster.Settle();
    }

    /// <summary>Restarts a member with settings that name the outsiders as members too.</summary>
    public static void RestartWithAllAsMembers(this SimulatedCluster cluster, string name)
    {
        cluster.Crash(name);
        var node = cluster.Group.NodeOf(new NodeId(name));
        node.Reconfigure(SimulatedSettings.Of(cluster.Group.Nodes.Count, "")[node.Number]);
        cluster.Start(name);
    }
}
