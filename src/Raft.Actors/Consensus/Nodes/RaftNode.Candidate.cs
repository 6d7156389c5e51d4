using Akka.Actor;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.State;

namespace Raft.Actors.Nodes;

/// <summary>A node that hears no leader requests pre-votes (dissertation §9.6), then votes in a new term (Raft §5.2).</summary>
internal sealed partial class RaftNode
{
    /// <summary>
    /// Starts an election, unless the node must not win it: with a stalled disk it could not persist its own vote, before its
    /// readmission it must not vote, without a vote it is not to lead, without a state it can't, and a recovery may have
    /// replaced its cluster. In these cases it keeps waiting for a leader.
    /// </summary>
    private void OnElectionTimeout()
    {
        // A stale backup rescues a placed group without a majority. After a restart, no leader could say what is committed.
        if (_settings.IsPlacementOn && Leader is null) _state.SaveCommitIndex();
        if (_machine.IsLost) _handlers.Borrower.OnElectionTimeout();
        if (!_members.MayCampaign(CommitIndex))
        {
            WaitForLeader(why: null);
            if (!_members.Current.IsVoter(Id) || _members.IsToldRemoved || _members.AwaitsReadmission)
                _handlers.Membership.AnnouncePresence();
        }
        else if (_handlers.Growth.HoldsBack())
        {
            WaitForLeader(why: null);
            _handlers.Membership.AnnouncePresence();
        }
        else if (_machine.IsLost || !_settings.Attached.MayCampaign(Cluster)) WaitForLeader(why: null);
        else if (!_settings.IsPreVoteOn) BecomeCandidate();
        else if (_journal.IsStalled) WaitForLeader(Role == RaftRole.Follower ? null : "its disk is stalled");
        else BeginPreElection();
    }

    private void OnUndecided(VoteTally votes)
    {
        _handlers.MissingVoters.OnUndecided(votes);
        OnElectionTimeout();
    }

    public void WaitForLeader(string? why)
    {
        ResetElectionTimer();
        BecomeFollower(leader: null, why);
    }

    /// <summary>
    /// Pre-vote (dissertation §9.6): before it raises its term, a follower that hears no leader checks whether the other nodes
    /// would vote for it. So a node that was partitioned or slow does not depose a leader when it returns.
    /// </summary>
    private void BeginPreElection()
    {
        if (Leader is { } lost)
            Log.Info("{Node} term {Term}: has heard nothing from its leader {Leader}", Id, Term.Value, lost);
        ResetElectionTimer();
        var election = new PreElection(_context.Numbers.Next(), NewTally());
        Become(PreVoteBehaviour(election));
        var role = new RoleState(RaftRole.Follower)
        {
            Leave = _ => election.IsOver = true,
            PreVoteRounds = _state.Current.PreVoteRounds + 1,
        };
        Enter(role, leader: null, Role == RaftRole.Follower ? null : "the election was undecided");
        _journal.WhenTermDurable(() => RequestPreVotes(election));
        election.Votes.Grant(Id);
        DecidePreElection(election);
    }

    private VoteTally NewTally() => new(_members.Current.VoterIds, _members.Current.OutgoingIds);

    private void RequestPreVotes(PreElection election)
    {
        if (election.IsOver) return;
        var request = new RequestPreVote(Cluster, Id, Term, election.Attempt, _log.LastIndex, _log.LastTerm)
        {
            Journal = _send.Stamp,
        };
        foreach (var peer in _members.OtherVoters) _context.Peers[peer].Tell(request);
    }

    private UntypedReceive PreVoteBehaviour(PreElection election) => InRole(message => RequestingPreVotes(election, message));

    private bool RequestingPreVotes(PreElection election, object message)
    {
        switch (message)
        {
            case PreVoteGranted vote when vote.Attempt == election.Attempt && _members.Counts(vote):
                election.Votes.Grant(vote.From);
                DecidePreElection(election);
                return true;
            case PreVoteDenied vote when vote.Attempt == election.Attempt:
                election.Votes.Deny(vote.From);
                return true;
            case AppendEntries or InstallSnapshot when ((RaftRpc)message).Term == Term:
                BecomeFollower(leader: null, why: null).Invoke(message);
                return true;
            case ElectionTimeout: OnUndecided(election.Votes); return true;
            default: return false;
        }
    }

    private void DecidePreElection(PreElection election)
    {
        if (election.Votes.Outcome == Election.Won) BecomeCandidate();
    }

    /// <param name="isTransfer">Whether the leader requested the election with <see cref="TimeoutNow"/>.</param>
    private void BecomeCandidate(bool isTransfer = false)
    {
        _state.StartTerm(Term.Next(), votedFor: Id);
        ResetElectionTimer();
        var candidacy = new Candidacy(Term, NewTally(), isTransfer);
        Become(CandidateBehaviour(candidacy));
        Enter(
            new RoleState(RaftRole.Candidate) { Leave = leaving => CountElection(candidacy, leaving) },
            leader: null,
            Role == RaftRole.Leader ? "its transfer failed, and leases need a new term"
            : isTransfer ? "its leader is transferring leadership"
            : Role == RaftRole.Candidate ? "the election was undecided"
            : "no contact with a leader");
        _journal.WhenDurable(() => RequestVotes(candidacy));
    }

    private UntypedReceive CandidateBehaviour(Candidacy candidacy) => InRole(message => Campaigning(candidacy, message));

    private bool Campaigning(Candidacy candidacy, object message)
    {
        candidacy.IsTimeUp = message is ElectionTimeout;
        switch (message)
        {
            case VoteGranted vote when vote.Term == Term && _members.Counts(vote):
                candidacy.Votes.Grant(vote.From);
                DecideElection(candidacy);
                return true;
            case VoteDenied vote when vote.Term == Term:
                candidacy.Votes.Deny(vote.From);
                return true;
            case AppendEntries or InstallSnapshot when message is RaftRpc rpc && rpc.Term == Term:
                BecomeFollower(rpc.From, $"{rpc.From} leads").Invoke(message);
                return true;
            case ElectionTimeout when candidacy.HasRequestedVotes: OnUndecided(candidacy.Votes); return true;
            case ElectionTimeout: ResetElectionTimer(); return true;
            default: return false;
        }
    }

    /// <summary>The term and the node's own vote are durable: now the vote counts, and the node may request others.</summary>
    private void RequestVotes(Candidacy candidacy)
    {
        if (Role != RaftRole.Candidate || Term != candidacy.Term) return;
        candidacy.HasRequestedVotes = true;
        candidacy.Votes.Grant(Id);
        var request = new RequestVote(Cluster, Id, Term, _log.LastIndex, _log.LastTerm, candidacy.IsTransfer)
        {
            Journal = _send.Stamp,
        };
        foreach (var peer in _members.OtherVoters) _context.Peers[peer].Tell(request);
        DecideElection(candidacy);
    }

    private void DecideElection(Candidacy candidacy)
    {
        if (candidacy.Votes.Outcome == Election.Won)
            BecomeLeader($"{candidacy.Votes.Granted} of {candidacy.Votes.Voters} votes");
    }

    private void CountElection(Candidacy candidacy, Leaving leaving)
    {
        if (leaving == Leaving.Role) _context.Telemetry.ElectionOver(candidacy.Outcome);
    }

    /// <summary>
    /// The leader made this node its successor: it is up to date, so it campaigns without timeout and pre-vote.
    /// </summary>
    private void OnTimeoutNow(TimeoutNow now)
    {
        if (now.From == Leader && MayTakeOver) BecomeCandidate(isTransfer: true);
    }

    private bool MayTakeOver => !_journal.IsStalled && !_machine.IsLost && _members.MayCampaign(CommitIndex);

    /// <summary>The state of a pre-election.</summary>
    private sealed class PreElection(long attempt, VoteTally votes)
    {
        public long Attempt { get; } = attempt;

        public VoteTally Votes { get; } = votes;

        /// <summary>Whether the node has left the pre-election.</summary>
        public bool IsOver { get; set; }
    }

    /// <summary>The state of a candidate's election.</summary>
    private sealed class Candidacy(Term term, VoteTally votes, bool isTransfer)
    {
        public Term Term { get; } = term;

        public VoteTally Votes { get; } = votes;

        /// <summary>Whether the previous term's leader requested this election.</summary>
        public bool IsTransfer { get; } = isTransfer;

        /// <summary>Whether votes were requested, which waits until the candidate's own vote is durable.</summary>
        public bool HasRequestedVotes { get; set; }

        /// <summary>Whether the election timeout has elapsed.</summary>
        public bool IsTimeUp { get; set; }

        /// <summary>
        /// The outcome. A candidate that neither won nor timed out lost to another candidate or to a newer term.
        /// </summary>
        public Election Outcome => Votes.Outcome == Election.Won ? Election.Won : IsTimeUp ? Election.Undecided : Election.Lost;
    }
}
