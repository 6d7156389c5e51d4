using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Leadership;

/// <summary>
/// The other nodes do not depose a leader that a majority hears: as long as a majority, which includes the leader, answers its
/// appends with no gap longer than half an election timeout, no node starts a campaign of a newer term (dissertation §4.2.3,
/// §9.6). The limit is half a timeout because clocks may run up to a tenth too fast. The check considers the time from the
/// pre-vote request to the campaign, because a grant from before the majority heard the leader may arrive late. A leader that
/// transfers its leadership is exempt.
/// </summary>
internal sealed class LeadersStay() : Check("leaders stay", "dissertation §4.2.3, §9.6, hazard 14")
{
    private readonly AppendRounds _rounds = new();
    private readonly PerNode<Memory> _memories = new();
    private readonly HashSet<Term> _transferred = [];

    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        switch (rpc)
        {
            case AppendEntries or InstallSnapshot: _rounds.OnSent(rpc, cluster.Now); break;
            case TimeoutNow: _transferred.Add(rpc.Term); break;
            case RequestPreVote request: _memories[sender].Asked(request, sender.State.Incarnation, cluster.Now); break;
            case AppendAccepted or AppendRejected or SnapshotReceived
                when _rounds.BeginOf(rpc) is { } begin && rpc.Term >= sender.State.Term:
                _memories[sender].Heard(rpc.Term, begin + (cluster.ShortestElectionTimeout / 2), cluster.Now);
                break;
        }
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        var after = change.After;
        if (!after.IsRunning) return;
        var memory = _memories[change.Node];
        if (after.Term > memory.HeardTerm) memory.HeardUntil = TimeSpan.Zero;
        if (after.Role == RaftRole.Leader && !change.LedThisTerm) memory.LeadsSince = cluster.Now;
        if (cluster.Settings.IsPreVoteOn && Campaigns.IsCampaign(change)) Compare(cluster, change.Node, memory);
    }

    private void Compare(ClusterView cluster, NodeView candidate, Memory memory)
    {
        var begin = memory.AskedSince(candidate.State) ?? cluster.Now;
        for (var i = 0; i < cluster.Nodes.Count; i++)
        {
            var leader = cluster.Nodes[i];
            if (leader.State is not { IsRunning: true, Role: RaftRole.Leader } || leader.State.Term >= candidate.State.Term)
                continue;
            if (_memories[leader].LeadsSince > begin || _transferred.Contains(leader.State.Term)) continue;
            Examine();
            var hearers = Hearers(cluster, leader, candidate, begin);
            if (hearers.IsQuorum)
                throw Violated(
                    $"{hearers} nodes, including itself, answered {leader}, the leader of term {leader.State.Term}, "
                        + $"without a gap from {begin} on",
                    $"{candidate} began a campaign of term {candidate.State.Term} at {cluster.Now}");
        }
    }

    /// <summary>Counts the leader and the nodes, without the candidate, that answered it in time throughout.</summary>
    private Agreement Hearers(ClusterView cluster, NodeView leader, NodeView candidate, TimeSpan begin) => Agreement.Of(
        cluster.MembersOf(leader),
        (Check: this, cluster, leader, candidate, begin),
        static (voter, s) => voter == s.leader.Id
            || (voter != s.candidate.Id && s.Check.Hears(s.cluster, voter, s.leader, s.begin)));

    private bool Hears(ClusterView cluster, NodeId node, NodeView leader, TimeSpan begin) =>
        _memories[cluster[node]] is var memory
        && memory.HeardTerm == leader.State.Term && memory.HeardSince <= begin && memory.HeardUntil >= cluster.Now;

    private sealed class Memory
    {
        private (int Incarnation, Term Term, long Number, TimeSpan At) _attempt;

        public TimeSpan LeadsSince { get; set; }

        public Term HeardTerm { get; private set; }

        public TimeSpan HeardSince { get; private set; }

        public TimeSpan HeardUntil { get; set; }

        public void Heard(Term term, TimeSpan until, TimeSpan now)
        {
            if (term != HeardTerm || now > HeardUntil) (HeardTerm, HeardSince, HeardUntil) = (term, now, until);
            else if (until > HeardUntil) HeardUntil = until;
        }

        public void Asked(RequestPreVote request, int incarnation, TimeSpan now)
        {
            if (_attempt.Incarnation != incarnation || _attempt.Number != request.Attempt)
                _attempt = (incarnation, request.Term, request.Attempt, now);
        }

        /// <summary>When the pre-vote that led to this candidacy began; null if there was none.</summary>
        public TimeSpan? AskedSince(NodeState candidate) =>
            _attempt.Incarnation == candidate.Incarnation && _attempt.Term.Next() == candidate.Term ? _attempt.At : null;
    }
}
