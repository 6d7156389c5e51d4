using Akka.Actor;
using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.Sessions;
using Raft.Actors.State;

namespace Raft.Actors.Reads;

/// <summary>How a leader answers reads without writing to the log (Raft §8, dissertation §6.4, docs/design/reads.md).</summary>
internal sealed class LeaderReads(
    NodeContext node, IRaftState state, LeaderState leader, IHeartbeats heartbeats, StateMachineLink machine, QueryIntake intake,
    LeaderLease lease, ReadLeaseGrants leases)
{
    private readonly PendingReads _reads = new(node.Settings.MaxPendingReads);
    private readonly PendingRefusals _refusals = new();

    public ReadRoundSender Sender { get; } = new(node, leader, heartbeats);

    /// <summary>The number of queries that wait for a round.</summary>
    public int Count => _reads.Count;

    public bool HoldsRefusals => _refusals.Count > 0;

    /// <summary>The requests that are not answered yet.</summary>
    public IEnumerable<(IActorRef Client, long RequestId)> Waiting => _reads.Queries
        .Select(read => (read.Client, read.Query.RequestId))
        .Concat(_refusals.All.Select(held => (held.Client, held.Command.RequestId)));

    /// <summary>
    /// Linearizable reads (Raft §8, dissertation §6.4): no read appends to the log. One heartbeat round for all waiting reads
    /// confirms that this node still leads; then the state machine answers. With read leases, the lease confirms it.
    /// </summary>
    public void OnClientQuery(ClientQuery query)
    {
        if (lease.ReadableUntil is not null) query = intake.AnswerByLease(query, machine.NeedsRound, isAllRecent: true);
        if (query.Queries.Count == 0) return;
        intake.Accept(query, _reads.TryAdd);
        BeginReadRound();
    }

    public void OnLeaseQuery(ClientQuery query)
    {
        if (!node.Settings.AreLeaseReadsOn) RefuseLease(query);
        else if (!node.Settings.HasReadLeases && lease.IsHeld) intake.AnswerNow(query, isLeased: true);
        else OnClientQuery(query);
    }

    public void OnRequestReadIndex(RequestReadIndex request)
    {
        if (leader.Followers.TryGetValue(request.From, out var follower) && Confirms(request, follower))
        {
            Grant(request, state.CommitIndex);
            return;
        }

        _reads.Add(request);
        BeginReadRound();
    }

    /// <summary>
    /// Turns the refusal of a possible repetition into a linearizable read of the sessions, so that a command that was applied
    /// gets its first answer (dissertation §6.3). Only its client knows whether a command of a session was sent before; a key can
    /// come from any client. Half of the room for reads remains for queries.
    /// </summary>
    /// <returns>False if the caller must send the refusal.</returns>
    public bool TryHoldRefusal(Proposal proposal, ClientReply refusal, int uncommitted)
    {
        if (refusal is RequestRefused { Code: not RefusalCodes.Unreadable } || proposal.Origin is not { } origin) return false;
        if (origin is SessionCommand && !proposal.IsRepeated) return false;
        if (2L * (_refusals.Count + _reads.Count + machine.Unanswered) >= node.Settings.MaxPendingReads) return false;
        var command = new RefusedCommand(origin, Digest.Of(proposal.Command.Span), refusal) { Memory = proposal.Memory };
        _refusals.Add(node.Sender, command, uncommitted);
        return true;
    }

    /// <summary>So many proposals are committed, for which refusals may have waited.</summary>
    public void OnCommitted(int proposals) => _refusals.OnCommitted(proposals);

    /// <summary>A leader does not know the commit index before an entry of its own term is committed (Raft §8).</summary>
    public void BeginReadRound()
    {
        ReadRefusals();
        if (state.CommitIndex < leader.FirstIndexOfTerm || !_reads.IsRoundDue) return;
        leader.BeginRound(node.Now);
        _reads.BeginRound(leader.Rounds.Newest, state.CommitIndex);
        Sender.Send();
        ConfirmRounds();
    }

    public void OnRound(Progress progress, long round)
    {
        progress.OnRound(round, node.Now);
        ConfirmRounds();
    }

    public void ConfirmRounds()
    {
        var round = leader.MajorityRound();
        leader.Rounds.Confirm(round);
        Sender.OnConfirmed(round);
        lease.Confirm();
        AnswerConfirmed(round);
    }

    /// <summary>
    /// A majority answered after these reads arrived, so no newer leader had committed anything by then. The state machine has
    /// already been sent all committed entries.
    /// </summary>
    private void AnswerConfirmed(long round)
    {
        if (_reads.DrainConfirmed(round) is not { } confirmed) return;
        foreach (var reads in confirmed.Queries) machine.Answer(reads.Key, [.. reads], leader.Term);
        foreach (var request in confirmed.Requests.Values) Grant(request, confirmed.Index);
        BeginReadRound();
    }

    /// <summary>
    /// A request shows that its sender was in this term after its reads began, as an answer to a round would. If the two are a
    /// quorum, no later leader was elected before. A follower that has lost data may have forgotten its vote for one.
    /// </summary>
    private bool Confirms(RequestReadIndex request, Progress follower) => state.CommitIndex >= leader.FirstIndexOfTerm
        && leader.IsQuorumWith(follower) && state.Members.Counts(request) && state.Members.RemembersAll(request);

    /// <summary>
    /// A heartbeat goes ahead if the follower has not been told that the index is committed. A lease also serves later reads, so
    /// its index includes what was committed during the round, without the holder's receipt.
    /// </summary>
    private void Grant(RequestReadIndex request, LogIndex index)
    {
        var (follower, time) = (request.From, leases.Grant(request));
        if (time > TimeSpan.Zero) index = state.CommitIndex;
        if (leader.Followers.TryGetValue(follower, out var progress) && progress.ToldCommit < index)
        {
            heartbeats.SendHeartbeat(follower, progress);
            progress.ToldCommit = state.CommitIndex;
        }

        node.Peers[follower].Tell(
            new ReadIndexGranted(state.Cluster, node.Id, state.Term, request.ReadId, index) { Lease = time });
    }

    private void ReadRefusals()
    {
        while (_refusals.Next() is var (client, command))
        {
            if (!_reads.TryAdd(client, command)) client.Tell(new ClientReplies([command.Refusal]), node.Parent);
        }
    }

    private void RefuseLease(ClientQuery query)
    {
        const string Reason = "Lease reads are off. Use linearizable reads, or set raft.lease-reads = on.";
        node.Answer(new ClientReplies([.. query.Queries.Select(q => new RequestRefused(q.RequestId, Reason))]));
    }
}
