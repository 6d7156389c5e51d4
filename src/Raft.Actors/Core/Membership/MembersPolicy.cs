using Raft.Actors.Protocol;

namespace Raft.Actors.Membership;

/// <summary>
/// Which change of the members a leader begins by itself: it adds nodes that ask for it, and gives the votes of nodes that are
/// gone to others. Pure.
/// </summary>
/// <param name="MinVoters">The leader removes no voter without a successor if fewer than this number would be left.</param>
/// <param name="MaxVoters">Nodes that join by themselves get a vote up to this number of voters; the others are spares.</param>
/// <param name="DeadNodeTimeout">A node that has been silent for longer is gone; zero if no node counts as gone.</param>
internal sealed record MembersPolicy(int MinVoters, int MaxVoters, TimeSpan DeadNodeTimeout)
{
    /// <summary>Why nobody else may change the members of a placed group, or of the system group beside it.</summary>
    public const string LeftToPlanner =
        "With placement, the planner chooses the members: start a process to add it, or drain one to remove it.";

    /// <summary>Whether a planner gives and takes the votes. Then nodes only join, as learners.</summary>
    public bool IsPlanned { get; init; }

    /// <summary>Returns the next change; null if there is nothing to do.</summary>
    /// <param name="members">The members. Of a change that is under way, only a learner that is gone is given up.</param>
    /// <param name="joining">A node that asks to be added; null if there is none.</param>
    /// <param name="silence">How long a member has been silent.</param>
    public MembersChange? Next(ClusterConfiguration members, NodeId? joining, Func<NodeId, TimeSpan> silence)
    {
        bool IsGone(ConfiguredMember member) => DeadNodeTimeout > TimeSpan.Zero && silence(member.Node) > DeadNodeTimeout;
        if (IsPlanned) return joining is { } asking ? MembersChange.AddLearner(asking) : null;
        if (members.Candidate is { } candidate)
            return candidate.IsSpare && IsGone(candidate) ? MembersChange.Remove(candidate.Node) : null;
        var spare = members.Learners.FirstOrDefault(l => l.IsSpare && !IsGone(l));
        var gone = members.Voters.FirstOrDefault(IsGone);
        var isFull = members.Voters.Count >= MaxVoters;
        return gone is not null && spare is not null ? MembersChange.Replace(gone.Node, spare.Node)
            : gone is not null && members.Voters.Count > MinVoters ? MembersChange.Remove(gone.Node)
            : members.Learners.FirstOrDefault(l => l.IsSpare && IsGone(l)) is { } lost ? MembersChange.Remove(lost.Node)
            : spare is not null && !isFull ? MembersChange.Promote(spare.Node)
            : joining is not { } node ? null
            : (isFull ? MembersChange.AddLearner(node) : MembersChange.Add(node)) with { IsByItself = true };
    }
}
