using Raft.Actors.Events;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Simulation.Checks.LostJournals;

/// <summary>
/// A node becomes leader only with a majority of votes from the journals that its own log names, and a leader commits by
/// counting only acknowledgements from such journals (docs/design/lost-journals.md). Votes and acknowledgements of a journal that
/// the log has replaced do not count.
/// </summary>
internal sealed class NamedJournalsCount() : Check("named journals count", "docs/design/lost-journals.md, hazard 23")
{
    private readonly PerNode<Heard> _heard = new();
    private readonly Dictionary<NodeId, long> _participants = [];

    /// <inheritdoc/>
    public override void OnEventWritten(ClusterView cluster, NodeView node, RaftEvent e)
    {
        if (e is not ClusterFormed formed) return;
        foreach (var participant in formed.Participants) _participants[participant.Node] = participant.Journal;
    }

    /// <inheritdoc/>
    public override void OnRpcDelivered(ClusterView cluster, NodeView receiver, NodeId sender, RaftRpc rpc)
    {
        if (rpc is not (VoteGranted or AppendAccepted or AppendRejected or SnapshotReceived)) return;
        var answer = (rpc.Term, sender, rpc.Journal.Number);
        var heard = _heard[receiver];
        if (rpc is VoteGranted)
        {
            heard.Votes.Add(answer);
            return;
        }

        // Entries that a journal received before it was readmitted are still in it afterwards.
        if (!rpc.Journal.AwaitsReadmission) heard.Counting.Add(answer);
        if (rpc is not AppendAccepted accepted) return;
        if (!heard.Matches.TryGetValue(answer, out var match) || match < accepted.MatchIndex)
            heard.Matches[answer] = accepted.MatchIndex;
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        var (before, after) = (change.Before, change.After);
        if (change.FirstChanged is { } first) _heard[change.Node].Read(change.Node.Log, first);
        if (after is not { IsRunning: true, Role: RaftRole.Leader }) return;
        if (!change.LedThisTerm) CompareVotes(cluster, change.Node);
        else if (after.CommitIndex > before.CommitIndex) CompareMatches(cluster, change);
    }

    private void CompareVotes(ClusterView cluster, NodeView leader)
    {
        Examine();
        var votes = Count(
            cluster.MembersOf(leader),
            leader,
            voter => _heard[leader].Votes.Contains((leader.State.Term, voter, Named(leader, voter))));
        if (!votes.IsQuorum)
            throw Violated(
                $"{votes} votes for {leader} in term {leader.State.Term} "
                    + "rest on journals that its log names",
                $"{leader} became leader of term {leader.State.Term}");
    }

    private void CompareMatches(ClusterView cluster, NodeChange change)
    {
        Examine();
        var (leader, term) = (change.Node, change.After.Term);
        Agreement Matching(ClusterConfiguration members, LogIndex entry) => Count(members, leader, follower =>
            (term, follower, Named(leader, follower)) is var answer && _heard[leader].Counting.Contains(answer)
            && _heard[leader].Matches.TryGetValue(answer, out var match) && match >= entry);
        if (LeaderCommits.WithoutQuorum(cluster, change, Matching) is var (index, matches))
            throw Violated(
                $"{matches} nodes acknowledged entry {index} on journals that the log of {leader} names",
                $"{leader} committed it in term {term}");
    }

    private static Agreement Count(ClusterConfiguration members, NodeView self, Func<NodeId, bool> counts) =>
        Agreement.Of(members, (self, counts), static (voter, s) => voter == s.self.Id || s.counts(voter));

    private long Named(NodeView node, NodeId member)
    {
        var named = _heard[node].Named;
        for (var i = named.Count - 1; i >= 0; i--)
        {
            if (named[i].Member.Node == member) return named[i].Member.Journal;
        }

        return _participants.GetValueOrDefault(member);
    }

    /// <summary>The messages that a node received, and the journals that its log names.</summary>
    private sealed class Heard
    {
        public List<(LogIndex Index, Incarnation Member)> Named { get; } = [];

        public void Read(RaftLog log, LogIndex first)
        {
            Named.RemoveAll(r => r.Index >= first);
            for (var index = first; index <= log.LastIndex; index = index.Next())
            {
                if (log[index].Kind == EntryKind.Readmission && Incarnation.Decode(log[index].Command.Span) is { } member)
                    Named.Add((index, member));
                else if (log[index].Kind == EntryKind.Configuration)
                    Named.AddRange(MembersCodec.Decode(log[index].Command)!.Incarnations.Select(m => (index, m)));
            }
        }

        public HashSet<(Term Term, NodeId Voter, long Journal)> Votes { get; } = [];

        public Dictionary<(Term Term, NodeId Follower, long Journal), LogIndex> Matches { get; } = [];

        /// <summary>The followers that said that their acknowledgements count.</summary>
        public HashSet<(Term Term, NodeId Follower, long Journal)> Counting { get; } = [];
    }
}
