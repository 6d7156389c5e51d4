using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Reports the alarms that the nodes have raised.</summary>
internal static class AlarmRule
{
    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        NodeStatus[] nodes = [.. facts.Nodes.Select(node => node.Status).OfType<NodeStatus>()];
        foreach (var node in nodes.Where(node => node.TamperAlarm is not null))
            yield return new Finding(
                Severity.Problem,
                "tampering",
                node.NodeId,
                $"{node.NodeId} reports: {node.TamperAlarm}",
                $"Keep all data folders and the log of {node.NodeId}, which holds the evidence. Then follow docs/signed-log.md.");
        foreach (var node in nodes.Where(node => node.SpaceAlarm is not null).DistinctBy(node => node.SpaceAlarm))
            yield return new Finding(
                Severity.Problem,
                "space",
                node.NodeId,
                node.SpaceAlarm!,
                "Reads and deletions still work. Other writes resume automatically when the leader has space.");
    }
}
