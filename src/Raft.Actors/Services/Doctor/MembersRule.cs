using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Checks that all members take part, and how many more may fail.</summary>
internal static class MembersRule
{
    private static readonly Topic Subject = new("members");

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        var findings = facts.Members.Select(m => Look(facts, m)).OfType<Finding>().ToList();
        findings.AddRange(NonMembersRule.Check(facts));
        if (facts.Members.Count == 0) return findings;

        var well = facts.TakingPart.Count;
        if (NonMembersRule.Joint(facts) is { } joint) findings.Add(joint);
        else if (well >= facts.Majority && facts.Members.Count > 1) findings.Add(Tolerance(facts, well));
        if (facts.Members.Count == 1)
            findings.Add(Subject.Note(
                "The group has one member. While it is down, the group is unavailable.",
                "A group of three members tolerates the failure of one."));
        return findings;
    }

    private static Finding? Look(ClusterFacts facts, NodeId member) => facts.ViewOf(member) switch
    {
        null or { Node.Address: "", IsReachable: false } => Subject.About(member).Warning(
            $"The address of member {member} is unknown.",
            facts.UsesAkkaCluster
                ? $"It has not joined the Akka cluster since this process started. Start it, and check its {facts.Names.Seeds}."
                : $"The data of this node names it, and {facts.Names.Members} does not. Add it there, and start it."),
        { Down: { } down } => IsDown(down),
        { Status.AwaitsReadmission: true } => Subject.About(member).Warning(
            $"{member} lost all or part of its journal. It follows, but does not count towards a majority until it is "
            + "readmitted.",
            facts.Members.Count == 1
                ? "No other member can readmit it. Put its journal back, or follow docs/operate/lost-majority.md."
                : "The leader readmits it automatically, with a majority of the other members. Keep them running and do not "
                    + "delete their data."),
        { IsReachable: false } => Subject.About(member).Warning(
            $"{member} at {facts.ViewOf(member)!.Node.Address} does not respond"
            + $"{(facts.SeenFrom is { } from ? $" to {from}" : "")}.",
            "Check that its process is running; its log says why it stopped. See also the findings on connectivity. If it is "
            + "gone for good, start a new node and run "
            + (facts.IsPlaced ? $"raft drain {member}." : $"raft members replace {member} NEW.")),
        _ => null,
    };

    /// <summary>Reports an unavailable node.</summary>
    public static Finding IsDown(NodeDown down) => down.IsHalted
        ? Subject.About(down.NodeId).Problem(
            $"{down.NodeId} halted: {down.Reason.TrimEnd('.')}.",
            "It stays down until you remove the cause and start it again. See docs/operate/troubleshoot.md#a-node-has-halted.")
        : Subject.About(down.NodeId).Warning(
            $"{down.NodeId} is unavailable: {down.Reason.TrimEnd('.')}.",
            "It retries automatically, unless the reason asks for a step of yours. See its log for the failure.");

    private static Finding Tolerance(ClusterFacts facts, int well)
    {
        var spare = well - facts.Majority;
        var what = $"{well} of {facts.Members.Count} members take part, {facts.Majority} are needed";
        return spare > 0
            ? Subject.Ok($"{what}, so {spare} more may fail.")
            : Subject.Warning(
                $"{what}: one more failure stops writes.", "Start the missing members again, with their data.");
    }
}
