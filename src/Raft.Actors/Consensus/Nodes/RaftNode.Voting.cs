using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Nodes;

/// <summary>Terms, votes and pre-votes, which a node handles the same way in every role.</summary>
internal sealed partial class RaftNode
{
    /// <summary>
    /// Leader stickiness (dissertation §4.2.3, §9.6): whether this node leads or has heard its leader within the shortest
    /// election timeout. Then it does not help to depose that leader.
    /// </summary>
    private bool HearsLeader => _settings.IsPreVoteOn
        && (Role == RaftRole.Leader || _election.IsLeaderHeard(Now));

    /// <summary>
    /// Whether this node adopts a newer term. It ignores the term of a pre-vote or a request for a state, and that of a candidate
    /// while it hears a leader, unless the leader itself requested the election (dissertation §4.2.3, §9.6). A node that was
    /// removed ends no leader's term by its answers.
    /// </summary>
    private bool Binds(RaftRpc rpc) => rpc switch
    {
        RequestPreVote or RequestState or RequestCommitted => false,
        RequestVote { IsTransfer: false } => !HearsLeader,
        AppendOutdated => _members.Current.Contains(rpc.From),
        _ => true,
    };

    /// <summary>
    /// A newer term ends every role (Raft §5.1). A follower's election timer runs on: only its leader and a vote that it grants
    /// reset it (§5.2). Otherwise a candidate with an outdated log could delay the election of others forever.
    /// </summary>
    /// <returns>The follower's behaviour.</returns>
    private UntypedReceive AdoptTerm(RaftRpc rpc)
    {
        _state.StartTerm(rpc.Term, votedFor: null);
        if (Role != RaftRole.Follower) ResetElectionTimer();
        return BecomeFollower(leader: null, Role == RaftRole.Follower ? null : $"{rpc.From} is in term {rpc.Term}");
    }

    /// <summary>
    /// Grants one vote per term, to a candidate whose log is up to date (Raft §5.2, §5.4.1), and none while a leader is heard
    /// (dissertation §4.2.3).
    /// </summary>
    private void OnRequestVote(RequestVote request)
    {
        VoteDenial? denial =
            request.Term < Term ? VoteDenial.StaleTerm
            : request.Term > Term || (!request.IsTransfer && HearsLeader) ? VoteDenial.LeaderIsKnown
            : VotedFor is { } other && other != request.From ? VoteDenial.AlreadyVoted
            : _members.AwaitsReadmission ? VoteDenial.AwaitsReadmission
            : !_log.IsNoNewerThan(request.LastLogIndex, request.LastLogTerm) ? VoteDenial.LogNotUpToDate
            : null;
        if (denial is { } reason)
        {
            _send.WhenDurable(Sender, new VoteDenied(Cluster, Id, Term, reason));
            return;
        }

        if (VotedFor is null) _state.StartTerm(Term, request.From);
        ResetElectionTimer();

        // A node that voted for another ends its own pre-election.
        if (Role == RaftRole.Follower) BecomeFollower(Leader, why: null);
        _send.WhenDurable(Sender, new VoteGranted(Cluster, Id, Term));
    }

    /// <summary>Whether this node would grant a vote. The answer does not bind the node, so nothing is written.</summary>
    private void OnRequestPreVote(RequestPreVote request)
    {
        VoteDenial? denial =
            request.Term < Term ? VoteDenial.StaleTerm
            : HearsLeader ? VoteDenial.LeaderIsKnown
            : _members.AwaitsReadmission ? VoteDenial.AwaitsReadmission
            : !_log.IsNoNewerThan(request.LastLogIndex, request.LastLogTerm) ? VoteDenial.LogNotUpToDate
            : null;
        _send.WhenTermDurable(Sender, denial is { } reason
            ? new PreVoteDenied(Cluster, Id, Term, request.Attempt, reason)
            : new PreVoteGranted(Cluster, Id, Term, request.Attempt));
    }
}
