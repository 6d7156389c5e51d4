using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Sessions;

namespace Raft.Actors.Nodes;

/// <summary>How a leader answers reads without writing to the log (Raft §8, dissertation §6.4, docs/design/reads.md).</summary>
internal sealed partial class RaftNode
{
    /// <summary>
    /// Linearizable reads (Raft §8, dissertation §6.4): no read appends to the log. One heartbeat round for all waiting reads
    /// confirms that this node still leads; then the state machine answers.
    /// </summary>
    private void OnClientQuery(LeaderState leader, ClientQuery query)
    {
        Admit(query, leader.Reads.TryAdd);
        BeginReadRound(leader);
    }

    private void OnLeaseQuery(LeaderState leader, ClientQuery query)
    {
        if (!_settings.AreLeaseReadsOn) RefuseLease(query);
        else if (HasLease(leader)) AnswerNow(query);
        else OnClientQuery(leader, query);
    }

    private void RefuseLease(ClientQuery query)
    {
        const string Reason = "Lease reads are off. Use linearizable reads, or set raft.lease-reads = on.";
        Answer(new ClientReplies([.. query.Queries.Select(q => new RequestRefused(q.RequestId, Reason))]));
    }

    /// <summary>
    /// Lease reads (dissertation §6.4.1): after a majority heard this leader, none of those nodes votes for another one before
    /// its shortest election timeout has elapsed, so no other leader exists. Nodes with a shorter timeout than the leader, or
    /// without pre-votes, don't count. A follower that gets TimeoutNow campaigns at once, whenever the message arrives; so there
    /// is no lease in the rest of the term.
    /// </summary>
    private bool HasLease(LeaderState leader) =>
        _commitIndex >= leader.FirstIndexOfTerm
        && !leader.HasSentTimeoutNow
        && leader.Lease.ConfirmedAt is { } sentAt
        && Now - sentAt < _settings.Lease;

    /// <summary>
    /// A transfer that failed leaves no lease for the rest of the term. Work would wait for ever, so the leader takes the place
    /// of its successor and is elected for the next term, in which a late TimeoutNow means nothing.
    /// </summary>
    private void OnLeaseLeadership(LeaderState leader)
    {
        Answer(Lease(leader));
        if (leader.HasSentTimeoutNow && !_transfer.IsUnderWay && leader.HasQuorum(_members.Current, Now) && MayTakeOver)
            BecomeCandidate(isTransfer: true);
    }

    /// <summary>Leases the leadership to work of this process. Before that has ended, the leader makes nobody campaign.</summary>
    private LeadershipLease Lease(LeaderState leader)
    {
        leader.UsesLease = true;
        if (_transfer.IsUnderWay || !HasLease(leader)) return LeadershipLease.None;
        leader.LeasedUntil = leader.Lease.ConfirmedAt!.Value + _settings.Lease;
        return new LeadershipLease(_term, leader.LeasedUntil);
    }

    /// <summary>
    /// Turns the refusal of a possible repetition into a linearizable read of the sessions, so that a command that was applied
    /// gets its first answer (dissertation §6.3). Only its client knows whether a command of a session was sent before; a key can
    /// come from any client. Half of the room for reads remains for queries.
    /// </summary>
    /// <returns>False if the caller must send the refusal.</returns>
    private bool TryHoldRefusal(LeaderState leader, Proposal proposal, ClientReply refusal)
    {
        if (refusal is RequestRefused || proposal.Origin is not { } origin) return false;
        if (origin is SessionCommand && !proposal.IsRepeated) return false;
        if (2L * (leader.Refusals.Count + leader.Reads.Count + _machine.Unanswered) >= _settings.MaxPendingReads) return false;
        var command = new RefusedCommand(origin, CommandHash.Of(proposal.Command.Span), refusal);
        leader.Refusals.Add(Sender, command, leader.UncommittedProposals);
        return true;
    }

    private static void ReadRefusals(LeaderState leader)
    {
        while (leader.Refusals.Next() is var (client, command))
        {
            if (!leader.Reads.TryAdd(client, command)) client.Tell(new ClientReplies([command.Refusal]), Context.Parent);
        }
    }

    private void OnRequestReadIndex(LeaderState leader, RequestReadIndex request)
    {
        leader.Reads.Add(request);
        BeginReadRound(leader);
    }

    /// <summary>
    /// A leader does not know the commit index before an entry of its own term is committed (Raft §8). A follower that is many
    /// rounds behind gets only the regular heartbeats, so that messages to an unreachable node don't pile up. The heartbeat
    /// under way doesn't count, or reads would wait for the next one.
    /// </summary>
    private void BeginReadRound(LeaderState leader)
    {
        ReadRefusals(leader);
        if (_commitIndex < leader.FirstIndexOfTerm || !leader.Reads.IsRoundDue) return;
        leader.BeginRound(Now);
        leader.Reads.BeginRound(leader.Rounds.Newest, _commitIndex);
        foreach (var (id, progress) in leader.Followers)
        {
            var unanswered = leader.Rounds.Newest - progress.Round;
            if (unanswered <= _settings.MaxInflightAppends + 1) Send(leader, id, progress, entries: [], _peers[id]);
        }

        ConfirmRounds(leader);
    }

    private void OnRound(LeaderState leader, Progress progress, long round)
    {
        progress.OnRound(round, Now);
        ConfirmRounds(leader);
    }

    private void ConfirmRounds(LeaderState leader)
    {
        var round = leader.MajorityRound();
        leader.Rounds.Confirm(round);
        if (leader.UsesLease) leader.Lease.Confirm(leader.LeaseRound());
        AnswerConfirmed(leader, round);
    }

    /// <summary>
    /// A majority answered after these reads arrived, so no newer leader had committed anything by then. The state machine has
    /// already been sent all committed entries.
    /// </summary>
    private void AnswerConfirmed(LeaderState leader, long round)
    {
        if (leader.Reads.DrainConfirmed(round) is not { } confirmed) return;
        foreach (var reads in confirmed.Queries) _machine.Answer(reads.Key, [.. reads]);
        foreach (var (follower, readId) in confirmed.Requests)
            _peers[follower].Tell(new ReadIndexGranted(Cluster, Id, _term, readId, confirmed.Index));
        BeginReadRound(leader);
    }
}
