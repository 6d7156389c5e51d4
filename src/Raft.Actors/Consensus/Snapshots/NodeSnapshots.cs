using Akka.Actor;
using Raft.Actors.Applying;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Snapshots;

/// <summary>
/// The snapshots of a node (Raft §7, dissertation §5.1): the newest one on disk, when the next one is due, which requests wait
/// for it, and which one is being written: one of the node's own state or the leader's.
/// </summary>
/// <param name="settings">The node's settings.</param>
/// <param name="telemetry">Measures snapshots.</param>
/// <param name="write">Makes the state machine write a snapshot.</param>
/// <param name="turn">When the node may take one.</param>
/// <param name="replyAs">The sender of the answers.</param>
/// <param name="store">The node's state store.</param>
internal sealed class NodeSnapshots(
    RaftSettings settings, NodeTelemetry telemetry, Action write, SnapshotTurn turn, IActorRef replyAs, ReplicaStore store)
{
    /// <summary>Maximum number of requests that may wait for one snapshot.</summary>
    private const int MaxRequesters = 64;

    private const long MinLogBytes = 1 << 20;

    private readonly List<Waiting> _requests = [];

    /// <summary>Whether the state machine is about to capture its state for the journal.</summary>
    private bool _isTaking;

    /// <summary>Whether that snapshot still waits for the node's turn.</summary>
    private bool _waitsForTurn;

    /// <summary>The parts that were last passed to the journal, since the last one at offset 0.</summary>
    private SnapshotParts _written = new(LogIndex.Zero);

    /// <summary>Encoded bytes of the entries committed since the last snapshot was requested from the state machine.</summary>
    private long _bytesSince;

    private TimeSpan _pauseEnd;

    /// <summary>The snapshots that are being read for backups.</summary>
    public ReadBackups Backups { get; } = new();

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public string? Failure { get; private set; }

    /// <summary>Says that the node has lost its state; null if it has one.</summary>
    public string? Loss => store.Loss is { } why ? $"{settings.NodeId} waits for the state of another node: {why}." : null;

    /// <summary>The size of the snapshot that the node was last offered, if its disk had no room for it.</summary>
    public long? LacksRoomFor { get; set; }

    /// <summary>Why the node takes no snapshots; null if it does.</summary>
    public string? Problem => LacksRoomFor is { } bytes
        ? $"{settings.NodeId} needs a snapshot of {Readable.Bytes(bytes)}, and its disk has no room for it. Delete unused items "
            + "through the API, enlarge that disk, or free up space outside the data folder."
        : Loss ?? Failure;

    /// <summary>The newest complete snapshot on disk; null if there is none.</summary>
    public StoredSnapshot? Newest { get; private set; }

    /// <summary>Last index that this snapshot replaces.</summary>
    public LogIndex Index => Newest?.Last.Index ?? LogIndex.Zero;

    /// <summary>The snapshot of the node's own state that is being saved; null if there is none.</summary>
    public SnapshotSaving? Saving { get; private set; }

    /// <summary>The leader's snapshot that is arriving; null if there is none.</summary>
    public SnapshotReception? Reception { get; private set; }

    /// <summary>Whether a snapshot of the node's own state is being taken; its first part has yet to be written.</summary>
    public bool IsTaking => _isTaking || Saving is { HasBegun: false };

    /// <summary>
    /// Whether a follower needs a snapshot whose next entries are no longer in memory. A newer snapshot could not keep them, so
    /// it waits.
    /// </summary>
    public bool IsPostponed { get; set; }

    /// <summary>The entries up to this one must not reach a node with an empty journal, which would apply them again.</summary>
    public LogIndex DropsTo { get; set; }

    /// <summary>
    /// Whether a checkpoint should wait for followers that lag. It drops their entries much sooner than a snapshot would, and
    /// those are cheaper to send than a state of twice their size.
    /// </summary>
    public bool MayWaitForFollowers =>
        IsOfCheckpoints && _bytesSince >= BytesBetween && _bytesSince < Math.Min(store.SnapshotBytes / 2, RoomForLog);

    private bool IsUnderWay => _isTaking || Saving is not null || Reception is not null;

    private bool IsOfCheckpoints => Newest is { IsCheckpoint: true } && store.TakesCheckpoints;

    /// <summary>Whether the state is to be in the journal, and the newest snapshot still needs the store.</summary>
    private bool IsLeavingStore => Newest is { IsCheckpoint: true } && !store.TakesCheckpoints;

    /// <summary>
    /// A checkpoint writes only the rows that have changed, but small commands can change large rows. On a tight disk the log
    /// gets a quarter of the room that is left.
    /// </summary>
    private long BytesBetween => Math.Min(
        Math.Max(settings.SnapshotAfterBytes, IsOfCheckpoints ? store.CommitBytes / 4 : Newest?.Length ?? 0), RoomForLog);

    private long RoomForLog => Math.Max(MinLogBytes, store.SpareBytes / 4);

    /// <summary>
    /// Whether the state machine failed recently. A failed attempt can cost as much as writing a snapshot, so the next one waits
    /// for <c>raft.snapshot-retry-pause</c>.
    /// </summary>
    private bool IsPaused(TimeSpan now) => now < _pauseEnd;

    /// <summary>Recovery found a complete snapshot.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="bytesSince">The size of the entries after it that the state store has, which are not applied again.</param>
    public void OnRecovered(StoredSnapshot snapshot, long bytesSince) => (Newest, _bytesSince) = (snapshot, bytesSince);

    /// <inheritdoc cref="ReplicaStore.Read"/>
    public ISnapshotSource? ReadNewest() => store.Read(Newest);

    /// <summary>Events are passed to the journal.</summary>
    /// <param name="events">The events.</param>
    /// <param name="firstSequenceNr">Sequence number of the first one.</param>
    public void OnWriteBegins(IReadOnlyList<RaftEvent> events, long firstSequenceNr)
    {
        for (var i = 0; i < events.Count; i++)
        {
            if (events[i] is not SnapshotPartSaved part) continue;
            if (part.Offset == 0) _written = new SnapshotParts(part.Index, isSigned: settings.Keys is not null);
            _written.Add(part, firstSequenceNr + i);
        }
    }

    /// <summary>
    /// Handles a request for a snapshot. It is answered when one is on disk that has every write that the node had answered.
    /// </summary>
    /// <param name="requester">Who waits for it.</param>
    /// <param name="commitIndex">The node's commit index.</param>
    /// <param name="now">The current time.</param>
    /// <param name="dropsEntries">Whether the log must shrink. Otherwise a commit of the state store will do.</param>
    public void OnTakeSnapshot(IActorRef requester, LogIndex commitIndex, TimeSpan now, bool dropsEntries)
    {
        if (Loss is { } loss)
            Refuse(requester, loss);
        else if (commitIndex == LogIndex.Zero)
            Refuse(requester, $"{settings.NodeId} knows of no committed entry yet; try again once it has heard from a leader.");
        else if (commitIndex == Index && !IsLeavingStore)
            requester.Tell(Taken(), replyAs);
        else if (IsPaused(now))
            Refuse(requester, $"{Failure} The next attempt is possible in {Math.Ceiling((_pauseEnd - now).TotalSeconds)} s.");
        else if (IsPostponed && (dropsEntries || !IsOfCheckpoints))
            Refuse(requester, $"{settings.NodeId} is sending its snapshot to a follower. Try again when that has finished.");
        else if (_requests.Count >= MaxRequesters)
            Refuse(requester, $"{settings.NodeId} is taking a snapshot, and {MaxRequesters} requests are already waiting.");
        else
        {
            _requests.Add(new Waiting(requester, IsUnderWay ? commitIndex : LogIndex.Zero, now, dropsEntries));
            Begin();
        }
    }

    /// <summary>Counts committed entries towards the next snapshot.</summary>
    public void Count(IReadOnlyList<LogEntry> entries)
    {
        foreach (var entry in entries) _bytesSince += entry.EncodedBytes;
    }

    /// <summary>
    /// Starts a snapshot when enough bytes were committed since the last one: at least as many as that one has (dissertation
    /// §5.1.3).
    /// </summary>
    /// <param name="entries">The committed entries.</param>
    /// <param name="isLeader">Whether the node leads; then it lets the followers go first.</param>
    /// <param name="now">The current time.</param>
    /// <param name="waits">Whether it waits for a follower.</param>
    public void OnCommitted(IReadOnlyList<LogEntry> entries, bool isLeader, TimeSpan now, bool waits)
    {
        Count(entries);

        // The leader sends entries, so it no longer sends a snapshot.
        GiveUpReception();
        LacksRoomFor = null;
        var isDue = !IsPostponed && settings.SnapshotAfterBytes > 0 && _bytesSince >= BytesBetween && !IsPaused(now);
        if (isDue && !waits && _bytesSince >= Math.Min(turn.After(BytesBetween, isLeader), RoomForLog)) Begin();
    }

    /// <summary>Starts a snapshot that the node itself needs, unless it can't take one now.</summary>
    public void Request(TimeSpan now)
    {
        if (!IsPostponed && !IsPaused(now)) Begin();
    }

    /// <summary>The state machine captured its state.</summary>
    /// <param name="index">The last entry that the snapshot replaces.</param>
    /// <param name="inStore">The state store that has the state; 0 if its bytes follow.</param>
    /// <returns>Whether the caller must save the snapshot.</returns>
    public bool OnCaptured(LogIndex index, long inStore)
    {
        _isTaking = false;
        var onlyCommits = inStore != 0 && IsPostponed;
        if (Reception is null && Loss is null && !onlyCommits && (Newest?.IsReplacedBy(index, inStore) ?? index > Index))
            return true;
        EndTurn();
        if (onlyCommits) AnswerRequesters(new SnapshotTaken(settings.NodeId, index, store.SnapshotBytes));
        else if (Reception is null) AnswerRequesters();
        return false;
    }

    /// <summary>Starts saving a snapshot that the state machine is writing.</summary>
    /// <param name="last">The last entry that it replaces.</param>
    /// <param name="capture">The number of the capture.</param>
    /// <param name="inStore">The state store that has the state; 0 if its bytes follow.</param>
    public void Save(LogPoint last, long capture, long inStore) =>
        Saving = new SnapshotSaving(last, capture, telemetry.SnapshotBegins()) { Store = inStore };

    /// <summary>The state machine could not write a snapshot.</summary>
    public void OnFailed(SnapshotFailed failed, TimeSpan now)
    {
        Failure = $"The state machine of {settings.NodeId} could not write a snapshot: {failed.Reason}";
        _pauseEnd = now + settings.SnapshotRetryPause;
        telemetry.SnapshotFailed();
        (_isTaking, Saving) = (false, null);
        _bytesSince = BytesBetween;
        EndTurn();
        RefuseRequesters(Failure);
    }

    /// <summary>
    /// Another node's snapshot begins to arrive. It takes the place of one that was arriving, and of a snapshot of the node's own
    /// state.
    /// </summary>
    /// <param name="part">Its first part to arrive.</param>
    /// <param name="lastSequenceNr">Sequence number of the journal's newest event.</param>
    /// <param name="store">See <see cref="SnapshotReception.Store"/>.</param>
    public SnapshotReception Receive(InstallSnapshot part, long lastSequenceNr, long store = 0)
    {
        Saving = null;
        EndTurn();
        return Reception = new SnapshotReception(part, lastSequenceNr, telemetry.SnapshotBegins()) { Store = store };
    }

    /// <summary>All parts of a snapshot are on disk.</summary>
    /// <returns>The snapshot. It is complete when <see cref="SnapshotSaved"/> is on disk, too.</returns>
    public StoredSnapshot OnPartsSaved(LogPoint last) => new(last, _written);

    /// <summary>A snapshot is on disk.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="began">When it began; null if nothing measures.</param>
    public void OnSaved(StoredSnapshot snapshot, TimeSpan? began)
    {
        if (Saving?.Last == snapshot.Last) Saving = null;
        if (Reception?.Last == snapshot.Last) Reception = null;
        (Newest, Failure) = (snapshot, null);
        EndTurn();
        telemetry.SnapshotEnds("save", began);
    }

    /// <summary>A snapshot is on disk. Answers the waiting requests, and repeats those for which it is too old.</summary>
    public void AnswerRequesters(SnapshotTaken? answer = null)
    {
        answer ??= Taken();
        Waiting[] requests = [.. _requests];
        _requests.Clear();
        foreach (var (requester, needed, time, dropsEntries) in requests)
        {
            if (needed <= answer.Index) requester.Tell(answer, replyAs);
            else OnTakeSnapshot(requester, needed, time, dropsEntries);
        }
    }

    /// <summary>The leader's snapshot replaces this node's state.</summary>
    public void OnInstalled() => (_bytesSince, LacksRoomFor) = (0, null);

    /// <summary>Gives up the leader's snapshot, if one is arriving. If requests wait, the node takes one of its own.</summary>
    public void GiveUpReception()
    {
        if (Reception is null) return;
        Reception = null;
        if (_requests.Count > 0) Begin();
    }

    /// <summary>The node stops.</summary>
    public void OnStopping()
    {
        EndTurn();
        RefuseRequesters($"{settings.NodeId} stopped before its snapshot was on disk.");
    }

    private void RefuseRequesters(string reason)
    {
        foreach (var request in _requests) Refuse(request.Requester, reason);
        _requests.Clear();
    }

    /// <summary>Starts a snapshot, unless one is under way.</summary>
    public void Begin()
    {
        if (IsUnderWay) return;
        if (Loss is { } loss)
        {
            RefuseRequesters(loss);
            return;
        }

        (_isTaking, _waitsForTurn) = (true, true);
        if (turn.TryBegin()) OnTurn();
    }

    /// <summary>It is the node's turn to take the snapshot that is due, unless it has passed the turn on.</summary>
    public void OnTurn()
    {
        if (!_waitsForTurn) return;
        _waitsForTurn = false;
        _bytesSince = 0;
        write();
    }

    /// <summary>A node that leaves the queue gets no turn, so it gives up the snapshot that waits for one.</summary>
    private void EndTurn()
    {
        turn.End();
        if (_waitsForTurn) (_isTaking, _waitsForTurn) = (false, false);
    }

    private SnapshotTaken Taken() =>
        new(settings.NodeId, Index, Newest is { IsCheckpoint: true } ? store.SnapshotBytes : Newest?.Length ?? 0);

    private void Refuse(IActorRef requester, string reason) => requester.Tell(new SnapshotRefused(reason), replyAs);

    /// <summary>A request. If it has joined a snapshot that was under way, that one must reach the needed index.</summary>
    private readonly record struct Waiting(IActorRef Requester, LogIndex Needed, TimeSpan Time, bool DropsEntries);
}
