using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Deciding;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Execution;

/// <summary>Connects a state machine to its actor: its turns, its queries, and its terms as a leader, if it has any.</summary>
/// <param name="machine">What the state machine can do, which includes waiting.</param>
/// <param name="replyAs">The sender of the answers to clients.</param>
/// <param name="settings">The node's settings.</param>
/// <param name="quota">Returns the current quota of the state.</param>
internal sealed class StateMachineAdapter(Capabilities machine, IActorRef replyAs, RaftSettings settings, Func<long> quota)
{
    private readonly WaitingCapability _waiting = machine.Waiting!;
    private readonly PendingQueries _queries = new(machine.Waiting!.TryBegin, replyAs, settings);
    private readonly IDecidingStateMachine? _deciding = machine.Deciding;
    private IActorContext _context = null!;
    private GroupState _state = null!;
    private StateMachineTurns _turns = null!;
    private DeduplicatingLeader? _term;
    private LeaderTaskTerm? _leaderTasks;
    private bool _isLookDue;
    private bool _isUpgrading;
    private LogIndex? _snapshotWantedAt;

    public bool Decides => _deciding is not null;

    public void OnStarted(IActorContext context, GroupState state)
    {
        (_context, _state) = (context, state);
        _turns = new StateMachineTurns(context.Self, context.System.Scheduler, settings.Attached.Clock);
        _waiting.Attach?.Invoke(_turns);
        _deciding?.Attach(state.Outbox);
    }

    public void OnStopped()
    {
        _queries.Redirect();
        _queries.SendReplies();
        EndTerm();
        _leaderTasks?.End();
        _waiting.Detach?.Invoke();
    }

    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case DecideCommands decide: _term!.OnAccepted(decide.Commands); return true;
            case BeginDeciding begin:
                _term = new DeduplicatingLeader(_deciding!, _state, _turns, settings, quota, begin);
                return true;
            case MemberReports members: _term!.OnReports(members); return true;
            case EndDeciding: EndTerm(); return true;
            case BeginLeaderTasks begin:
                _leaderTasks = new LeaderTaskTerm(machine.Leading!.Lead, _context, _state, _turns, settings, begin);
                return true;
            case EndLeaderTasks: OnEndLeaderTasks(); return true;
            case SnapshotTaken taken: OnSnapshotTaken(taken.Index); return true;
            case SnapshotRefused: _turns.Schedule(settings.SnapshotRetryPause, RequestSnapshot); return true;
            default: return _turns.Receive(message);
        }
    }

    public void OnApplied(LogEntry entry)
    {
        _term?.OnApplied(entry);
        _leaderTasks?.OnApplied(entry);
        _isUpgrading |= entry.Kind == EntryKind.SecondUpgrade;
        if (!_isUpgrading || machine.Versions?.Current() is not > 1) return;

        // A snapshot from just before this command may have replaced the entry at which earlier releases halt.
        _isUpgrading = false;
        WantSnapshot(entry.Index);
    }

    /// <summary>The state is known to be wrong.</summary>
    public void OnDiverged() => _queries.Redirect();

    /// <returns>False if the actor has to answer the query.</returns>
    public bool TryBeginQuery(AnswerQueries batch, Query query, LogIndex lastApplied)
    {
        var (client, confirmedIn) = (batch.Client, batch.ConfirmedIn);
        if (machine.Leading?.IsForLeader(query.Payload.Span) != true || _leaderTasks?.Answers(confirmedIn) == true)
            return _waiting.MayWait(query.Payload.Span) && _queries.TryBegin(batch, query, lastApplied);
        ClientReply reply = confirmedIn is null
            ? new RequestRefused(query.RequestId, "Only the leader answers this query. Send it as a linearizable read.")
            : new NotLeader(query.RequestId);
        client.Tell(new ClientReplies([reply]), replyAs);
        return true;
    }

    /// <summary>The actor has handled a message: sends what came of it, in batches.</summary>
    public void EndTurn(LogIndex lastApplied)
    {
        if (_term?.EndTurn() is { } decided) _context.Parent.Tell(decided, _context.Self);
        _leaderTasks?.EndTurn();
        _queries.SendReplies();
        _queries.LastApplied = lastApplied;
        if (_deciding is { WantsSnapshot: true }) WantSnapshot(lastApplied);
        if (_isLookDue || !(_queries.IsWorking || _term is { IsWorking: true })) return;
        _isLookDue = true;
        _turns.Schedule(settings.Client.FailoverAfter / SlowRequests.LooksPerFailover, TellOfSlowRequests);
    }

    /// <summary>Any thread may ask, also before the actor has started.</summary>
    public IEnumerable<LimitUse> ReadLimits() =>
        [_queries.Limit, .. _state?.Outbox.Sizes?.ReadLimits(_term?.MaxOutboxBytes ?? settings.MaxStateBytes) ?? []];

    private void EndTerm()
    {
        _term?.End();
        _term = null;
    }

    private void OnEndLeaderTasks()
    {
        _queries.Redirect();
        _leaderTasks?.End();
        _leaderTasks = null;
    }

    private void TellOfSlowRequests()
    {
        _isLookDue = false;
        var slow = new SlowRequests(replyAs, settings.MaxAppendBytes);
        _term?.AddSlow(slow);
        _queries.AddSlow(slow);
        slow.Send();
    }

    private void WantSnapshot(LogIndex lastApplied)
    {
        _deciding?.WantsSnapshot = false;
        var isRequested = _snapshotWantedAt is not null;
        _snapshotWantedAt = lastApplied;
        if (!isRequested) RequestSnapshot();
    }

    private void RequestSnapshot() =>
        _context.Parent.Tell(new ReplaceEntries(_snapshotWantedAt ?? LogIndex.Zero), _context.Self);

    /// <summary>The machine may have wanted a later snapshot since it asked for this one.</summary>
    private void OnSnapshotTaken(LogIndex index)
    {
        if (_snapshotWantedAt is { } wanted && index < wanted) RequestSnapshot();
        else _snapshotWantedAt = null;
    }
}
