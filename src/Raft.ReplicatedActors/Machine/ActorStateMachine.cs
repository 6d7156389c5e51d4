using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Configuration;
using Raft.Actors.Deciding;
using Raft.Actors.Effects;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Moves;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Storage.Migrations;

namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// The state machine of a group of actors. The leader runs the handler of a command and appends what came out; all nodes store
/// that. Only the entries before the version upgrade have the commands themselves.
/// </summary>
internal sealed class ActorStateMachine : ICapturingStateMachine, ISizedStateMachine, IDecidingStateMachine, IHasCapabilities
{
    private readonly ActorCatalog _catalog;
    private readonly int _maxActive;
    private readonly Action<Exception, string> _onFailure;
    private readonly ActorHost _host;
    private readonly ActorStore _store;
    private readonly DecisionApplier _applier;
    private readonly ReplayedCalls _replayed;
    private readonly Restoration _restoration;

    /// <summary>Null unless a node runs the state machine.</summary>
    private (HandlerScheduler Scheduler, QueryGate Queries, SlotGate Slots, ShapeWatch Shapes)? _node;

    /// <summary>Null unless that node leads.</summary>
    private LeaderTerm? _term;

    /// <param name="catalog">The program's actors.</param>
    /// <param name="maxActive">The number of idle actors that are kept as objects.</param>
    /// <param name="recent">Keeps the newest commands for operators.</param>
    /// <param name="onFailure">Called when a handler fails, with the exception and the actor; from any thread.</param>
    /// <param name="host">What the process provides for handlers; null if no node runs the state machine.</param>
    public ActorStateMachine(
        ActorCatalog catalog, int maxActive, RecentCommands recent, Action<Exception, string> onFailure, ActorHost? host = null)
    {
        (_catalog, _maxActive, _onFailure, _host) = (catalog, maxActive, onFailure, host ?? new ActorHost());
        var affinity = new AffinityCheck(catalog, _host.Group)
        {
            RunElsewhere = check => _host.Runner.Resume(check),
            CountUnchecked = _host.CountUnchecked,
        };
        _store = new ActorStore(catalog, recent) { Affinity = affinity };
        _restoration = new Restoration(_store, _host, catalog);
        _applier = new DecisionApplier(_store, catalog, _host.OnReplaced)
        {
            Moves = new MoveApplier(_store)
            {
                OnLeft = OnLeft,
                OnArrived = () => _term?.OnArrived(),
                OnFinished = () => _term?.Moves.OnFinished(),
            },
        };
        _replayed = new ReplayedCalls(_store, catalog, maxActive, _host.Services, onFailure);
    }

    /// <inheritdoc cref="ActorStore.OnGroups"/>
    public Action<int> OnGroups
    {
        init => _store.OnGroups = value;
    }

    /// <inheritdoc cref="ActorStore.Version"/>
    public int Version => _store.Version;

    /// <inheritdoc cref="ActorStore.LogsDecisions"/>
    public bool LogsDecisions => _store.LogsDecisions;

    /// <summary>Which slots the group has.</summary>
    public GroupSlots Slots => _store.OwnSlots;

    /// <inheritdoc cref="ActorStore.Format"/>
    public int Format => _store.Format;

    /// <inheritdoc/>
    public int LatestFormat => _host.LatestFormat;

    /// <inheritdoc cref="ActorStore.Inboxes"/>
    public Inboxes Inboxes => _store.Inboxes;

    /// <summary>The group's state, for the checks of a simulation.</summary>
    public ActorStore Store => _store;

    /// <summary>The index of the newest command since this object exists.</summary>
    public LogIndex LastApplied { get; private set; }

    /// <summary>All actors with their states, ordered by their keys.</summary>
    public IEnumerable<(string Key, ActorRecord Record)> Actors => _store.Actors.All;

    public LogIndex ComparesAt { get; private set; }

    /// <inheritdoc/>
    public bool WantsSnapshot { get; set; }

    /// <inheritdoc/>
    public long StateBytes => _store.Bytes;

    public Capabilities Capabilities => new()
    {
        Stored = new(
            _store.Tables, _store.CaptureHead, _store.Summarize,
            totals => _restoration.Resume(totals, _node!.Value.Scheduler.Turns)),

        // A decision runs no handler, and without it all later ones of its actor would be void.
        Skipping = new(CanSkip: () => !_store.LogsDecisions, Skip),
        Waiting = new(TryBeginQuery, Attach, Detach),
        IsForAnyReplica = ActorScopes.IsForAnyReplica,
        Scopes = ActorScopes.All,
        CaptureCanonical = CaptureCanonical,
        HasNewLayout = () => _store.Inboxes.Counts.Any(),
        ComparesAt = () => ComparesAt,
        AwaitsFormat = () => AwaitsFormat,
        ReadLimits = _ => ReadLimits(),
    };

    /// <summary>Whether a handler may be half done without a record that a restore could finish. Thread-safe.</summary>
    public bool AwaitsFormat =>
        _store.Format < Formats.Records && _catalog.CanAwaitCommands && (Volatile.Read(ref _term) is null || HasHadSlots);

    /// <summary>Until all members can read records, only a leader of release 0.5 can let handlers await commands.</summary>
    public bool AvoidsLeading => _store.Format < Formats.Records && LatestFormat >= Formats.Records && HasHadSlots
        && _catalog.CanAwaitCommands;

    /// <inheritdoc/>
    public IRunningHandlers? Running => _term?.Sequencer.Drain;

    /// <summary>A move needs the newest format in its target.</summary>
    private bool HasHadSlots => _store.Version > 0 && (_host.Group < _store.Groups || !_store.Slots.Owners.IsEmpty);

    private bool IsCompared => ComparesAt > LogIndex.Zero && ComparesAt == LastApplied;

    /// <summary>A handler must declare that it frees space: once it has called others, it is too late to refuse.</summary>
    public bool NeedsSpace(ReadOnlyMemory<byte> command) => Entries.ParseCommand(command) switch
    {
        { Call: { Released.Count: 0, Resolve: null } call } => !_catalog.FreesSpace(call),
        var other => other?.Move?.Prepare is { IsTarget: true },
    };

    /// <summary>
    /// Commands wait for the calls of their handlers, the messages that those must follow, the steps of a move, and reports about
    /// attempts. A message does not say whether a call follows it, so each counts.
    /// </summary>
    public bool IsAwaited(ReadOnlyMemory<byte> command) => Entries.ParseCommand(command)
        is { Call.Chain.Count: > 0 } or { Call.Source.Length: > 0 } or { Move.Part: not null } or { Move.Finish: not null }
        or { HasEnded: true } or { Survived: not null };

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        (LastApplied, _store.Time) = (context.Index, context.Time);
        var parsed = Entries.ParseCommand(command);
        if (_store.LogsDecisions && parsed?.Decision is { } decision)
        {
            var wasResyncing = _store.ResyncFrom is not null;
            var isApplied = _applier.Apply(context, decision, out var answer);
            _term?.OnSettled(decision, isApplied, answer);

            // The end of the resync ends the alarm about replicas that differed.
            if (wasResyncing && _store.ResyncFrom is null) ComparesAt = context.Index;
            return answer;
        }

        context.IsUnreadable = parsed is null;
        var outcome = Apply(context, parsed, isSkipped: false);

        // The version upgrade mends replicas whose handlers gave different results, but a sum of those would differ for good.
        context.MayDiffer = !_store.LogsDecisions || outcome.OutcomeCase != Outcome.OutcomeOneofCase.Result;
        _term?.Gate.Review();
        if (_store.Actors.Due.HasChanged) _term?.Sequencer.OnInboxesChanged();
        return outcome.ToByteArray();
    }

    /// <summary>
    /// A skipped message counts as received and refused. Otherwise its sender would deliver it again, and get nothing back.
    /// </summary>
    public void Skip(CommandContext context, ReadOnlyMemory<byte> command)
    {
        Apply(context, Entries.ParseCommand(command), isSkipped: true);
        _term?.Gate.Review();
    }

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are no query of actors.</exception>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        var parsed = Entries.ParseQuery(query) ?? throw new FormatException("The bytes are not a query of actors.");
        var reports = new GroupReports(_store);
        IMessage answer = parsed.QueryCase switch
        {
            ActorQuery.QueryOneofCase.Call => _replayed.Ask(parsed.Call),
            ActorQuery.QueryOneofCase.Overview => reports.Overview(_node?.Shapes.Misread ?? [], DescribeIndexes()),
            ActorQuery.QueryOneofCase.Projection => _store.Projections.Of(parsed.Projection),
            ActorQuery.QueryOneofCase.Inboxes => InboxReports.List(_store, parsed.Inboxes),
            ActorQuery.QueryOneofCase.Waits => _term?.WaitsOf(ActorKey.Of(parsed.Waits.Kind, parsed.Waits.Name)) ?? new(),
            ActorQuery.QueryOneofCase.List => reports.List(parsed.List),
            ActorQuery.QueryOneofCase.Describe => reports.Describe(parsed.Describe, _node?.Scheduler.Turns.UtcNow),
            ActorQuery.QueryOneofCase.Poll => _store.Events.Read(parsed.Poll),
            ActorQuery.QueryOneofCase.Locate => _store.Affinity.Locate(parsed.Locate, _store.Groups, _store.Version),
            ActorQuery.QueryOneofCase.Slots => Slots,
            _ => throw new FormatException("The query is empty, or of a newer version."),
        };
        return answer.ToByteArray();
    }

    public bool TryBeginQuery(ReadOnlyMemory<byte> query, IPendingQuery pending) =>
        _node?.Queries.TryBegin(query, pending, this) == true;

    /// <inheritdoc/>
    public IStateCapture Capture() => _store.Capture();

    public IStateCapture? CaptureCanonical() => _store.LogsDecisions || IsCompared ? _store.Capture() : null;

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are no snapshot of actors.</exception>
    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst) _replayed.Clear();
        if (isFirst) _node?.Queries.Release();
        if (isFirst) _restoration.Begin();
        _store.RestoreNext(ref snapshot, isFirst, isLast);
        if (isLast) _restoration.End();
    }

    public void Attach(IStateMachineTurns turns)
    {
        var scheduler = new HandlerScheduler(_catalog, _host, turns, _onFailure) { Shapes = _store.Shapes, Rows = _store.Rows };
        var shapes = new ShapeWatch(scheduler, _store.Shapes, _store.Inboxes);
        var slots = new SlotGate(scheduler, _store);
        _store.Shapes.IsOnlyGroup = () => _store.Groups <= 1 && _host.Group is null or 0 && _store.Slots.Moves == 0;
        _node = (scheduler, new QueryGate(_store, scheduler, slots, _maxActive, () => _term), slots, shapes);
        shapes.Begin();
        _store.Inboxes.OnCounted = () => _host.OnInboxes([.. _store.Inboxes.Counts.Select(counts => counts.Clone())]);
        _store.Actors.Paused.ReportTo(_host.OnPausedCount);
    }

    /// <inheritdoc/>
    public void Attach(IOutbox outbox) => _node!.Value.Shapes.Outbox = outbox;

    public void Detach()
    {
        EndTerm();
        _restoration.Stop();
        _node?.Scheduler.Stop();
        _node?.Queries.End();
        _node?.Shapes.End();
        _host.OnInboxes([]);
        _store.Actors.Paused.ReportTo(watcher: null);
        _replayed.Clear();
        _node = null;
    }

    /// <inheritdoc/>
    public void BeginTerm(IDecidingLeader leader)
    {
        _term = new LeaderTerm(_store, _node!.Value.Scheduler, _node.Value.Slots, leader, _maxActive);
        _term.Begin(() => AwaitsFormat);
    }

    /// <inheritdoc/>
    public void OnReadersChanged() => _term?.OnReadersChanged();

    /// <inheritdoc/>
    public void EndTerm()
    {
        _term?.End();
        _term = null;
    }

    /// <inheritdoc/>
    public void Decide(IPendingCommand command) => _term!.Gate.Accept(command);

    /// <inheritdoc/>
    public void OnNotApplied(ReadOnlyMemory<byte> decision)
    {
        if (Entries.ParseCommand(decision)?.Decision is { } lost) _term?.OnSettled(lost, isApplied: false);
    }

    public IEnumerable<LimitUse> ReadLimits() =>
    [
        new(LimitNames.AnsweredCalls, _store.Calls.Count, AnsweredCalls.MaxCalls),
        new(LimitNames.AnsweredBytes, _store.Calls.OutcomeBytes, AnsweredCalls.MaxBytes),
        new(LimitNames.Shapes, _store.Shapes.UsedCount, GroupShapes.MaxShapes),
        new(LimitNames.BusyActors, _term?.Sequencer.Activations.Busy ?? 0, ActivationTable.MaxBusy),
        new(LimitNames.ActorQueue, _node?.Scheduler?.LongestQueue ?? 0, CommandSequencer.MaxWaiting),
    ];

    private IEnumerable<IndexInGroup> DescribeIndexes() =>
        from kind in _catalog.Kinds
        from index in _catalog.Shapes.IndexesOf(kind).All
        let indexed = _store.Actors.Indexes.SeenBy(kind.Name, index.Id)
        let problem = indexed < _store.Actors.CountOf(kind.Name) ? _term?.Indexes.ProblemOf(index) : null
        select new IndexInGroup { Kind = kind.Name, Name = index.Name, Indexed = indexed, Problem = problem ?? "" };

    private void OnLeft(SlotRange slots)
    {
        _node?.Queries.Release(slots);
        _term?.Moves.OnLeft();
    }

    private Outcome Apply(CommandContext context, ActorCommand? command, bool isSkipped)
    {
        if (command is not { Groups: > 0, Version: > 0 }) return Outcomes.Refused("The command is not one of actors.");
        if (command.Format > 0) RaiseFormat(command.Format);
        if (command.VersionUpgrade is { Version: > 0 } begun) return Upgrade(command.Groups, begun.Version);
        if (command.Format > 0) return Outcomes.Done(default);
        if (command.Prepared is { } prepared) return Prepare(prepared.Group);
        if (_store.Version == 0) _store.Begin(command.Groups, command.Version);
        if (command.Groups != _store.Groups) return Outcomes.Refused(GroupCount.Refusal(_store.Groups, command.Groups));
        switch (command.CommandCase)
        {
            case ActorCommand.CommandOneofCase.Call when !_store.LogsDecisions:
                return _replayed.Handle(context, command.Call, isSkipped);
            case ActorCommand.CommandOneofCase.Call when command.Call.Released.Count > 0:
                _store.Releases.Release(context, command.Call);
                break;
            case ActorCommand.CommandOneofCase.Call when command.Call.Resolve is not null && _store.Format >= Formats.Inboxes:
                return _store.Inboxes.Resolve(context, command.Call, _store.Releases);
            case ActorCommand.CommandOneofCase.RetryWaiting: _store.Inboxes.RetryWaiting(); break;
            case ActorCommand.CommandOneofCase.RequireDelivered when _store.Format >= Formats.Inboxes:
                if (context.Outbox?.Find(ReceivedMessages.IdOf(command.RequireDelivered)) is null) break;
                return Outcomes.Refused("The sender has moved, and its former group has yet to deliver an earlier message.");

            // Only a leader of an earlier release appends it, before it stops at the version upgrade. The client sends it again.
            case ActorCommand.CommandOneofCase.Call: context.IsVoid = true; break;
            case ActorCommand.CommandOneofCase.Part when _store.LogsDecisions: _applier.Stage(command.Part); break;
            case ActorCommand.CommandOneofCase.Attempt when _store.LogsDecisions:
                _store.Attempts.Begin(command.Attempt);
                _term?.Sequencer.CrashLoopGuard.OnNews(command.Attempt.Id);
                break;
            case ActorCommand.CommandOneofCase.Ended when _store.LogsDecisions:
                _store.Attempts.OnEnded(command.Ended);
                _term?.Sequencer.CrashLoopGuard.OnNews(command.Ended);
                break;
            case ActorCommand.CommandOneofCase.Survived when _store.Format >= Formats.Inboxes:
                foreach (var id in command.Survived.Ids) _store.Attempts.OnSurvived(id, command.Survived.Term);
                foreach (var id in command.Survived.Ids) _term?.Sequencer.CrashLoopGuard.OnNews(id);
                break;
            case ActorCommand.CommandOneofCase.Cutoff when _store.LogsDecisions:
                _store.Calls.OnCutoff(command.Cutoff);
                _store.Slots.OnCutoff();
                break;
            case ActorCommand.CommandOneofCase.RaiseVersion:
                _store.Begin(_store.Groups, Math.Max(_store.Version, command.Version));
                _store.Inboxes.RetryWaiting();
                return Outcomes.Done(_store.Slots.IsPrepared ? Slots.ToByteArray() : default);
            case ActorCommand.CommandOneofCase.Move when _store.Slots.IsPrepared:
                return _applier.Moves.Apply(context, command.Move);
            case ActorCommand.CommandOneofCase.StartFeed when _store.Format >= Formats.Rows:
                _store.Feeds.Start(command.StartFeed);
                break;
            case ActorCommand.CommandOneofCase.SaveProjection when _store.Format >= Formats.Rows:
                return _store.Projections.Save(command.SaveProjection);
            case ActorCommand.CommandOneofCase.Compare: ComparesAt = context.Index; break;
            case ActorCommand.CommandOneofCase.Start: break;
            default: return Outcomes.Refused("The command is empty, or of a newer version.");
        }

        return Outcomes.Done(default);
    }

    private void RaiseFormat(int format)
    {
        var former = _store.Version > 0 ? _store.Format : Formats.Latest;
        _store.RaiseFormat(format);
        _restoration.ReportFormat(former);
        _term?.Indexes.Review();
        _term?.Sequencer.Resumptions.ResumeAll();
    }

    private Outcome Prepare(int group)
    {
        _store.Slots.Prepare(group);
        return Outcomes.Done(Slots.ToByteArray());
    }

    /// <summary>A snapshot follows, so that no later program runs the handlers of the earlier entries again.</summary>
    private Outcome Upgrade(int groups, int version)
    {
        var isUpgrade = !_store.LogsDecisions && _store.Version > 0;
        WantsSnapshot |= isUpgrade;
        if (isUpgrade) ActorLog.Upgraded(_host.Log, _host.Name);
        if (isUpgrade) (_store.IsUpgraded, _store.ResyncFrom) = (true, "");
        _term?.Resync.Review();
        if (_store.Version == 0) _store.Begin(groups, version);
        _store.LogsDecisions = true;
        _replayed.Clear();
        return Outcomes.Done(default);
    }
}
