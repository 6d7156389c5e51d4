using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Execution;
using Raft.Actors.Integrity;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using Raft.Actors.Telemetry;
using Raft.Actors.Watching;

namespace Raft.Actors.Applying;

/// <summary>The node's connection to its state machine's actor: what it was sent, and how far it is.</summary>
/// <param name="settings">The node's settings.</param>
/// <param name="telemetry">Measures the state machine's work.</param>
/// <param name="journal">The node's journal, which contains its snapshots.</param>
/// <param name="machine">Creates an empty state machine; called once, at the start.</param>
/// <param name="recovery">Logs the progress of recovery.</param>
/// <param name="changes">Receives what the state machine publishes.</param>
/// <param name="integrity">Guards the group against the state machine.</param>
/// <param name="store">The node's state store.</param>
internal sealed class StateMachineLink(
    RaftSettings settings, NodeTelemetry telemetry, DurableJournal journal, Func<IStateMachine> machine, RecoveryLog recovery,
    ChangeLog changes, NodeIntegrity integrity, ReplicaStore store)
{
    private readonly ApplyQueue _queue = new(settings.MaxAppendEntries, settings.MaxAppendBytes, settings.MaxPendingBytes);
    private readonly Queue<EntriesReapplying> _reapplying = new();
    private IActorRef _actor = ActorRefs.Nobody;
    private LogIndex _installedIndex = LogIndex.Zero;
    private SnapshotRestoring? _restoring;
    private StoredSnapshot? _toRestore;
    private Exception? _failure;
    private long _restoredBytes;
    private bool _isFull;

    /// <summary>Returns the cluster of the node, which a recovery replaces.</summary>
    public Func<ClusterId> Cluster { private get; init; } = () => default;

    /// <summary>The newest entry that the state machine has applied.</summary>
    public LogIndex LastApplied { get; private set; } = LogIndex.Zero;

    /// <summary>Whether effects wait for a log time after that of this entry.</summary>
    public bool HasTimers { get; private set; }

    /// <inheritdoc cref="CommitPosition.ApplyBuild"/>
    public ulong ApplyBuild => Capabilities.ApplyBuild;

    /// <inheritdoc cref="CommitPosition.AwaitsFormat"/>
    public bool AwaitsFormat => Capabilities.AwaitsFormat?.Invoke() == true;

    /// <inheritdoc cref="LogPage.HasJsonCommands"/>
    public bool HasJsonCommands => Capabilities.Commands?.AreJson == true;

    /// <summary>Whether the state machine decides commands before the log.</summary>
    public bool Decides => Capabilities.Deciding is not null;

    /// <summary>Whether the state machine has tasks while its node leads.</summary>
    public bool HasLeaderTasks => Leases is not null;

    /// <summary>Whether there is room for more leases; null if the state machine has none.</summary>
    public LeaseLimit? Leases { get; private set; }

    /// <summary>What the state machine can do.</summary>
    public Capabilities Capabilities { get; private set; } = new();

    /// <summary>What this replica can apply.</summary>
    public FeatureSet Features { get; private set; }

    /// <summary>The version of its state after the newest applied entry.</summary>
    public int Version { get; private set; }

    /// <summary>The index of the members, if the last leader knew that all of them can give keys a lifetime; else null.</summary>
    public LogIndex? KeyKeepersAt { get; set; }

    /// <summary>Whether there is space for more commands.</summary>
    public SpaceQuota Quota { get; } = new(settings);

    /// <summary>Queries that were sent, and that the state machine has neither answered nor begun to answer.</summary>
    public int Unanswered { get; private set; }

    /// <summary>
    /// Whether the state machine has yet to restore the leader's snapshot; until then the node acknowledges nothing.
    /// </summary>
    public bool IsRestoring => LastApplied < _installedIndex;

    /// <summary>The state machine has yet to read events of the journal after this one.</summary>
    public long NeedsEventsAfter => Reapplying?.Before ?? Unrestored?.Parts.Before ?? long.MaxValue;

    /// <summary>Guards the group against the state machine.</summary>
    public NodeIntegrity Integrity => integrity;

    /// <summary>The node's state store.</summary>
    public ReplicaStore Store => store;

    /// <summary>
    /// Whether the node has lost its state, though not its log. It applies nothing until it has the leader's snapshot.
    /// </summary>
    public bool IsLost => store.Loss is not null;

    /// <summary>
    /// Returns the oldest snapshot that can give the node its state back, which must be newer than one that it has left.
    /// </summary>
    public LogIndex? NeedsStateAt(LogIndex commitIndex) => !IsLost ? null : store.HasLeftState ? commitIndex.Next() : commitIndex;

    /// <summary>Whether the other members have outvoted this replica.</summary>
    public bool HasDiverged => integrity.Comparison.HasDiverged;

    /// <summary>Returns the refusal of a command or a query while no replica can be trusted; otherwise null.</summary>
    public ReadOnly? RefusalInDispute(long requestId) =>
        integrity.Comparison.Refusal is { } why ? new ReadOnly(requestId, why) { Code = RefusalCodes.ReplicasDiffer } : null;

    /// <inheritdoc cref="ReplicaComparison.ConfirmedAt"/>
    public LogIndex ConfirmedAt => integrity.Comparison.ConfirmedAt;

    /// <summary>Whether another node should lead. A leader that decides would give its state to all replicas.</summary>
    public bool IsUnfit =>
        integrity.IsUnfit || (Decides && integrity.Comparison.IsStateOutvoted) || IsLost || Quota.IsStoreShort
        || Capabilities.Deciding?.AvoidsLeading == true;

    /// <summary>Logs the progress of recovery.</summary>
    public RecoveryLog Recovery => recovery;

    /// <summary>
    /// Whether committed entries of <c>raft.max-pending-bytes</c> are not applied. A leader then accepts no proposals.
    /// </summary>
    public bool IsLagging => _queue.IsLagging;

    /// <summary>Whether a query would wait for more than the few batches that the state machine has.</summary>
    public bool HasBacklog => !_queue.IsEmpty || _restoring is not null || Reapplying is not null;

    /// <summary>
    /// The newest entry that a follower may acknowledge of those up to <paramref name="match"/>. If its state machine lags, it
    /// acknowledges no later entries, so the leader's window stays closed and the follower's memory is bounded. A match that is
    /// too low is always safe, and these entries need no acknowledgement to be applied: they are committed.
    /// </summary>
    public LogIndex Acknowledgeable(LogIndex match) =>
        IsRestoring ? LogIndex.Zero
        : IsLagging ? LogIndex.Min(match, _queue.LagsAt)
        : match;

    /// <summary>The content of the first entry of this node's term as a leader.</summary>
    public ReadOnlyMemory<byte> Announcement => Capabilities.Commands?.Announcement(settings.MaxCommandBytes) ?? default;

    /// <summary>Returns the applied commands among some entries that are known to have published nothing.</summary>
    public IReadOnlyList<LogIndex> WithoutChanges(IEnumerable<LogEntry> entries) =>
        changes.WithoutChanges(entries.Where(e => e.Kind == EntryKind.Command && e.Index <= LastApplied).Select(e => e.Index));

    /// <summary>Starts the state machine's actor as a child of the node.</summary>
    public void Start(IActorContext context, UnusedNumbers numbers)
    {
        // A state machine writes a little more than it is asked for, and the journal would need a second event for the rest.
        var partBytes = Math.Max(1, settings.SnapshotChunkBytes / 8 * 7);
        var empty = machine();
        Capabilities = Capabilities.Of(empty);
        Features = Capabilities.Deciding is { } deciding
            ? new(Protocol.Features.Decisions | Protocol.Features.Moves | Protocol.Features.KeyLifetime, deciding.LatestFormat)
            : new(Protocol.Features.KeyLifetime, Capabilities.Versions?.Latest ?? 0);
        var stores = store.Start(context, Capabilities, numbers);
        Quota.Start(Capabilities, store);
        telemetry.Gauges.Alarms = integrity;

        // The replicas of actors and of the store run no code of the program, and the operator's tokens are in the store.
        var node = context.Self;
        if (!Decides && Capabilities.Leading is null)
            integrity.Comparison.KeepDispute = () => node.Tell(TakeSnapshot.Instance, ActorRefs.Nobody);
        Leases = Capabilities.Leading is { } leading ? new LeaseLimit(leading, settings.MaxLeases) : null;
        telemetry.Gauges.Leases = Capabilities.Leading?.Counts;
        var adapter = Capabilities.Waiting is null
            ? null
            : new StateMachineAdapter(Capabilities, context.Parent, settings, () => Quota.MaxBytes);
        telemetry.Limits.Add(this, () =>
        [
            new(LimitNames.StateBytes, Quota.StateBytes, Quota is { Machine: null, StateBytes: 0 } ? 0 : Quota.MaxBytes),
            new(LimitNames.PendingReads, Unanswered, settings.MaxPendingReads),
            .. Leases?.ReadLimits() ?? [],
            .. adapter?.ReadLimits() ?? [],
            .. Capabilities.ReadLimits?.Invoke(settings) ?? [],
        ]);
        var actor = StateMachineActor.Props(
            empty, settings.Group, context.Parent, settings.MaxAppendBytes, partBytes, telemetry, changes, integrity.Guards,
            adapter, stores);
        _actor = context.ActorOf(actor.WithDispatcher(RaftDispatchers.StateMachines), "state-machine");
        context.Watch(_actor);
    }

    /// <summary>Passes on committed entries, which the state machine applies in order (Raft §5.3).</summary>
    public void Apply(IReadOnlyList<LogEntry> entries, IReadOnlyList<WaitingClient> waiting)
    {
        _queue.Add(new ApplyCommitted(entries, waiting)
        {
            CommittedAt = telemetry.ApplyBegins(),
            HasDiverged = integrity.Comparison.HasDiverged,
        });
        HandOut();
    }

    /// <summary>Makes the state machine apply committed entries that are not in memory, after the snapshot before them.</summary>
    /// <param name="from">The first one.</param>
    /// <param name="to">The last one.</param>
    /// <param name="termAt">The term of each of them.</param>
    /// <param name="onRead">Receives them when they are read.</param>
    public void Reapply(LogIndex from, LogIndex to, Func<LogIndex, Term?> termAt, Action<IReadOnlyList<LogEntry>> onRead)
    {
        var reapplying = new EntriesReapplying(from, to, Unrestored?.Parts.Before ?? 0, termAt, journal, entries =>
        {
            onRead(entries);
            _actor.Tell(new ApplyCommitted(entries, []) { CommittedAt = telemetry.ApplyBegins() });
        });
        _reapplying.Enqueue(reapplying);
        Send(reapplying);
    }

    /// <summary>Sends a message about deciding. It need not wait for the entries that were committed before.</summary>
    public void TellAdapter(object message) => _actor.Tell(message);

    /// <inheritdoc cref="Capabilities.Scopes"/>
    public ReadScopes? Scopes => Capabilities.Scopes;

    /// <summary>Whether a follower may answer a linearizable query whose caller has not said so.</summary>
    public bool IsForAnyReplica(Query query) =>
        !query.IsBarrier && (Capabilities.IsForAnyReplica?.Invoke(query.Payload) ?? Capabilities.Waiting is null);

    /// <summary>Whether a query asks about the leadership itself, so that no lease may stand for a round.</summary>
    public bool NeedsRound(Query query) => query.IsBarrier || Capabilities.Leading?.IsForLeader(query.Payload.Span) == true;

    /// <summary>Whether the limit allows one more query.</summary>
    public bool HasRoom(int waiting = 0) => Unanswered + waiting < settings.MaxPendingReads;

    /// <summary>Makes the state machine answer a client's queries after all entries that were committed before.</summary>
    /// <param name="client">The client.</param>
    /// <param name="queries">Its queries.</param>
    /// <param name="confirmedIn">The term in which a majority confirmed this leader after they arrived; null if none did.</param>
    /// <param name="isGranted">Whether a granted index or a lease shows that the state has all that was committed.</param>
    public void Answer(IActorRef client, List<Query> queries, Term? confirmedIn = null, bool isGranted = false)
    {
        Unanswered += queries.Count;
        telemetry.ReadsAccepted(queries.Count);
        Send(new AnswerQueries(client, queries, integrity.Comparison.HasDiverged || IsLost)
        {
            ConfirmedIn = confirmedIn,
            IsLinearizable = isGranted || confirmedIn is not null,
            Cluster = Cluster(),
        });
    }

    /// <summary>Makes the state machine hand out effects, after it has applied all entries that were committed before.</summary>
    public void TakeEffects(GetEffects get) => Send(get);

    /// <summary>Makes the state machine write a snapshot of its state, after all entries that were committed before.</summary>
    /// <param name="isWhole">Whether a checkpoint won't do.</param>
    public void WriteSnapshot(bool isWhole) => Send(new WriteSnapshot { IsWhole = isWhole });

    /// <summary>
    /// Makes the state machine write the next part of a snapshot, or drop it. That need not wait for the entries that were
    /// committed before.
    /// </summary>
    public void ContinueSnapshot(long capture, bool isWanted) => _actor.Tell(new ContinueSnapshot(capture, isWanted));

    /// <summary>Makes the state machine continue from the state store, or else restore the journal's snapshot.</summary>
    /// <param name="snapshot">That snapshot.</param>
    /// <param name="opened">The store that continues it; null if there is none.</param>
    /// <returns>The last entry that the state has then.</returns>
    public LogIndex Recover(StoredSnapshot snapshot, OpenStore? opened)
    {
        if (opened is not null)
        {
            var index = new LogIndex(opened.Record.Index);
            recovery.OnStoreOpened(index, _restoredBytes = opened.Record.RestoredBytes);
            Send(opened);
            if (_restoredBytes == 0) return index;
        }

        if (!IsLost) Restore(snapshot);
        return snapshot.Last.Index;
    }

    /// <inheritdoc cref="RenumberState"/>
    public void Renumber(LogPoint last) => Send(new RenumberState(last));

    /// <summary>Makes the state machine continue from a store that is ahead of the journal.</summary>
    public void RecoverAhead()
    {
        var opened = store.OpenAhead();
        recovery.OnStoreOpened(new LogIndex(opened.Record.Index), restoredBytes: 0);
        Send(opened);
    }

    /// <summary>Passes on a part of a snapshot that arrives in a new store.</summary>
    public void Receive(RestorePart part) => Send(part);

    /// <summary>Makes another node's snapshot the state.</summary>
    /// <param name="snapshot">The snapshot in the journal.</param>
    /// <param name="arrived">The store that has it, if that is a checkpoint. Otherwise the state machine restores it.</param>
    public void Install(StoredSnapshot snapshot, StoreCommitted? arrived = null)
    {
        _installedIndex = snapshot.Last.Index;
        store.OnInstalled(arrived);
        if (arrived is null) Restore(snapshot);
        else Send(ReportProgress.Instance);
    }

    /// <summary>Has commands weighed for which there may be no space; they come back as a proposal of their client.</summary>
    public void Weigh(IActorRef client, IReadOnlyList<Proposal> proposals) => _actor.Tell(new WeighCommands(client, proposals));

    /// <summary>The state store has taken a commit, which may be of a state that a snapshot is about to replace.</summary>
    public void OnCommitted(StoreCommitted committed)
    {
        if (!IsRestoring && !IsLost) store.OnCommitted(committed);
    }

    /// <summary>The state machine has read a part of a snapshot.</summary>
    public void OnPartRestored(PartRestored part)
    {
        if (_restoring is null || _restoring.Store != part.Store) return;
        recovery.OnPartRestored(_restoring.Snapshot, _restoring.Offset);
        _restoring.OnPartRestored();
        store.DeleteReplaced();
    }

    /// <summary>The state machine has applied entries or restored a snapshot, and can take more.</summary>
    public void OnApplied(EntriesApplied applied)
    {
        LastApplied = applied.LastApplied;
        Quota.OnApplied(applied.StateBytes, applied.Keys);
        HasTimers = applied.HasTimers;
        (Version, _isFull) = (applied.Version, applied.IsFull);
        _queue.OnApplied(LastApplied);
        if (_restoring?.Snapshot is { } snapshot && snapshot.Last.Index <= LastApplied)
        {
            recovery.OnRestored(snapshot);
            _restoring = null;
            store.DeleteOthers();
        }

        if (!_isFull && Reapplying?.OnApplied(LastApplied) == true) _reapplying.Dequeue();
        HandOut();
    }

    /// <summary>Keeps what the leader says that the members can apply.</summary>
    public void OnHeartbeat(AppendEntries heartbeat, LogIndex membersAt) =>
        KeyKeepersAt = heartbeat.MembersKeepKeys ? membersAt : null;

    /// <summary>The state machine has answered queries.</summary>
    public void OnAnswered(QueriesAnswered answered) => Unanswered -= answered.Count;

    /// <summary>The state machine threw an exception; its actor stops.</summary>
    public void OnFailure(Exception failure) => _failure = failure;

    /// <summary>The snapshot that the state machine is restoring, or else will restore next; null if there is none.</summary>
    private StoredSnapshot? Unrestored => _restoring?.Snapshot ?? _toRestore;

    private EntriesReapplying? Reapplying => _reapplying.TryPeek(out var first) ? first : null;

    private void Restore(StoredSnapshot snapshot)
    {
        _toRestore = snapshot;
        Send(snapshot);
    }

    private void Send(object message)
    {
        _queue.Add(message);
        HandOut();
    }

    /// <summary>What follows a snapshot or entries in the journal waits until the state machine has them.</summary>
    private void HandOut()
    {
        while (_restoring is null && Reapplying is not { HasBegun: true } && _queue.Next(!_isFull) is { } message)
        {
            switch (message)
            {
                case StoredSnapshot snapshot:
                    if (_toRestore == snapshot) _toRestore = null;
                    recovery.OnRestoreBegins();
                    var id = store.IdOf(snapshot);
                    (_restoring, _restoredBytes) = (new SnapshotRestoring(snapshot, journal, _actor, id, _restoredBytes), 0);
                    _restoring.Continue();
                    break;
                case EntriesReapplying entries: entries.Begin(); break;
                default: _actor.Tell(message); break;
            }
        }
    }

    /// <summary>The reason to halt a node whose state machine has stopped, or to restart it.</summary>
    public Exception Failure() => _failure is StateLostException ? _failure
        : _failure?.GetBaseException() as OutOfMemoryException ?? (Exception)Halt();

    private NodeHaltedException Halt() => new(
        $"the state machine failed: {_failure?.Message.TrimEnd('.') ?? "it stopped"}. "
        + (_failure is MisreadCommandException
            ? MisreadCommandException.Remedy
            : "Fix the state machine and start the node again.")
        + (integrity.Guards.Calls.FailedAt is { } command ? $" {command}" : ""));
}
