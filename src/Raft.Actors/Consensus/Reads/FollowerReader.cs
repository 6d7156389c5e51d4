using Akka.Actor;
using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Reads;

/// <summary>
/// Answers linearizable queries on a follower (dissertation §6.4). The leader, which has to confirm its leadership, only names
/// the index up to which the follower must have applied the log. The object ends with the role.
/// </summary>
internal sealed class FollowerReader(
    NodeContext node, IRaftState state, DurableSender send, StateMachineLink machine, QueryIntake intake)
{
    private readonly FollowerReads _reads = new(node.Settings.MaxPendingReads);

    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case ClientQuery { Consistency: ReadConsistency.Follower } query when state.Leader is not null && !machine.IsLost:
                intake.Accept(query, _reads.TryAdd);
                BeginReadIndex();
                return true;
            case ReadIndexGranted granted when granted.Term == state.Term: OnReadIndex(granted); return true;
            case ReadIndexOverdue: SendReadIndexRequest(); return true;
            default: return false;
        }
    }

    /// <summary>Passes queries to the state machine, which has already been sent all committed entries.</summary>
    public void AnswerApplied()
    {
        if (!_reads.IsAnswerable(state.CommitIndex)) return;
        foreach (var client in _reads.DrainAnswerable(state.CommitIndex))
            machine.Answer(client.Key, [.. client], isGranted: true);
    }

    /// <summary>The leader or the role has changed; the clients have to retry.</summary>
    public void RefuseReads()
    {
        node.Timers.Cancel(ReadIndexOverdue.Instance);
        Refuse(_reads.DrainAll());
    }

    private void Refuse(IEnumerable<(IActorRef Client, Query Query)> reads)
    {
        var replies = new ReplyBatches(node.Parent, node.Settings.MaxAppendBytes);
        foreach (var (client, query) in reads) replies.Add(client, new NotLeader(query.RequestId));
        replies.Send();
    }

    private void BeginReadIndex()
    {
        if (!_reads.IsRequestDue) return;
        _reads.BeginRequest(node.Numbers.Next());
        SendReadIndexRequest();
    }

    /// <summary>Sends the newest ReadIndex request, and repeats it after a heartbeat interval in case it was lost.</summary>
    private void SendReadIndexRequest()
    {
        if (state.Leader is not { } leader || _reads.ReadId is not { } readId) return;
        send.WhenTermDurable(node.Peers[leader], new RequestReadIndex(state.Cluster, node.Id, state.Term, readId));
        node.Schedule(ReadIndexOverdue.Instance, node.Settings.HeartbeatInterval);
    }

    private void OnReadIndex(ReadIndexGranted granted)
    {
        var requests = _reads.SettledBy(granted.ReadId);
        if (requests == 0) return;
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
