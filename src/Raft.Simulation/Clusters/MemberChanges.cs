using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Requests changes of the members, as an operator who looks at them first. Some requests are wrong or come too early, and the
/// leader refuses them.
/// </summary>
internal sealed class MemberChanges(SimulatedGroup group)
{
    /// <summary>Sends the request to a node that may not lead and does not answer an operator who is gone.</summary>
    /// <returns>An action that ends the fault.</returns>
    public Action Begin(Fault fault)
    {
        var (asked, node, other) = (group.Nodes[fault.Nodes[0]], group.Nodes[fault.Nodes[1]], group.Nodes[fault.Nodes[2]]);
        var change = Choose(node.View.Id, other.View.Id, fault.Strength);
        if (IsSafe(change))
        {
            group.Observer.OnNote(asked, $"an operator requests: {MessageDescription.Of(new ChangeMembers(change))}");
            asked.Supervisor?.Tell(new ChangeMembers(change), ActorRefs.NoSender);
        }

        return () => { };
    }

    /// <summary>
    /// Whether the cluster can go on if this node's disk loses data now. The members that lost data count for nothing until the
    /// others readmit them. While operators may remove one of the others at the same moment, one more must be left.
    /// </summary>
    public bool MayLoseData(SimulatedNode node)
    {
        // If all first members were blank, they would bootstrap another cluster, as their settings say. A single one listens.
        var first = group.Observer.Cluster.FirstMembers.VoterIds.Select(group.NodeOf);
        if (group.Growth is null && first.All(n => n == node || n.View.IsImpaired)) return false;
        foreach (var other in group.Nodes)
        {
            var members = group.Observer.Cluster.MembersOf(other.View);
            if (!CanLose(members.VoterIds, node) || !CanLose(members.OutgoingIds, node)) return false;

            // A learner may get its vote in this moment, and a cluster of one would then need it for a majority.
            if (group.Growth is not null && members.IsLearner(node.View.Id)
                && !CanLose([.. members.VoterIds, node.View.Id], node))
                return false;
        }

        return true;
    }

    private static MembersChange Choose(NodeId node, NodeId other, double draw) => draw switch
    {
        < 0.35 => MembersChange.Add(node),
        < 0.45 => MembersChange.AddLearner(node),
        < 0.55 => MembersChange.Promote(node),
        < 0.8 => MembersChange.Remove(node),
        _ => MembersChange.Replace(node, other),
    };

    /// <summary>
    /// Who removes a voter while others have lost their disks can end with too few that remember anything. An operator does not
    /// do that, and the leader can't always know.
    /// </summary>
    private bool IsSafe(MembersChange change)
    {
        if (change.Kind != MembersChangeKind.Remove) return true;
        var left = group.Observer.Cluster.CommittedMembers.VoterIds.Where(v => v != change.Node).ToArray();
        return 2 * left.Count(v => Remembers(group.NodeOf(v))) > left.Length;
    }

    /// <summary>
    /// Whether the others still count the node. A clone can write more to its journal than the node has, which then counts for
    /// nothing until it is readmitted. Nor does a node that restarts while its loss is still marked.
    /// </summary>
    private bool Remembers(SimulatedNode node) =>
        node.MarkedLoss is null && !node.View.IsImpaired && group.Clone?.WasCloned(node) != true;

    private bool CanLose(NodeId[] voters, SimulatedNode node)
    {
        if (!voters.Contains(node.View.Id)) return true;
        var sound = voters.Select(group.NodeOf).Count(v => v != node && Remembers(v) && !v.IsDamaged);
        return group.World.Options.MembersChange ? 2 * (sound - 1) > voters.Length - 1 : 2 * sound > voters.Length;
    }
}
