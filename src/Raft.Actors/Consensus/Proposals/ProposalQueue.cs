using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Proposals;

/// <summary>
/// The proposals that a leader has accepted, until they are applied: first pending, then in the log, then committed.
/// </summary>
internal sealed class ProposalQueue
{
    private readonly LeaderState _leader;
    private readonly RaftSettings _settings;
    private readonly PendingBytes _ofProcess;
    private readonly ReadOnlyMemory<byte> _saltedLimits;
    private readonly Queue<PendingProposal> _pending = new();
    private readonly Queue<WaitingClient> _uncommitted = new();
    private readonly Queue<WaitingClient> _applying = new();
    private bool _areLimitsInLog;
    private int _unapplied;
    private int _undecided;
    private long _unappliedBytes;
    private long _undecidedBytes;
    private long _inheritedBytes;

    /// <param name="leader">The leader.</param>
    /// <param name="inheritedBytes">Bytes of the commands in the log that may not be committed.</param>
    /// <param name="salt">Distinguishes the sessions of this term from those of a lost log: a random number.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="ofProcess">The commands that all leaders of this process have accepted.</param>
    public ProposalQueue(LeaderState leader, long inheritedBytes, int salt, RaftSettings settings, PendingBytes ofProcess)
    {
        _leader = leader;
        _settings = settings;
        _ofProcess = ofProcess;
        _inheritedBytes = inheritedBytes;
        var limits = new SessionLimits(settings.SessionTimeout, settings.MaxSessions, settings.MaxSessionReplies)
        {
            Retention = settings.Client.RequestTimeout,
            MaxResultBytes = settings.MaxSessionBytes,
        }.Encode();
        _saltedLimits = SessionOpening.Encode(salt, limits);
    }

    /// <summary>
    /// Takes each accepted command if the state machine decides. The command keeps its room, and returns by
    /// <see cref="EnqueueDecided"/> or <see cref="Release"/>.
    /// </summary>
    public Action<PendingProposal>? Decide { get; set; }

    /// <summary>Returns whether an undecided command waits for this one.</summary>
    public Predicate<ReadOnlyMemory<byte>> IsAwaited { get; set; } = _ => false;

    /// <summary>Proposals that are not in the log yet.</summary>
    public int PendingProposals => _pending.Count;

    /// <summary>Accepted proposals that are not committed yet.</summary>
    public int UncommittedProposals => _pending.Count + _uncommitted.Count;

    /// <summary>Accepted proposals that are not applied yet.</summary>
    public int UnappliedProposals => _unapplied;

    /// <summary>Any thread may ask.</summary>
    public IEnumerable<LimitUse> ReadLimits() =>
    [
        new(LimitNames.PendingProposals, _unapplied, _settings.MaxPendingProposals),
        new(LimitNames.PendingBytes, _inheritedBytes + _unappliedBytes, _settings.MaxPendingBytes),
        new(LimitNames.PendingBytesOfProcess, _ofProcess.Bytes, _settings.MaxPendingBytesOfProcess),
    ];

    /// <summary>Keys no longer need the limits of sessions.</summary>
    public void OnKeysHaveLifetime() => _areLimitsInLog = true;

    /// <summary>Adds a proposal to the next batch.</summary>
    /// <returns>False if a limit is reached; the caller must refuse the proposal.</returns>
    public bool TryEnqueue(Proposal proposal, IActorRef client)
    {
        // A group has room for one command in any case; otherwise a few stalled groups would stop all others of the process.
        var maxOfProcess = _unapplied == 0 ? long.MaxValue : _settings.MaxPendingBytesOfProcess;
        var isWithinLimits = HasRoomBeside(_unapplied, _unappliedBytes, proposal)
            && _ofProcess.TryAdd(proposal.Command.Length, maxOfProcess);
        if (!isWithinLimits && !TryAddAwaited(proposal)) return false;

        _unapplied++;
        _unappliedBytes += proposal.Command.Length;
        var pending = new PendingProposal(client, proposal, _leader.Telemetry.Accepted(proposal));
        if (Decide is null || proposal.Kind != EntryKind.Command)
        {
            _pending.Enqueue(pending);
            return true;
        }

        _undecided++;
        _undecidedBytes += proposal.Command.Length;
        Decide(pending);
        return true;
    }

    private bool HasRoomBeside(int proposals, long bytes, Proposal proposal) =>
        proposals < _settings.MaxPendingProposals
        && _inheritedBytes + bytes + proposal.Command.Length <= _settings.MaxPendingBytes;

    /// <summary>
    /// Undecided commands keep no room from what they may await: a command, the session that it needs, or the removal of a
    /// delivered message. Otherwise a full queue would stand still until their time is up.
    /// </summary>
    private bool TryAddAwaited(Proposal proposal) =>
        Decide is not null
        && HasRoomBeside(_unapplied - _undecided, _unappliedBytes - _undecidedBytes, proposal)
        && (proposal.Kind != EntryKind.Command || IsAwaited(proposal.Command))
        && _ofProcess.TryAddAwaited(proposal.Command.Length);

    /// <summary>Adds a decision in its command's place, whatever the limits: later decisions may build on it.</summary>
    public void EnqueueDecided(PendingProposal command, ReadOnlyMemory<byte> decision, CommandOrigin? origin)
    {
        OnDecided(command);
        Count(proposals: 0, decision.Length - command.Proposal.Command.Length);
        _pending.Enqueue(command with { Proposal = command.Proposal with { Command = decision, Origin = origin } });
    }

    /// <summary>Adds an entry of the state machine's own, whatever the limits.</summary>
    public void EnqueueOwn(ReadOnlyMemory<byte> entry)
    {
        Count(proposals: 1, entry.Length);
        _pending.Enqueue(new PendingProposal(ActorRefs.Nobody, new Proposal(RequestId: 0, entry), Accepted: default));
    }

    /// <summary>A command was answered without an entry, which makes room.</summary>
    public void Release(PendingProposal command)
    {
        OnDecided(command);
        Count(proposals: -1, -command.Proposal.Command.Length);
    }

    /// <summary>
    /// Turns pending proposals into entries, as many as one append carries. Their clients wait from now on for the result. The
    /// limits on keys without a lifetime are those in the log entry that opens a session; if no session was opened in this term
    /// before the first such key, the leader opens one, which no client uses.
    /// </summary>
    /// <param name="lastIndex">The log's last index.</param>
    /// <param name="now">The current time.</param>
    public EntryBatch DrainBatch(LogIndex lastIndex, TimeSpan now)
    {
        var time = _leader.Clock.At(now);
        var entries = new List<LogEntry>(Math.Min(_pending.Count, _settings.MaxAppendEntries) + 1);
        var bytes = 0L;
        LogEntry Add(EntryKind kind, ReadOnlyMemory<byte> command, CommandOrigin? origin)
        {
            var index = lastIndex + entries.Count + 1;
            entries.Add(new LogEntry(index, _leader.Term, kind, command) { Time = time, Origin = origin });
            bytes += entries[^1].EncodedBytes;
            return entries[^1];
        }

        LogEntry OpenSession() => Add(EntryKind.OpenSaltedSession, _saltedLimits, origin: null);

        while (_pending.TryPeek(out var pending) && HasRoomFor(pending.Proposal, entries.Count, bytes))
        {
            _pending.Dequeue();
            var (client, proposal, accepted) = pending;
            var opens = proposal.Kind == EntryKind.OpenSession;
            if (proposal.Origin is KeyedCommand && !_areLimitsInLog) OpenSession();
            _areLimitsInLog |= opens || proposal.Origin is KeyedCommand;
            var origin = proposal.Origin is KeyedCommand keyed ? keyed.InEntry(proposal.Command.Span) : proposal.Origin;
            var entry = opens ? OpenSession() : Add(proposal.Kind, proposal.Command, origin);
            var waiting = new WaitingClient(entry.Index, client, proposal.RequestId, proposal.Command.Length);
            _uncommitted.Enqueue(waiting with { Accepted = accepted, Memory = proposal.Memory });
            _leader.Telemetry.Appended(accepted, waiting.Index, _leader.Term);
        }

        return new EntryBatch([.. entries]);
    }

    /// <summary>A proposal can become two entries, of which the first opens a session.</summary>
    private bool HasRoomFor(Proposal proposal, int entries, long bytes) =>
        entries == 0
        || (entries + 2 <= _settings.MaxAppendEntries
            && bytes + proposal.Command.Length + (proposal.Origin?.EncodedBytes ?? 0) + _saltedLimits.Length
                + (2 * LogEntry.EncodedOverhead) <= _settings.MaxAppendBytes);

    /// <summary>Removes and returns the clients whose commands are committed; the state machine answers them.</summary>
    public IReadOnlyList<WaitingClient> DrainCommitted(LogIndex commitIndex)
    {
        if (commitIndex >= _leader.FirstIndexOfTerm) _inheritedBytes = 0;
        var committed = new List<WaitingClient>();
        while (_uncommitted.TryPeek(out var waiting) && waiting.Index <= commitIndex)
        {
            committed.Add(_uncommitted.Dequeue());
            _leader.Telemetry.Committed(waiting.Accepted, waiting.Index);
            _applying.Enqueue(waiting);
        }

        return committed;
    }

    /// <summary>Everything up to <paramref name="lastApplied"/> is applied, which makes room for new proposals.</summary>
    public void OnApplied(LogIndex lastApplied)
    {
        while (_applying.TryPeek(out var waiting) && waiting.Index <= lastApplied)
            Count(proposals: -1, -_applying.Dequeue().Bytes);
    }

    /// <summary>
    /// Answers the waiting clients when the leader steps down. Pending proposals and reads had no effect. A proposal in the log
    /// may still be committed by the next leader, so its outcome is unknown. Committed commands are answered by the state
    /// machine, unless the node stops.
    /// </summary>
    /// <param name="sender">The actor in whose name the clients are answered.</param>
    /// <param name="leaving">Whether the node stops, too.</param>
    /// <param name="reads">The reads that wait; their answers travel in the same messages.</param>
    public void AnswerAll(IActorRef sender, Leaving leaving, IEnumerable<(IActorRef Client, long RequestId)> reads)
    {
        var replies = new ReplyBatches(sender, _settings.MaxAppendBytes);
        foreach (var (client, proposal, _) in _pending)
        {
            var (id, isDecided) = (proposal.RequestId, Decide is not null && proposal.Kind == EntryKind.Command);
            replies.Add(client, isDecided ? OutcomeUnknown.OfLostDecision(id) : new NotLeader(id));
        }

        foreach (var (client, requestId) in reads) replies.Add(client, new NotLeader(requestId));
        foreach (var waiting in _uncommitted)
        {
            replies.Add(waiting.Client, new OutcomeUnknown(
                waiting.RequestId,
                $"The leader of term {_leader.Term} lost leadership before entry {waiting.Index} was committed."));
        }

        foreach (var waiting in leaving == Leaving.Node ? _applying : [])
        {
            replies.Add(waiting.Client, new OutcomeUnknown(
                waiting.RequestId, $"The node stopped; entry {waiting.Index} is committed, but its result is unknown."));
        }

        replies.Send();
        _ofProcess.Remove(_unappliedBytes);
        _leader.Telemetry.Ends(_pending.Select(pending => pending.Accepted));
    }

    private void OnDecided(PendingProposal command)
    {
        _undecided--;
        _undecidedBytes -= command.Proposal.Command.Length;
    }

    private void Count(int proposals, int bytes)
    {
        _unapplied += proposals;
        _unappliedBytes += bytes;
        _ofProcess.Add(bytes);
    }
}

/// <summary>A proposal that a leader has accepted, and that is not in its log yet.</summary>
/// <param name="Client">Its client.</param>
/// <param name="Proposal">The proposal.</param>
/// <param name="Accepted">What is measured of it.</param>
internal readonly record struct PendingProposal(IActorRef Client, Proposal Proposal, AcceptedCommand Accepted);
