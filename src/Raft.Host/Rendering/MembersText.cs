using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft members</c>.</summary>
internal static class MembersText
{
    private static readonly string[] Headings =
        ["NODE", "MEMBER", "ROLE", "#TERM", "#BEHIND", "HEARD", "ADDRESS", "AKKA", "AKKA ROLES"];

    private static readonly string[] OtherHeadings = ["OTHER PROCESS", "AKKA", "AKKA ROLES"];

    /// <summary>Writes the members, the nodes that are not members, and the other processes.</summary>
    public static void Write(TextWriter output, MembersAnswer members, bool isPlaced = false)
    {
        Terminal.WriteTable(output, Headings, members.Nodes.Select(n => Row(n, members.LeaderId)));
        foreach (var absent in members.Nodes.Where(n => n.Problem is not null && n.Membership != MembershipName.Waiting))
            Terminal.WriteLine(output, Readable.Printable($"{absent.NodeId} is unavailable: {absent.Problem}"), Tone.Bad);
        if (members.LeaderId is null) Terminal.WriteLine(
            output, "There is no leader. Run raft doctor to find out why.", Tone.Bad);
        foreach (var node in members.Nodes)
        {
            if (RemarkOf(node, isPlaced) is { } remark) Terminal.WriteLine(output, remark, Tone.Warning);
        }

        if (members.Others.Count == 0) return;
        output.WriteLine();
        Terminal.WriteTable(output, OtherHeadings, members.Others.Select(o => new TableRow(
            o.Reachable ? Tone.Plain : Tone.Bad, o.Address, StatusOf(o), string.Join(", ", o.Roles))));
    }

    /// <summary>Describes how far a change of the members is; empty if it is unknown.</summary>
    /// <param name="members">The members.</param>
    /// <param name="node">The node that gets or loses its membership.</param>
    public static string Progress(MembersAnswer members, string node) =>
        members.Nodes.FirstOrDefault(n => n.NodeId == node) switch
        {
            { Learner.Reached: false } => $"{node} does not respond to the leader.",
            { Learner.CaughtUpPercent: { } percent } => $"{node} is catching up: {percent} %",
            _ when members.Changing is true => "The old and the new voters decide together.",
            _ => "",
        };

    /// <summary>Describes the result of a completed change of the members.</summary>
    /// <param name="members">The members.</param>
    /// <param name="node">The node that got or lost its membership.</param>
    public static string Done(MembersAnswer members, string node)
    {
        var what = members.Nodes.FirstOrDefault(n => n.NodeId == node)?.Membership switch
        {
            MembershipName.Voter => "has a vote",
            MembershipName.Learner => "is a learner: it follows without a vote",
            _ => "is no longer a member",
        };
        var voters = members.Nodes.Where(n => n.Membership == MembershipName.Voter).Select(n => n.NodeId);
        return $"{node} {what}. The voters are {string.Join(", ", voters)}.";
    }

    private static string? RemarkOf(MemberViewAnswer node, bool isPlaced) => node switch
    {
        { Membership: MembershipName.Joining or MembershipName.Leaving } =>
            $"{node.NodeId} is {node.Membership}: the old and the new voters decide together.",
        { Learner: { WillVote: true, Replaces: { } old } } => $"{node.NodeId} takes the place of {old} once it has caught up.",
        { Learner.WillVote: true } => $"{node.NodeId} gets a vote once it has caught up.",
        { HasVote: false } when isPlaced => $"{node.NodeId} has no vote here. The planner gives the votes: see raft placement.",
        { Learner: not null } => $"{node.NodeId} is a learner. raft members promote {node.NodeId} gives it a vote.",
        { Membership: MembershipName.Waiting } =>
            $"{node.NodeId} is not a member of the group. raft members add {node.NodeId} adds it.",
        { Membership: MembershipName.Removed } =>
            $"{node.NodeId} was removed from the group. Stop it, or add it again with raft members add {node.NodeId}.",
        { Membership: MembershipName.None } => $"{node.NodeId} is not a member of the group.",
        _ => null,
    };

    private static TableRow Row(MemberViewAnswer node, string? leader) => new(
        node.NodeId == leader ? Tone.Good
        : node.Membership == MembershipName.Waiting ? Tone.Warning
        : !node.Reachable || node.Role is null ? Tone.Bad
        : node.Membership == MembershipName.Voter ? Tone.Plain
        : Tone.Warning,
        node.NodeId == leader ? $"{node.NodeId} *" : node.NodeId,
        node.Learner?.CaughtUpPercent is { } percent ? $"{node.Membership}, {percent} %" : node.Membership,
        node.Membership == MembershipName.Waiting ? "" : node.Role ?? (node.Reachable ? "unavailable" : "unreachable"),
        node.Term,
        node.Behind,
        node.LastHeardMs switch
        {
            null => "never",
            0 => "now",
            var ms => $"{Readable.Duration(TimeSpan.FromMilliseconds(ms.Value))} ago",
        },
        node.Address ?? "unknown",
        node.Akka is { } akka ? StatusOf(akka) : "missing",
        node.Akka is { } process ? string.Join(", ", process.Roles) : "");

    private static string StatusOf(AkkaMemberAnswer process) =>
        process.Reachable ? process.Status : $"{process.Status}, unreachable";
}
