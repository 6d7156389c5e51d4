using Akka.Actor;
using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Reads;

/// <summary>
/// Answers linearizable queries on a follower (dissertation §6.4). The leader, which has to confirm its leadership, only names
/// the index up to which the follower must have applied the log. With a <see cref="ReadLease"/> most queries need no message.
/// The object ends with the role.
/// </summary>
internal sealed class FollowerReader(
    NodeContext node, IRaftState state, DurableSender send, StateMachineLink machine, QueryIntake intake)
{
    private readonly FollowerReads _reads = new(node.Settings.MaxPendingReads);
    private readonly ReadLease _lease = new(node, state, send);
    private readonly UncommittedWrites _writes = new(state, machine.Scopes);

    /// <inheritdoc cref="ReadLease.Promise"/>
    public (TimeSpan Until, LogIndex Covers)? Lease() => _lease.Promise;

    private bool MayLease => node.Settings.HasReadLeases && !machine.HasBacklog && !machine.HasDiverged;

    private bool Serves => state.Leader is not null && !machine.IsLost;

    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case ClientQuery { Consistency: ReadConsistency.Follower } query when Serves: OnQueries(query); return true;
            case ClientQuery { Consistency: ReadConsistency.Linearizable, Queries: [{ HasAlternative: true }, ..] } query
                when Serves:
                OnQueries(intake.LeaveToLeader(query));
                return true;
            case ReadIndexGranted granted when granted.Term == state.Term: OnReadIndex(granted); return true;
            case RevokeLease revoked when revoked.Term == state.Term: _lease.OnRevoked(revoked); return true;
            case ReadIndexOverdue: SendReadIndexRequest(); return true;
            default: return false;
        }
    }

    /// <summary>The node has handled an append of its leader.</summary>
    public void OnAppended(AppendEntries append)
    {
        _lease.OnAppended(append);
        AnswerApplied();
    }

    /// <summary>The node has handled a part of its leader's snapshot, which replaces the state bit by bit.</summary>
    public void OnSnapshotPart()
    {
        _lease.GiveUp();
        AnswerApplied();
    }

    /// <summary>Passes queries to the state machine, which has already been sent all committed entries.</summary>
    private void AnswerApplied()
    {
        if (!_reads.IsAnswerable(state.CommitIndex)) return;
        foreach (var client in _reads.DrainAnswerable(state.CommitIndex))
            machine.Answer(client.Key, [.. client], isGranted: true);
    }

    /// <summary>The leader or the role has changed; the clients have to retry.</summary>
    public void RefuseReads()
    {
        node.Timers.Cancel(ReadIndexOverdue.Instance);
        _lease.GiveUp();
        Refuse(_reads.DrainAll());
    }

    /// <summary>What a query awaits shares its confirmation only if no entry at all is in doubt.</summary>
    private void OnQueries(ClientQuery query)
    {
        var isLeased = query.Queries.Count > 0 && _lease.IsHeld && MayLease;
        if (isLeased && _lease.Received <= state.CommitIndex)
            query = intake.AnswerByLease(query, mustWait: static _ => false, isAllRecent: true);
        else if (isLeased)
            query = intake.AnswerByLease(query, one => _writes.Affect(one, _lease.Received), isAllRecent: false);
        if (query.Queries.Count > 0) intake.Accept(query, _reads.TryAdd);
        BeginReadIndex(isRenewalDue: isLeased && _reads.ReadId is null && _lease.IsRenewalDue);
    }

    private void Refuse(IEnumerable<(IActorRef Client, Query Query)> reads)
    {
        var replies = new ReplyBatches(node.Parent, node.Settings.MaxAppendBytes);
        foreach (var (client, query) in reads) replies.Add(client, new NotLeader(query.RequestId));
        replies.Send();
    }

    private void BeginReadIndex(bool isRenewalDue = false)
    {
        if (!_reads.IsRequestDue && !isRenewalDue) return;
        _reads.BeginRequest(node.Numbers.Next());
        if (MayLease) _lease.Request(_reads.ReadId!.Value);
        SendReadIndexRequest();
    }

    /// <summary>Sends the newest ReadIndex request, and repeats it after a heartbeat interval in case it was lost.</summary>
    private void SendReadIndexRequest()
    {
        if (state.Leader is not { } leader || _reads.ReadId is not { } readId) return;
        var request = new RequestReadIndex(state.Cluster, node.Id, state.Term, readId) { Holder = _lease.HolderOf(readId) };
        send.WhenTermDurable(node.Peers[leader], request);
        node.Schedule(ReadIndexOverdue.Instance, node.Settings.HeartbeatInterval);
    }

    private void OnReadIndex(ReadIndexGranted granted)
    {
        var requests = _reads.SettledBy(granted.ReadId);
        if (requests == 0) return;
        _lease.OnGranted(granted);
        if (granted.Index > state.CommitIndex || machine.HasBacklog) Refuse(_reads.DrainThoseWithAlternative(requests));
        _reads.OnReadIndex(requests, granted.Index);
        if (_reads.ReadId is null) node.Timers.Cancel(ReadIndexOverdue.Instance);
        AnswerApplied();
        BeginReadIndex();
    }
}

/// <summary>The leader has not answered a ReadIndex request in time.</summary>
internal sealed record ReadIndexOverdue
{
    public static readonly ReadIndexOverdue Instance = new();
}
