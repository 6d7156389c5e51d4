using Raft.Actors.Catalog;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// What is left to do for a group, by its placement and its members alone. So any planner continues any move. Pure.
/// </summary>
/// <param name="Change">What to ask of the group's leader; null for nothing.</param>
/// <param name="Record">What to record in the catalogue; null for nothing.</param>
internal sealed record MoveStep(MembersChange? Change = null, GroupPlacement? Record = null)
{
    /// <param name="placement">What the catalogue says; null for nothing.</param>
    /// <param name="leader">The status of the group's leader, which a majority has confirmed.</param>
    /// <param name="replicas">How many voters the group should have.</param>
    /// <param name="givesUp">Whether the move is cancelled, unless its receiver has its vote.</param>
    public static MoveStep Next(GroupPlacement? placement, NodeStatus leader, int replicas, bool givesUp)
    {
        if (placement?.ClusterId()?.Supersedes(leader.ClusterId) == true) return new MoveStep();
        string[] voters = [.. leader.Members.Select(member => member.NodeId.Value)];
        var move = givesUp ? null : placement?.Move;
        if (leader.Members.Any(member => member.Phase != MemberPhase.Stable)) return new MoveStep();
        if (leader.Learners.OrderByDescending(l => l.WillVote).FirstOrDefault(l => !l.WillVote || l.NodeId.Value != move?.To)
            is { } unwanted)
            return Ask(MembersChange.Remove(unwanted.NodeId), leader);
        if (leader.IsChangingMembers) return new MoveStep();
        if (move is not null && ChangeFor(move, leader, voters, replicas) is { } change) return Ask(change, leader);
        var isRecorded = placement is { Move: null } && placement.Cluster == leader.ClusterId.Value
            && placement.Voters.ToHashSet().SetEquals(voters);
        return new MoveStep(
            Record: isRecorded ? null : new GroupPlacement(voters, placement?.Version ?? 0) { Cluster = leader.ClusterId.Value });
    }

    /// <summary>Returns a change that the leader makes only while it has the voters of this status.</summary>
    public static MoveStep Ask(MembersChange change, NodeStatus leader) =>
        new(change with { IfVoters = MembersChange.NamesOf(leader.Members.Select(member => member.NodeId)) });

    /// <summary>Returns the voters that a leader can't count on.</summary>
    public static string[] AbsentIn(NodeStatus leader) =>
    [
        .. leader.Followers.Where(follower => !follower.TakesPart && leader.Members.Any(m => m.NodeId == follower.NodeId))
            .Select(follower => follower.NodeId.Value),
    ];

    /// <summary>A removal was planned some time ago, so it is made only if the group can still spare the voter.</summary>
    private static MembersChange? ChangeFor(ReplicaMove move, NodeStatus leader, string[] voters, int replicas)
    {
        var from = move.From is { } name && voters.Contains(name) ? new NodeId(name) : (NodeId?)null;
        if (move.To is { } to)
            return voters.Contains(to) ? null
                : from is { } replaced ? MembersChange.Replace(replaced, new NodeId(to))
                : MembersChange.Add(new NodeId(to));
        var absent = AbsentIn(leader);
        return from is { } spared && voters.Length > replicas && (absent.Length == 0 || absent.Contains(spared.Value))
            ? MembersChange.Remove(spared)
            : null;
    }
}
