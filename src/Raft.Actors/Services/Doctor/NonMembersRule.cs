using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>
/// Reports the nodes without a vote – learners, removed nodes, and nodes that wait outside – and a change of the voters.
/// </summary>
internal static class NonMembersRule
{
    private static readonly Topic Subject = new("members");

    /// <summary>Returns a finding for each node without a vote.</summary>
    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        var learners = facts.Newest?.Learners ?? [];
        var findings = learners.Select(OfLearner).Concat(
            from seen in facts.Nodes
            let node = seen.Node.NodeId
            where !facts.Members.Contains(node) && learners.All(l => l.NodeId != node)
            select seen switch
            {
                { Down: { IsHalted: false } down } when facts.Members.Count > 0 => Waits(down),
                { Down: { } down } => MembersRule.IsDown(down),
                { Status.IsRemoved: true } => WasRemoved(node),
                _ => null,
            }
            into finding
            where finding is not null
            select finding);
        return facts.IsPlaced ? findings.Select(LeftToPlanner) : findings;
    }

    /// <summary>Reports that the old and the new voters decide together (Raft §6); null if they don't.</summary>
    public static Finding? Joint(ClusterFacts facts)
    {
        var members = facts.Newest?.Members ?? [];
        if (members.All(m => m.Phase == MemberPhase.Stable)) return null;
        var isStuck = new[] { MemberPhase.Joining, MemberPhase.Leaving }.Any(absent =>
        {
            var voters = members.Where(m => m.Phase != absent).Select(m => m.NodeId).ToArray();
            return voters.Count(facts.TakingPart.Contains) < Quorums.Majority.Of(voters.Length);
        });
        return Subject.Report(
            isStuck ? Severity.Problem : Severity.Note,
            $"The voters are changing: {Sentence.List(members.Where(m => m.Phase != MemberPhase.Stable).Select(Describe))}. "
            + "Until this is done, a majority of the old and one of the new voters is needed.",
            isStuck
                ? "One of them is missing, so writes wait. Start the voters that don't respond, with their data."
                : "This takes a moment. If it persists, see the other findings.");
    }

    private static Finding LeftToPlanner(Finding finding) => finding.Severity is Severity.Note or Severity.Warning
        ? finding with { Advice = "The planner adds and removes members. raft placement shows the processes and the moves." }
        : finding;

    private static string Describe(MemberStatus member) =>
        $"{member.NodeId} {(member.Phase == MemberPhase.Joining ? "joins" : "leaves")}";

    private static Finding OfLearner(LearnerStatus learner) => learner switch
    {
        { IsReached: false } => Subject.About(learner.NodeId).Warning(
            $"The learner {learner.NodeId} does not respond to the leader.",
            $"Check that its process is running. If it is gone for good, run raft members remove {learner.NodeId}."),
        { WillVote: true } => Subject.About(learner.NodeId).Note(
            $"{learner.NodeId} is a learner that gets a vote once it has caught up"
            + $"{(learner.CaughtUpPercent is { } percent ? $"; it has {percent} %" : "")}.",
            $"raft members shows the progress; raft members remove {learner.NodeId} cancels the change."),
        _ => Subject.About(learner.NodeId).Ok($"{learner.NodeId} is a learner: it follows without a vote."),
    };

    private static Finding Waits(NodeDown node) => Subject.About(node.NodeId).Note(
        $"{node.NodeId} is not a member of the group: {node.Reason.TrimEnd('.')}.",
        $"To add it, run raft members add {node.NodeId}. If it was started by mistake, stop it.");

    private static Finding WasRemoved(NodeId node) => Subject.About(node).Note(
        $"{node} was removed from the group and gets no more entries.",
        $"Stop it, or add it again with raft members add {node}.");
}
