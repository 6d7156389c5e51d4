using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.Actors.Watching;

namespace Raft.Actors.Execution;

/// <summary>
/// Owns a node's state machine, so that slow commands and snapshots never delay a heartbeat (§5.1). It applies each index exactly
/// once, in order (Raft §5.3, Figure 3: State Machine Safety), and answers the clients. A command that is sent again gets its
/// first answer (dissertation §6.3).
/// </summary>
/// <param name="machine">The user's state machine.</param>
/// <param name="group">The Raft group.</param>
/// <param name="replyAs">The sender of the answers to clients.</param>
/// <param name="maxReplyBytes">Maximum encoded size of one message to a client in bytes.</param>
/// <param name="partBytes">Size of a part of a snapshot in bytes. Between two parts, commands are applied.</param>
/// <param name="telemetry">Measures the state machine.</param>
/// <param name="changes">Receives what the state machine publishes.</param>
/// <param name="guards">Observe the state machine.</param>
/// <param name="adapter">
/// Null unless the state machine decides commands, has leader tasks, or lets queries wait.
/// </param>
/// <param name="capabilities">What else the state machine can do.</param>
/// <param name="stores">Null unless the state can have a store.</param>
internal sealed class StateMachineActor(
    IStateMachine machine, GroupId group, IActorRef replyAs, int maxReplyBytes, int partBytes, NodeTelemetry telemetry,
    ChangeLog changes, StateMachineGuards guards, StateMachineAdapter? adapter, Capabilities capabilities, StoreSetup? stores)
    : UntypedActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly GroupState _state =
        new(machine, group, changes, guards, capabilities.Stored?.Tables) { Skipping = capabilities.Skipping };
    private readonly StateChecks _checks = new(capabilities, guards, partBytes, Context.Self, Context.GetLogger());
    private readonly SnapshotTrials? _trials = capabilities.HasTypedState ? new(machine) : null;
    private readonly ResultPause _pause = new(Context.Self, Context.System.Scheduler);
    private LogIndex _lastApplied = LogIndex.Zero;
    private SnapshotWriting? _writing;
    private StateRestoring? _restoring;
    private StoreCommitter? _committer;
    private ReplayCheck? _replay;
    private bool _isFull;
    private bool _isSnapshotAwaited;
    private TimeSpan? _writingSince;
    private TimeSpan? _readingSince;
    private long _captures;
    private IActorRef? _waitsForEffects;

    public static Props Props(
        IStateMachine machine, GroupId group, IActorRef replyAs, int maxReplyBytes, int partBytes, NodeTelemetry telemetry,
        ChangeLog changes, StateMachineGuards guards, StateMachineAdapter? adapter = null, StoreSetup? stores = null) =>
        Akka.Actor.Props.Create<StateMachineActor>(
            machine, group, replyAs, maxReplyBytes, partBytes, telemetry, changes, guards, adapter, Capabilities.Of(machine),
            stores);

    protected override void OnReceive(object message)
    {
        if (_pause.Receive(message) is { } next) Handle(next);
    }

    private void Handle(object message)
    {
        switch (message)
        {
            case ApplyCommitted apply: OnApply(apply); break;
            case AnswerQueries answer: OnAnswer(answer); break;
            case GetEffects get: OnGetEffects(get); break;
            case WriteSnapshot write: OnWriteSnapshot(write.IsWhole); break;
            case ContinueSnapshot answer: OnContinueSnapshot(answer); break;
            case RestorePart part: OnRestore(part); break;
            case OpenStore opened: OnOpenStore(opened); break;
            case RenumberState renumber: OnRenumber(renumber.Last); break;
            case ReportProgress: Context.Parent.Tell(Progress()); break;
            case WeighCommands weigh: OnWeigh(weigh); break;
            case StoreTurn turn: turn.Run(); break;
            case IStateCheck check: _checks.Continue(check); break;
            default:
                if (adapter?.Receive(message) != true) Unhandled(message);
                break;
        }

        RequireStore();
        adapter?.EndTurn(_lastApplied);
    }

    protected override void PreStart()
    {
        guards.Calls.Start();
        _replay = capabilities.Commands is null ? null : guards.Calls.CheckReplay(guards.Hashes);
        adapter?.OnStarted(Context, _state);
        _committer = stores is null ? null : new StoreCommitter(capabilities.Stored!, stores, Context)
        {
            Sessions = totals => _state.Summarize(totals, isRestoring: _restoring is not null),
            Ended = OnCommitEnded,
        };
    }

    protected override void PostStop()
    {
        guards.Calls.Stop();
        _committer?.Stop();
        _pause.Stop();
        EndSnapshot();
        adapter?.OnStopped();
    }

    /// <summary>After a read has failed, whatever the state machine has made of it must not leave this actor.</summary>
    private void RequireStore()
    {
        if (capabilities.Stored?.Tables.Store?.Failure is { } failure) throw failure;
    }

    private void OnCommitEnded()
    {
        if (_restoring is not null) ConfirmParts();
        else if (_isFull) Context.Parent.Tell(Progress());
    }

    private void OnApply(ApplyCommitted apply)
    {
        if (apply.HasDiverged) adapter?.OnDiverged();
        var replies = new ReplyBatches(replyAs, maxReplyBytes) { WaitsFor = _pause.WaitsFor };
        using var waiting = apply.Waiting.GetEnumerator();
        var isWaiting = waiting.MoveNext();
        foreach (var entry in apply.Entries)
        {
            if (_writing is null && _checks.IsDue(_state.Now, entry, apply.Entries[^1])) _checks.Begin(_lastApplied);
            var isAwaited = isWaiting && waiting.Current.Index == entry.Index;
            var span = isAwaited ? telemetry.Span("raft.apply", ActivityKind.Internal, waiting.Current.Accepted.Parent) : null;
            var reply = Apply(entry, apply.HasDiverged);
            Spans.End(span);
            if ((_writing is null && _checks.IsWanted(_lastApplied)) || _checks.IsDueAfter(entry, apply.Entries[^1]))
                _checks.Begin(_lastApplied);
            if (!isAwaited || reply is null) continue;
            replies.Add(waiting.Current.Client, reply with { RequestId = waiting.Current.RequestId }, waiting.Current.Memory);
            isWaiting = waiting.MoveNext();
            if (replies.IsFull) break;
        }

        var rest = replies.IsFull ? apply.After(_lastApplied) : null;
        if (isWaiting && rest is null)
            throw new InvalidOperationException(
                $"A client waits for index {waiting.Current.Index}, which is not among those applied up to {_lastApplied}.");
        telemetry.Applied(apply.CommittedAt);
        guards.Hashes.OnApplied(_lastApplied);
        var applied = rest is null ? apply.Entries : [.. apply.Entries.SkipLast(rest.Entries.Count)];
        if (applied is [.., var last]) OnBatchApplied(last);

        // First the leader makes room, so that a client that has its answer is not refused because of the same command.
        Context.Parent.Tell(Progress());
        replies.Send();
        if (replies.IsFull) _pause.Begin(replies.Overdrawn, rest);
        changes.Announce();
        KeepSkips();
        if (capabilities.Commands?.TakeSnapshotWish() == true || _trials?.FailsAfter(applied) == true)
            Context.Parent.Tell(TakeSnapshot.Instance, ActorRefs.Nobody);
        if (!_state.HasEmitted || _waitsForEffects is null) return;
        _waitsForEffects.Tell(EffectsEmitted.Instance);
        _waitsForEffects = null;
    }

    private void OnBatchApplied(LogEntry last)
    {
        _committer?.OnApplied(last.Point, capabilities.Sized?.StateBytes ?? 0);
        _replay?.OnBatchApplied(last);
        capabilities.Commands?.OnBatchApplied(isReplaying: _replay is { IsPending: true });
    }

    /// <summary>Requests a snapshot after a skip, so that a start without the setting does not apply the command.</summary>
    private void KeepSkips()
    {
        if (_state.HasSkipped) Context.Parent.Tell(TakeSnapshot.Instance, ActorRefs.Nobody);
        _state.HasSkipped = false;
    }

    private EntriesApplied Progress() => new(_lastApplied, capabilities.Sized?.StateBytes ?? 0, _state.HasTimers)
    {
        Version = capabilities.Versions?.Current() ?? 0,
        Keys = _state.Sessions.KeyUse,
        IsFull = _isFull = _committer?.IsFull == true,
    };

    private ClientReply? Apply(LogEntry entry, bool hasDiverged)
    {
        if (entry.Index != _lastApplied.Next())
            throw new InvalidOperationException($"Entry {entry.Index} can't be applied after entry {_lastApplied}.");
        _lastApplied = entry.Index;
        capabilities.Commands?.OnEntry(entry);
        var reply = _state.Apply(entry);
        RequireStore();
        _replay?.OnApplied(entry);
        if (hasDiverged) changes.Withhold(entry.Index);
        else changes.AddPublished(entry.Index);
        adapter?.OnApplied(entry);
        var isLost = adapter is { Decides: true } && entry.Kind == EntryKind.Command && reply is SessionExpired or Overloaded;
        return isLost ? OutcomeUnknown.OfLostDecision(requestId: 0) : reply;
    }

    private void OnGetEffects(GetEffects get)
    {
        get.Requester.Tell(_state.Take(get));
        (_waitsForEffects, _state.HasEmitted) = (get.Requester, false);
    }

    private void OnWeigh(WeighCommands weigh)
    {
        Proposal[] weighed = [.. weigh.Proposals.Select(one => one with { Growth = capabilities.GrowthOf!(one.Command) })];
        RequireStore();
        Context.Parent.Tell(new Propose(weighed), weigh.Client);
        Context.Parent.Tell(new CommandsWeighed(weighed.Sum(one => (long)one.Command.Length)));
    }

    private void OnAnswer(AnswerQueries answer)
    {
        var replies = new ReplyBatches(replyAs, maxReplyBytes) { WaitsFor = static _ => false };
        foreach (var query in answer.Queries)
        {
            var reply = answer.HasDiverged && !query.IsBarrier ? new NotLeader(query.RequestId) : Answer(answer, query);
            if (reply is not null) replies.Add(answer.Client, reply, query.Memory);
        }

        RequireStore();
        replies.Send();
        Context.Parent.Tell(new QueriesAnswered(answer.Queries.Count));
    }

    /// <summary>Begins a snapshot. The node wants only the newest one.</summary>
    private void OnWriteSnapshot(bool isWhole)
    {
        if (!isWhole && _committer?.TryBeginCheckpoint(++_captures) == true) return;
        EndSnapshot();
        Attempt(() =>
        {
            _writingSince = telemetry.SnapshotBegins();
            var state = WholeState.CaptureOf(machine);
            var all = new JoinedCapture(_state.CaptureMetadata(capabilities.Commands?.Capture()), state);
            _writing = new SnapshotWriting(++_captures, _lastApplied, all, partBytes);
            WritePart(_writing);
        });
    }

    /// <summary>The node has room for the next part, or does not want the snapshot any more.</summary>
    private void OnContinueSnapshot(ContinueSnapshot answer)
    {
        if (_writing is not { } writing || writing.Capture != answer.Capture) return;
        if (answer.IsWanted) Attempt(() => WritePart(writing));
        else EndSnapshot();
    }

    private void WritePart(SnapshotWriting writing)
    {
        var part = writing.WriteNext();
        if (part.IsLast)
        {
            telemetry.SnapshotEnds("take", _writingSince);
            telemetry.SnapshotSize(writing.Length);
            EndSnapshot();
        }

        Context.Parent.Tell(part);
    }

    private void Attempt(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e)
        {
            // The user's code may throw anything; it has not changed its state.
            _log.Warning(e, "The state machine could not write a snapshot.");
            EndSnapshot();
            Context.Parent.Tell(new SnapshotFailed(e.Message));
        }
    }

    /// <summary>Ends the one capture that a state machine has at a time.</summary>
    private void EndSnapshot()
    {
        _checks.End();
        _writing?.End();
        _writing = null;
    }

    private void OnRestore(RestorePart part)
    {
        if (part.Index <= _lastApplied)
            throw new InvalidOperationException(
                $"A snapshot of entry {part.Index} can't replace the state of entry {_lastApplied}.");
        if (part.IsFirst)
        {
            // The node does not want a snapshot of the state that this one replaces.
            EndSnapshot();
            _readingSince = telemetry.SnapshotBegins();
            _isSnapshotAwaited |= _committer?.OnRestoreBegins(part.Target) == true;
            (_restoring, _isFull) = (NewRestoring(), false);
        }

        _restoring!.Read(part);
        if (part.IsLast) OnRestored(part.Index);
        else ConfirmParts();
    }

    private void OnOpenStore(OpenStore opened)
    {
        _readingSince = telemetry.SnapshotBegins();
        _restoring = NewRestoring();
        if (_restoring.Read(opened)) OnRestored(new LogIndex(opened.Record.Index));
    }

    private void OnRenumber(LogPoint last)
    {
        EndSnapshot();
        guards.Hashes.Restore(_lastApplied = last.Index, guards.Hashes.State());
        changes.OnRestored(last.Index);
        _committer?.OnApplied(last, capabilities.Sized?.StateBytes ?? 0);
        Context.Parent.Tell(Progress());
    }

    private StateRestoring NewRestoring() => new(_state, machine, capabilities, _committer);

    private void ConfirmParts()
    {
        for (var left = _restoring!.TakeConfirmations(); left > 0; left--)
            Context.Parent.Tell(new PartRestored(_restoring.Target.Store));
    }

    private void OnRestored(LogIndex index)
    {
        var isArriving = _restoring!.Target.IsArriving;
        _restoring = null;
        telemetry.SnapshotEnds("restore", _readingSince);
        _lastApplied = index;
        _state.OnRestored(index);
        capabilities.Commands?.OnRestored();
        changes.OnRestored(index);
        _committer?.OnRestored();
        if (!isArriving) Context.Parent.Tell(Progress());
        if (_isSnapshotAwaited) OnWriteSnapshot(isWhole: false);
        _isSnapshotAwaited = false;
    }

    /// <returns>Null if the query is answered later.</returns>
    private ClientReply? Answer(AnswerQueries all, Query query)
    {
        if (query is RefusedCommand refused) return _state.Sessions.Answer(refused);
        if (query.IsBarrier) return new QueryAnswered(query.RequestId, _lastApplied, Result: default);
        try
        {
            if (adapter?.TryBeginQuery(all, query, _lastApplied) == true) return null;
            return new QueryAnswered(query.RequestId, _lastApplied, guards.Calls.Query(machine, query));
        }
        catch (Exception e)
        {
            // The user's code may throw anything; only this query fails.
            _log.Warning(e, "A query failed in the state machine.");
            return new RequestRefused(query.RequestId, $"The state machine could not answer the query: {e.Message}");
        }
    }
}
