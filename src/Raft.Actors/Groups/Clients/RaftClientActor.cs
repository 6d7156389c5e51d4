using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Clients;

/// <summary>
/// The actor behind <see cref="RaftClient"/>. It sends concurrent requests in one message, and only to a node that claims to
/// lead: a command that finds no leader is never sent, and the caller learns that it was not applied. It repeats unanswered
/// requests: commands have a session, so the group applies each once. <c>RaftClientActor.Leader.cs</c> finds the leader,
/// <c>RaftClientActor.Session.cs</c> opens the session.
/// </summary>
/// <param name="contacts">Returns the nodes to contact first, the nearest one first; called each time.</param>
/// <param name="resolve">Resolves an actor path that a node named.</param>
/// <param name="settings">Timeouts and limits.</param>
/// <param name="kind">Where the contacts come from.</param>
/// <param name="cluster">The process's cluster, which the client learns if it is not known yet.</param>
/// <param name="via">Returns the reference by which requests reach a node; null for the node's own.</param>
internal sealed partial class RaftClientActor(
    Func<IReadOnlyList<IActorRef>> contacts,
    Func<string, IActorRef> resolve,
    ClientSettings settings,
    ContactKind kind,
    OwnCluster cluster,
    Func<IActorRef, IActorRef>? via) : UntypedActor, IWithTimers
{
    private readonly Func<IReadOnlyList<IActorRef>> _contacts = contacts;
    private readonly Func<string, IActorRef> _resolve = resolve;
    private readonly ClientSettings _settings = settings;
    private readonly ContactKind _kind = kind;
    private readonly OwnCluster _cluster = cluster;
    private readonly ClusterSearch _search = new(cluster, kind);
    private readonly Dictionary<long, ClientRequest> _pending = [];
    private readonly EarlierAttempts _earlier = new();
    private readonly List<ClientRequest> _paused = [];
    private readonly RequestBatches _batches = new(settings, cluster, via);
    private readonly OwnReplica _own = new(isFirst: kind is ContactKind.OwnNodeFirst or ContactKind.Named);
    private List<ClientRequest> _outbox = [];
    private List<ClientRequest> _leaving = [];
    private long _lastId;
    private int _waiting;
    private bool _sendIsDue;

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Reports its pending requests; null in the simulation.</summary>
    public LimitGauges? Limits { get; init; }

    /// <summary>Called when the actor has stopped for good, and so no longer reads its mailbox.</summary>
    public Action? OnStopped { get; init; }

    public Debugging Debugging { get; init; } = Debugging.Never;

    private int UnderWay => _pending.Count - _waiting - (_opening is null ? 0 : 1);

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClientRequest request: OnRequest(request); break;
            case ClientReplies replies: OnReplies(replies); break;
            case LeaderIs answer: OnLeaderIs(answer); break;
            case SendNow: Send(); break;
            case Retry: OnRetry(); break;
            case Tick: OnTick(); break;
            default: Unhandled(message); break;
        }
    }

    /// <inheritdoc/>
    protected override void PreStart() =>
        Limits?.Add(this, () => [new(LimitNames.ClientRequests, UnderWay, _settings.MaxPendingRequests)]);

    /// <inheritdoc/>
    protected override void PreRestart(Exception reason, object message) =>
        GiveUpPending(request => request.GiveUp("The client was restarted"));

    /// <inheritdoc/>
    protected override void PostStop()
    {
        GiveUpPending(request => request.OnClientStopped());
        OnStopped?.Invoke();
    }

    private void GiveUpPending(Action<ClientRequest> giveUp)
    {
        Limits?.Remove(this);
        foreach (var request in _pending.Values.Where(r => r != _opening)) giveUp(request);
    }

    private void OnRequest(ClientRequest request)
    {
        if (request.Payload.Length > _settings.MaxCommandBytes)
        {
            request.Fail(new RequestRefusedException(
                $"The request has {request.Payload.Length} bytes; at most {_settings.MaxCommandBytes} are allowed."));
            return;
        }

        if (!request.Metadata.Bytes.IsEmpty && request.EncodedBytes > _settings.MaxBatchBytes)
        {
            if (request.Metadata.IsRequired)
            {
                request.Fail(new RequestRefusedException(
                    $"With its context, the request has {request.EncodedBytes} bytes; the limit is {_settings.MaxBatchBytes}."));
                return;
            }

            request.Metadata = default;
        }

        if (UnderWay >= _settings.MaxPendingRequests)
        {
            request.Fail(new OverloadedException(
                $"The client has {UnderWay} requests in flight, its limit; try again after a pause."));
            return;
        }

        if (_settings.LeaseReads == LeaseReads.All && request is { Kind: RequestKind.Query, IsForLeader: true })
            request.IsForOwnReplica = request.MayNeedLeader = true;
        request.BeganAt = Now;
        request.Deadline = request.BeganAt + _settings.RequestTimeout;
        Add(request);
        SendSoon();
    }

    private void Add(ClientRequest request)
    {
        request.Id = ++_lastId;
        _pending.Add(request.Id, request);
        _outbox.Add(request);
        if (!Timers.IsTimerActive(Tick.Instance)) StartTicking();
    }

    /// <summary>Sends after the messages that are already in the mailbox, so that all requests leave together.</summary>
    private void SendSoon()
    {
        if (_sendIsDue) return;
        _sendIsDue = true;
        Self.Tell(SendNow.Instance);
    }

    private void Send()
    {
        _sendIsDue = false;
        NoticeCluster();
        OpenSessionWhereNeeded();
        (_outbox, _leaving) = (_leaving, _outbox);
        var (now, near) = (Now, _leaving.Exists(static request => !request.IsForLeader) ? _contacts() : []);
        foreach (var request in _leaving)
        {
            if (!request.IsDone) SendOrKeep(request, near, now);
        }

        _leaving.Clear();
        _batches.Send();
        RetryWhileRequestsWait();
    }

    /// <summary>Adds a request to its batch, or back to the outbox if it can't leave yet.</summary>
    private void SendOrKeep(ClientRequest request, IReadOnlyList<IActorRef> near, TimeSpan now)
    {
        var own = request.IsForOwnReplica && _cluster.Id is not null ? _own.Among(near, now) : null;
        request.IsForOwnReplica = own is not null;
        var target = own ?? (request.IsForLeader ? _leader : Nearest(near, request.Consistency));
        if (target is null || (request.NeedsSession && !TryJoinSession(request)))
        {
            _outbox.Add(request);
            return;
        }

        request.Sent(now);
        _batches.Add(request, target);
    }

    private void OnReplies(ClientReplies message)
    {
        var isLeader = Sender.Equals(_leader);
        if (isLeader) _heardAt = Now;
        foreach (var reply in message.Replies)
        {
            if (!_pending.TryGetValue(reply.RequestId, out var request))
            {
                OnLate(reply);
                continue;
            }

            if (reply is NotLeader or Overloaded or ReadOnly or SessionExpired) request.OnRefused();
            if (request.IsForOwnReplica && reply is NotLeader or Overloaded) TurnToLeader(request, _settings.SearchAfter);
            else if (request.IsForOwnReplica && reply is RequestRefused { Code: RefusalCodes.ForLeader }) TurnToLeader(request);
            else if (IsEnd(request, reply)) End(request, reply);
            else OnNoEnd(request, reply, isLeader);
        }

        for (var i = 0; i < message.Slow.Count; i++) OnSlow(message.Slow[i]);
        if (_outbox.Count > 0 && _leader is not null) SendSoon();
        RetryWhileRequestsWait();
    }

    /// <summary>The session may have dropped a result by the time that the repetition of its command is applied.</summary>
    private void OnLate(ClientReply reply)
    {
        if (reply is not CommandApplied || _earlier.Find(reply.RequestId) is not { } request) return;

        // The reply says nothing about when the current attempt reached the session.
        request.TakeBack();
        End(request, reply);
    }

    /// <summary>
    /// The node limits the queries that wait there. If the client counted them too, waiters for locks would keep the holders in
    /// the same process, or behind the same gateway, from renewing their leases.
    /// </summary>
    private void OnSlow(long requestId)
    {
        if (!_pending.TryGetValue(requestId, out var request)) return;
        request.OnSlow(Now, _settings);
        if (request.Kind != RequestKind.Query || request.IsWaiting) return;
        request.IsWaiting = true;
        _waiting++;
    }

    /// <summary>
    /// Returns whether the reply completes the request. A rejection of this attempt says nothing about earlier attempts: if one
    /// may have been accepted, the command goes on.
    /// </summary>
    private static bool IsEnd(ClientRequest request, ClientReply reply) => reply switch
    {
        NotLeader => false,
        _ when request.Kind == RequestKind.OpenSession => reply is SessionOpened,
        Overloaded or ReadOnly => request.Kind == RequestKind.Query || !request.MayBeDone,
        SessionExpired => request.MayBeDone,
        OutcomeUnknown unknown => unknown.IsFinal,
        _ => true,
    };

    /// <param name="query">A query that the own replica has not answered.</param>
    /// <param name="time">For how long all others go to the leader too; null if they don't.</param>
    private void TurnToLeader(ClientRequest query, TimeSpan? time = null)
    {
        if (time is { } avoided) _own.OnFailed(Now + avoided);
        query.IsForOwnReplica = false;
        SendAgain(query);
        SendSoon();
    }

    private void OnNoEnd(ClientRequest request, ClientReply reply, bool isLeader)
    {
        if (isLeader && request.IsForLeader && reply is NotLeader or OutcomeUnknown) LoseLeader();
        if (!request.IsForLeader) OnRefusedByNearest(request);
        if (reply is SessionExpired) LeaveSession(request);
        if (reply is ReadOnly refused && request == _opening) EndWithoutSession(refused);
        SendAgain(request, isPaused: !request.IsForLeader || reply is Overloaded or ReadOnly);
    }

    /// <summary>
    /// Puts a request back, with a new id: the client ignores late or repeated replies to the previous attempt, except its
    /// result. The sequence number stays, so that the group applies the command once.
    /// </summary>
    private void SendAgain(ClientRequest request, bool isPaused = false)
    {
        if (request.Kind == RequestKind.Command && request.MayBeDone) _earlier.Add(request);
        _pending.Remove(request.Id);
        request.Id = ++_lastId;
        _pending.Add(request.Id, request);
        request.TakeBack();
        (isPaused ? _paused : _outbox).Add(request);
    }

    private void End(ClientRequest request, ClientReply reply)
    {
        if (request.SentAt is { } sentAt && reply is CommandApplied) request.Session?.Reached(sentAt);
        switch (reply)
        {
            case SessionOpened opened: OnSessionOpened(request, opened); break;
            case SessionExpired: OnSessionExpired(request); break;
            case CommandApplied: request.Succeed(reply); break;
            case QueryAnswered: OnAnswered(request, reply); break;
            case RequestRefused refused:
                request.Fail(new RequestRefusedException(refused.Reason) { Code = refused.Code, Redirect = refused.Redirect });
                break;
            case ReadOnly { LacksSpace: true } full:
                request.Fail(new NoSpaceException($"{full.Reason} This attempt changed nothing."));
                break;
            case ReadOnly readOnly:
                var effect = request.Key is null ? "Nothing was done." : "This attempt changed nothing.";
                request.Fail(new RaftUnavailableException($"{readOnly.Reason} {effect}") { Code = readOnly.Code });
                break;
            case OutcomeUnknown unknown: request.Fail(new OutcomeUnknownException(unknown.Reason) { IsFinal = true }); break;
            default:
                request.Fail(new OverloadedException(
                    "The leader's queue is full, or it has put the request off; try again after a pause."));
                break;
        }

        Remove(request);
    }

    private void Remove(ClientRequest request)
    {
        _pending.Remove(request.Id);
        _earlier.Remove(request);
        if (request.IsWaiting) _waiting--;
        if (request == _opening) _opening = null;
        request.Session?.End(request.Sequence);
    }

    private void OnTick()
    {
        var now = Now;
        foreach (var late in _pending.Values.Where(request => request.Deadline <= now).ToArray())
        {
            if (Debugging.IsOn && late.CanWait(now, _settings)) continue;
            late.GiveUp(late.UnheardSince > now
                ? $"The group was still working on the request after {(long)(now - late.BeganAt).TotalMilliseconds} ms"
                : $"No leader answered within {_settings.RequestTimeout.TotalMilliseconds} ms");
            Remove(late);
        }

        ForgetSessionThatNobodyWaitsFor();
        LookAfterLeader(now);
        LookAfterNearest(now);
        var unheard = _pending.Values.Where(one => one.IsForOwnReplica && now - one.UnheardSince >= _settings.FailoverAfter);
        foreach (var query in unheard.ToArray()) TurnToLeader(query, 10 * _settings.FailoverAfter);
        if (_pending.Count > 0) StartTicking();
    }

    private void StartTicking() => Timers.StartSingleTimer(Tick.Instance, Tick.Instance, _settings.RetryInterval);

    /// <summary>
    /// Schedules a retry if requests wait for it, and asks all contacts for the leader if requests wait for one.
    /// </summary>
    private void RetryWhileRequestsWait()
    {
        if (_sendIsDue || _outbox.Count + _paused.Count == 0 || Timers.IsTimerActive(Retry.Instance)) return;
        Timers.StartSingleTimer(Retry.Instance, Retry.Instance, _settings.RetryInterval);
        if (_leader is null && _outbox.Exists(request => request.IsForLeader)) SearchLeader();
    }

    private void OnRetry()
    {
        _outbox.InsertRange(0, _paused);
        _paused.Clear();
        Send();
    }

    private sealed record SendNow
    {
        public static readonly SendNow Instance = new();
    }

    private sealed record Retry
    {
        public static readonly Retry Instance = new();
    }

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }
}
