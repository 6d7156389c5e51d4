using Raft.Actors.Protocol;

namespace Raft.Actors.Quorums;

/// <summary>The state of an election.</summary>
internal enum Election
{
    /// <summary>Neither a majority of votes nor of denials yet.</summary>
    Undecided = 0,

    /// <summary>A majority of the voters voted for the candidate.</summary>
    Won = 1,

    /// <summary>A majority of the voters denied the candidate their vote.</summary>
    Lost = 2,
}

/// <summary>
/// The votes of one election (Raft §5.2). Answers are counted per voter, so a duplicate counts once, and an answer from a
/// stranger does not count. While the voters change, the candidate needs a majority of the old and of the new ones (§6).
/// </summary>
/// <param name="voters">The voters.</param>
/// <param name="outgoing">The old voters while they still decide; otherwise empty.</param>
internal sealed class VoteTally(IReadOnlyCollection<NodeId> voters, params IReadOnlyCollection<NodeId> outgoing)
{
    private readonly HashSet<NodeId> _granted = [];
    private readonly HashSet<NodeId> _denied = [];

    /// <summary>Granted votes.</summary>
    public int Granted => _granted.Count;

    /// <summary>Number of voters, the old ones included.</summary>
    public int Voters => voters.Count + outgoing.Count(o => !voters.Contains(o));

    /// <summary>The state of the election.</summary>
    public Election Outcome => outgoing.Count == 0 ? OutcomeAmong(voters) : (OutcomeAmong(voters), OutcomeAmong(outgoing)) switch
    {
        (Election.Won, Election.Won) => Election.Won,
        (Election.Lost, _) or (_, Election.Lost) => Election.Lost,
        _ => Election.Undecided,
    };

    /// <summary>The voters that have not answered, if the others are no majority; otherwise none.</summary>
    public IReadOnlyList<NodeId> Missing =>
        [.. MissingAmong(voters).Union(MissingAmong(outgoing)).OrderBy(one => one.Value, StringComparer.Ordinal)];

    /// <summary>Counts a vote. A voter's first answer is final.</summary>
    public void Grant(NodeId voter)
    {
        if (IsVoter(voter) && !_denied.Contains(voter)) _granted.Add(voter);
    }

    /// <summary>Counts a denial. A voter's first answer is final.</summary>
    public void Deny(NodeId voter)
    {
        if (IsVoter(voter) && !_granted.Contains(voter)) _denied.Add(voter);
    }

    private bool IsVoter(NodeId node) => voters.Contains(node) || outgoing.Contains(node);

    private NodeId[] MissingAmong(IReadOnlyCollection<NodeId> set)
    {
        NodeId[] silent = [.. set.Except(_granted).Except(_denied)];
        return silent.Length > 0 && set.Count - silent.Length < Majority.Of(set.Count) ? silent : [];
    }

    private Election OutcomeAmong(IReadOnlyCollection<NodeId> set) =>
        set.Count(_granted.Contains) >= Majority.Of(set.Count) ? Election.Won
        : set.Count - set.Count(_denied.Contains) < Majority.Of(set.Count) ? Election.Lost
        : Election.Undecided;
}
