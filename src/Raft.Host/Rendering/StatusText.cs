using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft status</c>.</summary>
internal static class StatusText
{
    private static readonly string[] Headings =
        ["NODE", "ROLE", "#TERM", "LEADER", "#COMMIT", "#APPLIED", "#LAST", "ADDRESS"];

    /// <summary>Writes the status of a node and its view of the cluster.</summary>
    public static void Write(TextWriter output, StatusAnswer node, ClusterAnswer cluster)
    {
        var leader = node.Role == "leader" ? "" : node.LeaderId is { } id ? $", led by {id}" : ", knows no leader";
        var vote = node.VotedFor is { } candidate ? $"voted for {candidate}" : "has not voted";
        var isLed = node.Role == "leader" || node.LeaderId is not null;
        Terminal.WriteLine(
            output,
            $"{node.NodeId} is {RoleText.Of(node)} in term {node.Term}{leader}, and {vote}",
            isLed ? Tone.Good : Tone.Warning);
        var learners = node.Learners.Count == 0 ? "" : $", learners {string.Join(", ", node.Learners.Select(Describe))}";
        output.WriteLine(
            $"cluster {node.ClusterId}, group {node.GroupId}, members "
            + string.Join(", ", node.Members.Select(m => m.NodeId).Order(StringComparer.Ordinal))
            + learners);
        output.WriteLine(
            $"log: last {node.LastLogIndex} of term {node.LastLogTerm}, on disk {node.DurableIndex}, "
            + $"snapshot {node.SnapshotIndex}");
        output.WriteLine($"committed {node.CommitIndex}, applied {node.LastApplied}");
        foreach (var remark in Remarks(node)) Terminal.WriteLine(output, remark, Tone.Warning);
        output.WriteLine();
        Terminal.WriteTable(output, Headings, cluster.Nodes.Select(n => Row(n, node.LeaderId)));
        foreach (var absent in cluster.Nodes.Where(n => n.Problem is not null))
            Terminal.WriteLine(output, Readable.Printable($"{absent.NodeId} is unavailable: {absent.Problem}"), Tone.Bad);
        foreach (var failing in cluster.Nodes.Where(n => n.Status?.LeaderWorkAlarm is not null))
            Terminal.WriteLine(output, Readable.Printable($"On {failing.NodeId}: {failing.Status!.LeaderWorkAlarm}"), Tone.Bad);
    }

    private static IEnumerable<string> Remarks(StatusAnswer node)
    {
        if (node.AwaitsReadmission)
            yield return "The node lost all or part of its journal. It follows, but does not vote until it is readmitted through "
                + "the log.";
        if (node.Removed)
            yield return $"The node was removed from the members and gets no more entries. Stop it, or add it again with raft "
                + $"members add {node.NodeId}.";
        else if (node.ChangingMembers)
            yield return "The members are changing. raft members shows the progress.";
    }

    private static string Describe(LearnerAnswer learner) =>
        learner.CaughtUpPercent is { } percent ? $"{learner.NodeId} ({percent} %)" : learner.NodeId;

    private static TableRow Row(ClusterNodeAnswer node, string? leader)
    {
        var name = node.NodeId == leader ? $"{node.NodeId} *" : node.NodeId;
        return node.Status is { } status
            ? new TableRow(
                node.NodeId == leader ? Tone.Good : Tone.Plain,
                name,
                RoleText.Of(status),
                status.Term,
                status.LeaderId ?? "none",
                status.CommitIndex,
                status.LastApplied,
                status.LastLogIndex,
                node.Address)
            : new TableRow(Tone.Bad, name, node.Reachable ? "unavailable" : "unreachable", "", "", "", "", "", node.Address);
    }
}
