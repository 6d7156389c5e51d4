using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Reports the alarms that the nodes have raised.</summary>
internal static class AlarmRule
{
    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        NodeStatus[] nodes = [.. facts.Nodes.Select(node => node.Status).OfType<NodeStatus>()];
        foreach (var node in nodes.Where(node => node.TamperAlarm is not null))
            yield return new Topic("tampering").About(node.NodeId).Problem(
                $"{node.NodeId} reports: {node.TamperAlarm}",
                $"Keep all data folders and the log of {node.NodeId}, which holds the evidence. Then follow docs/signed-log.md.");
        foreach (var finding in OfStateMachines(nodes)) yield return finding;
        foreach (var node in nodes.Where(node => node.LeaderWorkAlarm is not null))
            yield return new Topic("leader work").About(node.NodeId).Problem(
                $"On {node.NodeId}: {node.LeaderWorkAlarm}",
                $"The log of {node.NodeId} has the reason. A service that has thrown is retried. For a script, or a service that "
                + "does not end, mend the cause and restart the node.");
        foreach (var alarm in facts.OwnWorkAlarms)
            yield return new Topic("leader work").Problem(
                $"In this process, whose replica has moved away: {alarm}", "Make the work observe its token, and restart it.");
        foreach (var node in nodes.Where(node => node.SpaceAlarm is not null).DistinctBy(node => node.SpaceAlarm))
            yield return new Topic("space").About(node.NodeId).Problem(
                node.SpaceAlarm!,
                "Reads and deletions still work. Other writes resume automatically when the leader has space.");
    }

    /// <summary>All nodes report the same difference, so each text appears once.</summary>
    private static IEnumerable<Finding> OfStateMachines(NodeStatus[] nodes)
    {
        var subject = new Topic("state machine");
        const string Page = "docs/operate/state-machine.md";
        foreach (var node in nodes.Where(node => node.ApplyAlarm is not null))
            yield return subject.About(node.NodeId).Problem(
                node.ApplyAlarm!, $"Take the stack before a restart, and see {Page}.");
        foreach (var same in nodes.Where(node => node.DivergenceAlarm is not null).GroupBy(node => node.DivergenceAlarm!))
            yield return subject.About(same.FirstOrDefault(node => node.HasDiverged)?.NodeId).Problem(
                same.Key, $"Keep the data of all nodes, and follow {Page}.");
        var skipped = nodes.SelectMany(node => node.SkippedCommands).Distinct().Order().ToArray();
        if (skipped.Length > 0)
            yield return subject.Note(
                $"An operator had commands skipped. Their indexes: {string.Join(", ", skipped)}.",
                "Keep raft.skip-commands on all nodes, new ones included.");
    }
}
