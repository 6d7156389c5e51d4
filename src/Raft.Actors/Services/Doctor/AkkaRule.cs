using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>
/// Checks the Akka cluster, through which processes find each other: processes that are not members of the Raft group, duplicate
/// node names, and unreachable processes.
/// </summary>
internal static class AkkaRule
{
    private static readonly Topic Subject = new("akka cluster");

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        var findings = new List<Finding>();
        var ghosts = facts.Akka.Where(
            a => a is { IsReachable: true, NodeId: { } node } && facts.Members.Count > 0 && !IsKnown(facts, node));
        foreach (var ghost in ghosts)
            findings.Add(Subject.About(ghost.NodeId).Warning(
                $"{ghost.NodeId} at {ghost.Address} is in the Akka cluster but is not a member of the Raft group.",
                $"If it was started by mistake, for example with the wrong {facts.Names.NodeId} or {facts.Names.Data}, "
                + "stop it."));
        var names = facts.Akka.Where(a => a.NodeId is not null).GroupBy(a => a.NodeId!.Value);
        foreach (var twice in names.Where(g => g.Count(a => a.IsReachable) > 1))
            findings.Add(Subject.About(twice.Key).Problem(
                $"Several processes run as {twice.Key}: {Sentence.List(twice.Select(a => a.Address))}.",
                "Two processes with one node id can lose acknowledged writes. Stop all of them except the one with the right "
                + $"{facts.Names.Data}."));
        foreach (var absent in facts.Akka.Where(a => !a.IsReachable && !IsBack(facts, a)))
            findings.Add(Subject.About(absent.NodeId).Note(
                $"{(absent.NodeId is { } node ? $"{node} at " : "")}{absent.Address} ({string.Join(", ", absent.Roles)}) is "
                + "in the Akka cluster but is unreachable.",
                "Start it again. The cluster removes a process that is gone for good (see docs/operate/troubleshoot.md); until "
                + "then, others may take longer to join."));
        if (findings.Count == 0 && facts.Akka.Count > 0)
            findings.Add(Subject.Ok($"All {facts.Akka.Count} processes of the Akka cluster are reachable."));
        return findings;
    }

    /// <summary>Whether the node is a member, or <see cref="NonMembersRule"/> reports it.</summary>
    private static bool IsKnown(ClusterFacts facts, NodeId node) =>
        facts.Members.Contains(node) || facts.Newest!.Learners.Any(l => l.NodeId == node)
        || facts.ViewOf(node) is { Down: not null } or { Status.IsRemoved: true };

    private static bool IsBack(ClusterFacts facts, AkkaMember absent) =>
        absent.NodeId is { } node && facts.Akka.Any(a => a.NodeId == node && a.IsReachable);
}
