using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.Actors.Watching;

namespace Raft.Actors.GroupStates;

/// <summary>
/// The replicated state of a group: the user's state machine, the sessions of clients, and the effects that are not known to be
/// delivered.
/// </summary>
internal sealed class GroupState
{
    private const int BacklogEffects = 1024;

    private readonly IStateMachine _machine;
    private readonly GroupId _group;
    private readonly ChangeLog _changes;
    private readonly SessionTable _sessions;
    private readonly Outbox _outbox;
    private readonly StateMachineGuards _guards;
    private HashesState? _restoredHashes;
    private bool _isVoid;
    private bool _restoresMore;

    /// <param name="machine">The state machine.</param>
    /// <param name="group">The Raft group.</param>
    /// <param name="changes">Receives what the state machine publishes.</param>
    /// <param name="guards">Observe the state machine.</param>
    /// <param name="tables">The state machine's tables, to which sessions and effects are added; null if it has none.</param>
    public GroupState(
        IStateMachine machine, GroupId group, ChangeLog changes, StateMachineGuards guards, StateTables? tables = null)
    {
        (_machine, _group, _changes, _guards) = (machine, group, changes, guards);
        _sessions = new SessionTable(ApplyCommand, tables) { Skips = Skips, WasVoid = () => _isVoid };
        _outbox = new Outbox(tables);
    }

    /// <summary>Null if any command can be skipped without telling the state machine.</summary>
    public SkipPolicy? Skipping { get; init; }

    /// <summary>Whether a command has emitted effects since this was last reset.</summary>
    public bool HasEmitted { get; set; }

    /// <summary>Whether a command was skipped since this was last reset.</summary>
    public bool HasSkipped { get; set; }

    /// <summary>Whether the state machine was given the newest entry to apply.</summary>
    public bool HasReachedMachine { get; private set; }

    /// <summary>The sessions and idempotency keys, to read them.</summary>
    public SessionTable Sessions => _sessions;

    /// <summary>The undelivered effects, to read and to measure them.</summary>
    public Outbox Outbox => _outbox;

    /// <inheritdoc cref="SessionTable.Now"/>
    public TimeSpan Now => _sessions.Now;

    /// <summary>Whether effects wait for a log time after that of the newest entry.</summary>
    public bool HasTimers => _outbox.HasDueAfter(_sessions.Now);

    /// <summary>Applies the next committed entry.</summary>
    /// <returns>The reply to the waiting client, with request id 0; null for an entry that no client waits for.</returns>
    public ClientReply? Apply(LogEntry entry)
    {
        if (ReplicaHashes.Passes(Now, entry.Time, ReplicaHashes.SampleInterval))
            _guards.Hashes.AddSample(entry.Index.Previous());
        if (entry.Kind == EntryKind.EffectsDelivered)
        {
            foreach (var delivered in EffectIds.Decode(entry.Command)) _outbox.Remove(delivered);
        }

        // The change log outlives a node that has failed in the middle of an entry.
        _changes.Published.Clear();
        (HasReachedMachine, _isVoid) = (false, false);
        return _sessions.Apply(entry);
    }

    /// <summary>Returns effects that are due.</summary>
    public DueEffects Take(GetEffects get)
    {
        var delivered = _outbox.DeliveredBefore(_sessions.Now);
        var later = _outbox.DeliveredBetween(_sessions.Now);
        Effect Stamped(Effect effect, bool isRepeated) =>
            effect with { Cluster = get.Cluster, DeliveredBefore = delivered, DeliveredBetween = later, IsRepeated = isRepeated };
        EffectPage Read(EffectPosition from, int max)
        {
            var page = _outbox.Read(from, get.Time, get.Wanted.Except, max);
            return page with { Effects = [.. page.Effects.Select(effect => Stamped(effect, effect.Due <= get.LedSince))] };
        }


        var due = Read(_outbox.Rewind(get.Wanted.From), get.Wanted.Max);
        return new DueEffects(due.Effects, due.NextIn)
        {
            From = due.From,
            HasMore = due.HasMore,
            Backlog = get.Wanted.BacklogFrom is { } backlog ? Read(backlog, BacklogEffects) : null,
            Round = get.Wanted.Round,
            Again = [.. get.Wanted.Again.Select(id => (id, _outbox.Find(id) is { } effect ? Stamped(effect, true) : null))],
        };
    }

    /// <summary>Captures everything except the state of the user's state machine, for a snapshot.</summary>
    public IStateCapture CaptureMetadata(TypeRecord? types = null)
    {
        var head = Head(isRestoring: false) with { Types = types };
        return _sessions.Sessions + _sessions.Keys + _outbox.Count == 0
            ? JoinedCapture.Of(SnapshotFormat.RecordOf(head))
            : new JoinedCapture(
                JoinedCapture.Of(SnapshotFormat.Opening(head)), _sessions.Capture(), _outbox.Capture(),
                _sessions.CaptureBriefKeys(), JoinedCapture.Of(SnapshotFormat.Closing(head)));
    }

    /// <summary>Prepares a commit: the sessions and effects are rows afterwards.</summary>
    /// <param name="totals">Gets their totals.</param>
    /// <param name="isRestoring">Whether they are those of a snapshot whose rest has yet to be restored.</param>
    /// <returns>What is not in rows. It has more if not all of those rows are restored.</returns>
    public SessionsState Summarize(Totals totals, bool isRestoring)
    {
        _sessions.Summarize(totals);
        _outbox.Summarize(totals);
        return Head(isRestoring) with { HasMore = _restoresMore };
    }

    /// <summary>Continues with the rows of a store.</summary>
    public void Resume(Totals totals)
    {
        _sessions.Resume(totals);
        _outbox.Resume(totals);
    }

    /// <summary>Replaces everything except the state of the user's state machine by that of a snapshot.</summary>
    /// <param name="state">The next part of the snapshot.</param>
    /// <param name="isFirst">Whether it is the first part.</param>
    public void RestoreSnapshotMetadata(SessionsState state, bool isFirst)
    {
        _sessions.Restore(state, isFirst);
        _outbox.Restore(state.Effects, isFirst);
        if (isFirst) _restoredHashes = state.Hashes;
        _restoresMore = state.HasMore;
    }

    /// <summary>The whole snapshot that replaces the entries up to this one is restored.</summary>
    public void OnRestored(LogIndex index) => _guards.Hashes.Restore(index, _restoredHashes);

    private SessionsState Head(bool isRestoring) =>
        _sessions.Head() with { Hashes = isRestoring ? _restoredHashes : _guards.Hashes.State() };

    private bool Skips(LogEntry entry)
    {
        if (!_guards.Calls.Skips(entry, canSkip: Skipping?.CanSkip() != false)) return false;
        _guards.Hashes.AddSkip(entry.Index);
        if (Skipping?.OnSkipped is { } onSkipped)
        {
            var context = ContextOf(entry);
            onSkipped(context, entry.Command);
            KeepEffects(context);
        }

        return HasSkipped = true;
    }

    private ReadOnlyMemory<byte> ApplyCommand(LogEntry entry)
    {
        var context = ContextOf(entry);
        var result = _guards.Calls.Apply(_machine, context, entry);
        (HasReachedMachine, _isVoid) = (true, context.IsVoid);
        if (_isVoid)
        {
            _changes.Published.Clear();
            return default;
        }

        _guards.Hashes.AddResult(entry.Index, context.MayDiffer ? [] : (context.Compared ?? result).Span);
        if (context.HasEffects) KeepEffects(context);
        return result;
    }

    private CommandContext ContextOf(LogEntry entry) =>
        new(entry.Index, entry.Term, entry.Time, _group) { Changes = _changes.Published, Outbox = _outbox };

    private void KeepEffects(CommandContext context)
    {
        foreach (var effect in context.Emitted) _outbox.Add(effect);
        foreach (var withdrawn in context.Withdrawn) _outbox.Remove(withdrawn);
        HasEmitted |= context.Emitted.Count > 0;
    }
}

/// <summary>How a state machine treats a command that an operator wants skipped.</summary>
/// <param name="CanSkip">Whether the next command can be skipped. It depends on the log alone, so all nodes agree.</param>
/// <param name="OnSkipped">Takes note of it without running the user's code, to recognise its repetitions.</param>
internal sealed record SkipPolicy(Func<bool> CanSkip, Action<CommandContext, ReadOnlyMemory<byte>>? OnSkipped = null);
