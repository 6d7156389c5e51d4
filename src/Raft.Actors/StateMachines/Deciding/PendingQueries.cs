using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Deciding;

/// <summary>
/// The queries that a state machine answers later. They have a limit of their own, because those of subscriptions wait for
/// seconds, and would leave no room for the reads that wait for a heartbeat.
/// </summary>
internal sealed class PendingQueries(
    Func<ReadOnlyMemory<byte>, IPendingQuery, bool> tryBegin, IActorRef replyAs, RaftSettings settings)
{
    /// <summary>The limit, as a multiple of <c>raft.max-pending-reads</c>.</summary>
    private const long LimitInReads = 4;

    private readonly HashSet<PendingQuery> _pending = [];
    private ReplyBatches? _replies;

    /// <summary>Whether the state machine works on queries.</summary>
    public bool IsWorking => _pending.Count > 0;

    /// <summary>The last entry that was applied before this turn.</summary>
    public LogIndex LastApplied { get; set; }

    public LimitUse Limit => new(LimitNames.WaitingQueries, _pending.Count, LimitInReads * settings.MaxPendingReads);

    /// <returns>False if the state machine answers the query at once.</returns>
    public bool TryBegin(AnswerQueries batch, Query query, LogIndex lastApplied)
    {
        var pending = new PendingQuery(this, batch.Client, query.RequestId, lastApplied)
        {
            Cluster = batch.Cluster,
            IsLinearizable = batch.IsLinearizable,
            Memory = query.Memory,
        };
        _pending.Add(pending);
        var hasBegun = false;
        try
        {
            if (_pending.Count > LimitInReads * settings.MaxPendingReads) pending.Overload();
            else if (!tryBegin(query.Payload, pending)) return false;
            return hasBegun = true;
        }
        finally
        {
            if (!hasBegun) _pending.Remove(pending);
        }
    }

    /// <summary>Makes the clients of all queries ask another node.</summary>
    public void Redirect()
    {
        foreach (var pending in _pending.ToArray()) End(pending, new NotLeader(pending.RequestId));
    }

    /// <summary>Adds the queries that were pending at the previous call, too.</summary>
    public void AddSlow(SlowRequests slow)
    {
        foreach (var pending in _pending)
        {
            if (pending.IsSlow) slow.Add(pending.Client, pending.RequestId);
            pending.IsSlow = true;
        }
    }

    public void SendReplies()
    {
        _replies?.Send();
        _replies = null;
    }

    private void End(PendingQuery pending, ClientReply reply)
    {
        if (!_pending.Remove(pending)) return;
        _replies ??= new ReplyBatches(replyAs, settings.MaxAppendBytes) { AreAwaited = true };
        _replies.Add(pending.Client, reply, pending.Memory);
    }

    /// <summary>
    /// A query that is answered later. The reply names the index that was applied when the query began; the answer reflects that
    /// entry, and perhaps later ones.
    /// </summary>
    private sealed class PendingQuery(PendingQueries all, IActorRef client, long requestId, LogIndex index) : IPendingQuery
    {
        private LogIndex _index = index;

        public IActorRef Client => client;

        public long RequestId => requestId;

        public ClusterId Cluster { get; init; }

        public bool IsLinearizable { get; init; }

        public AnswerMemory? Memory { get; init; }

        public bool IsSlow { get; set; }

        public void OnReading() => _index = all.LastApplied;

        public void Answer(ReadOnlyMemory<byte> answer) => all.End(this, new QueryAnswered(requestId, _index, answer));

        public void Refuse(string why, byte[]? redirect) => all.End(this, new RequestRefused(requestId, why, redirect));

        public void Overload() => all.End(this, new Overloaded(requestId));
    }
}
