using Raft.Actors.Membership;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>
/// A cluster that begins with one node, where the settings of every node let it bootstrap a cluster alone. A blank node that
/// reaches nobody is right to do so (docs/design/bootstrap.md). So its seed nodes answer only while it can reach a node of the
/// cluster, and then it must not bootstrap another, whatever happens to its own process and disk.
/// </summary>
internal sealed class GrowthFromOne(SimulatedGroup group)
{
    /// <summary>Probabilities of faults are added and subtracted, which leaves a rounding error.</summary>
    private const double Never = 1e-9;

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(100);

    public Discovery DiscoveryOf(NodeMachine blank)
    {
        var isFounder = blank == group.Nodes[0] && group.Nodes.All(node => node.View.Disk.Cluster is null);
        return isFounder || group.Nodes.Any(other => Answers(other, blank)) ? Discovery.Open : Discovery.AskingSeeds;
    }

    private bool Answers(SimulatedNode other, NodeMachine blank) =>
        other.Settings.NodeId != blank.Settings.NodeId && group.Knows(blank, other)
        && other is { View.State.IsRunning: true, Process.IsPaused: false }
        && other.Disk.Trouble is { Failures: < Never, Rejections: < Never, FalseFailures: < Never } disk
        && disk.StalledUntil <= group.Loop.Now
        && IsSound(group.Network[blank, other]) && IsSound(group.Network[other, blank]);

    private bool IsSound(Link link) =>
        link is { Cuts: 0, Loss: < Never, Delay: < Never } && link.LastArrival < group.Loop.Now + Soon;
}
