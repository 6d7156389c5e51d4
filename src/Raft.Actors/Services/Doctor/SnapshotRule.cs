using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Checks that the nodes can take snapshots; without them logs and journals grow.</summary>
internal static class SnapshotRule
{
    public static IEnumerable<Finding> Check(ClusterFacts facts) => facts.Nodes
        .Select(node => node.Status).OfType<NodeStatus>().Where(status => status.SnapshotProblem is not null).Select(FindingOf);

    private static Finding FindingOf(NodeStatus status)
    {
        var subject = new Topic("snapshots").About(status.NodeId);
        if (status.HasUnwritableState)
            return subject.Problem(
                status.SnapshotProblem!,
                "Nothing is lost, but the log grows and backups fail. Deploy a state machine that can write its state.");
        return subject.Warning(
            status.SnapshotProblem!,
            status is { HasLostState: true, StoreAhead: not null }
                ? "Its journal and its state store don't belong together. If no other node sends it a state, put back the "
                    + "right files: see docs/operate/troubleshoot.md#a-state-store-is-lost."
                : status.HasLostState
                ? "Another node sends it. Restart no other node until then, and check the disk if the store was damaged."
                : $"{status.NodeId} will try again. Until it succeeds, its log and its journal grow. See its log for details.");
    }
}
