using Raft.Actors.Protocol;

namespace Raft.Actors.Membership;

/// <summary>
/// The steps of a change of the members (Raft §6, dissertation ch. 4). A new node is first a learner. Voters change in two steps:
/// the old and the new voters decide together, and when that is committed the old ones leave. Pure.
/// </summary>
internal static class MembersPlan
{
    /// <summary>The members remember so many of the nodes that an operator has removed.</summary>
    private const int MaxRemoved = 64;

    /// <summary>The first step of a change.</summary>
    /// <param name="current">The current members.</param>
    /// <param name="change">The change.</param>
    /// <param name="nonMember">The node to add, if it has contacted the leader.</param>
    /// <param name="maxMembers">The maximum number of voters and learners.</param>
    /// <returns>The next members, or why there are none.</returns>
    public static (ClusterConfiguration? Next, MembersRefused? Refused) Begin(
        ClusterConfiguration current,
        MembersChange change,
        ConfiguredMember? nonMember,
        int maxMembers = ClusterConfiguration.MaxMembers)
    {
        var node = change.Node;
        if (WhatGoesFirst(current, change) is { } first) return Refuse(MembersRefusal.Conflict, first);
        if (change.IfVoters is { } planned && planned != MembersChange.NamesOf(current.VoterIds))
            return Refuse(MembersRefusal.Conflict, $"The change was planned for other voters: the group has {current}.");
        var (next, refused) = change.Kind switch
        {
            MembersChangeKind.Remove => Remove(current, node),
            MembersChangeKind.Promote when !current.Contains(node) => Refuse(
                MembersRefusal.NoSuchNode, $"{node} is not a member: the group has {current}."),
            MembersChangeKind.Replace when change.Replaced is not { } replaced || !current.VoterIds.Contains(replaced) => Refuse(
                MembersRefusal.NoSuchNode,
                $"{change.Replaced} has no vote that {node} could take over: the group has {current}."),
            _ when current.VoterIds.Contains(node) => Refuse(MembersRefusal.Invalid, $"{node} already has a vote."),
            MembersChangeKind.Add or MembersChangeKind.AddLearner when current.Contains(node) => Refuse(
                MembersRefusal.Invalid, $"{node} is already a learner; promote it to give it a vote."),
            _ => Learn(current, change, current.Find(node) ?? nonMember, maxMembers),
        };
        return next is null
            ? (null, refused)
            : (new(next.Voters, next.Outgoing, next.Learners) { Removed = RemovedAfter(current, change) }, null);
    }

    /// <summary>Gives a learner its vote: from here on the old and the new voters decide together.</summary>
    public static ClusterConfiguration Promote(ClusterConfiguration current, ConfiguredMember learner) => new(
        [
            .. current.Voters.Where(v => v.Node != learner.Replaces),
            learner with { WillVote = false, Replaces = null, IsSpare = false },
        ],
        current.Voters,
        [.. current.Learners.Where(l => l.Node != learner.Node)])
    {
        Removed = current.Removed,
    };

    /// <summary>The new voters decide alone.</summary>
    public static ClusterConfiguration Leave(ClusterConfiguration current) =>
        new(current.Voters, [], current.Learners) { Removed = current.Removed };

    /// <summary>The only voter left continues, and the others get their votes one after the other.</summary>
    public static ClusterConfiguration Recover(Incarnation voter, IEnumerable<NodeId> others) => new(
        [new ConfiguredMember(voter.Node, voter.Journal, "")],
        [],
        [.. others.Select(node => new ConfiguredMember(node, Journal: 0, "") { WillVote = true })]);

    /// <summary>A node that the leader removed because it was gone may join again when it returns.</summary>
    private static NodeId[] RemovedAfter(ClusterConfiguration current, MembersChange change)
    {
        var leaving = change.Kind == MembersChangeKind.Remove ? change.Node
            : change.Kind == MembersChangeKind.Replace ? change.Replaced
            : null;
        var others = current.Removed.Where(node => node != change.Node && node != leaving);
        return leaving is { } removed && change is { IsByItself: false, IfVoters: null }
            ? [.. others.Append(removed).TakeLast(MaxRemoved)]
            : [.. others];
    }

    /// <summary>One change at a time: what is under way goes first. Its learner may be removed, which cancels it.</summary>
    private static string? WhatGoesFirst(ClusterConfiguration current, MembersChange change) =>
        current.IsJoint ? "The members are already changing; try again in a moment."
        : current.Candidate is { } learner
            && (change.Kind != MembersChangeKind.Remove || current.Find(change.Node) is not { WillVote: true })
            ? $"{learner.Node} has yet to catch up and get its vote; wait for it, or remove it."
        : null;

    private static (ClusterConfiguration? Next, MembersRefused? Refused) Remove(ClusterConfiguration current, NodeId node) =>
        !current.Contains(node) ? Refuse(MembersRefusal.NoSuchNode, $"{node} is not a member: the group has {current}.")
        : !current.VoterIds.Contains(node)
            ? (new(current.Voters, [], [.. current.Learners.Where(l => l.Node != node)]), null)
        : current.Voters.Count == 1
            ? Refuse(MembersRefusal.Invalid, $"{node} is the only voter, and a group needs one; replace it with another node.")
        : (new([.. current.Voters.Where(v => v.Node != node)], current.Voters, current.Learners), null);

    private static (ClusterConfiguration? Next, MembersRefused? Refused) Learn(
        ClusterConfiguration current, MembersChange change, ConfiguredMember? node, int maxMembers)
    {
        if (node is null)
            return Refuse(
                MembersRefusal.NoSuchNode,
                $"{change.Node} has not contacted the leader: start it with the addresses of the members, and try again.");
        if (current.All.Count >= maxMembers)
            return Refuse(MembersRefusal.Invalid, $"The group has {current.All.Count} members, which is the maximum.");
        var learner = node with
        {
            WillVote = change.Kind != MembersChangeKind.AddLearner,
            Replaces = change.Replaced,
            IsSpare = node.IsSpare || change.IsByItself,
        };
        return (new(current.Voters, [], [.. current.Learners.Where(l => l.Node != node.Node), learner]), null);
    }

    private static (ClusterConfiguration? Next, MembersRefused? Refused) Refuse(MembersRefusal refusal, string reason) =>
        (null, new MembersRefused(refusal, reason));
}
