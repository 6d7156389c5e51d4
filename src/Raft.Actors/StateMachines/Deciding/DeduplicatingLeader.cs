using Raft.Actors.Configuration;
using Raft.Actors.Effects;
using Raft.Actors.GroupStates;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Deciding;

/// <summary>
/// One term of a leader, on the turn of its state machine. It lets the state machine decide each command once: a repetition gets
/// the first answer from the sessions, or waits for the attempt that is pending (dissertation §6.3).
/// </summary>
internal sealed class DeduplicatingLeader(
    IDecidingStateMachine machine, GroupState state, IStateMachineTurns turns, RaftSettings settings, Func<long> quota,
    BeginDeciding begin) : IDecidingLeader
{
    private readonly LogClock _clock = new(begin.LogTime, begin.ElectedAt);
    private readonly Queue<PendingCommand> _arrived = new();
    private readonly HashSet<PendingCommand> _undecided = [];
    private readonly Dictionary<Name, PendingCommand> _pending = [];

    /// <summary>Every command entry of this term comes from here, so they are applied in this order.</summary>
    private readonly Queue<(PendingCommand? Command, bool IsDecision)> _appended = new();

    private List<Resolution> _resolutions = [];
    private int _pendingKeys;
    private bool _areLimitsApplied;
    private bool _hasBegun;
    private bool _hasEnded;

    public GroupId Group => settings.Group;

    /// <inheritdoc/>
    public Term Term => begin.Term;

    /// <inheritdoc/>
    public ClusterId Cluster => begin.Cluster;

    /// <inheritdoc/>
    public TimeSpan LogTime => _clock.At(turns.Now) is var time && time > state.Now ? time : state.Now;

    /// <inheritdoc/>
    public int MaxDecisionBytes => settings.MaxEntryBytes;

    /// <inheritdoc/>
    public int MaxCommandBytes => settings.MaxCommandBytes;

    /// <inheritdoc/>
    public long MaxStateBytes => quota() is > 0 and var max ? Math.Max(1, max - state.Sessions.KeyUse.Bytes) : 0;

    /// <inheritdoc/>
    public long MaxOutboxBytes => Math.Min(settings.MaxStateBytes, quota());

    /// <inheritdoc/>
    public MemberReports Members { get; private set; } = begin.Members;

    /// <summary>Whether the state machine works on commands.</summary>
    public bool IsWorking => _undecided.Count > 0;

    public void OnReports(MemberReports members)
    {
        var isNews = (Members.Format, Members.ConfirmState) != (members.Format, members.ConfirmState);
        Members = members;
        if (_hasBegun && isNews) machine.OnReadersChanged();
    }

    /// <inheritdoc/>
    public bool KeepsKeysFrom(TimeSpan time) => state.Sessions.KeepsKeysFrom(time, LogTime);

    /// <inheritdoc/>
    public TimeSpan MemoryOf(bool hasKey) => hasKey ? settings.IdempotencyKeyLifetime : settings.SessionTimeout;

    /// <inheritdoc/>
    public IEnumerable<Effect> Undelivered => state.Outbox.All;

    /// <inheritdoc/>
    public void Measure(LaneSizes sizes) => state.Outbox.Measure(sizes, LogTime);

    public void OnAccepted(IReadOnlyList<RelayedCommand> commands)
    {
        foreach (var command in commands) _arrived.Enqueue(new PendingCommand(this, command));
    }

    /// <summary>Before the first entry of its term, a leader's state may lack what its predecessors have decided (§8).</summary>
    public void OnApplied(LogEntry entry)
    {
        if (entry.Term != Term) return;
        if (!_hasBegun) Begin();
        _areLimitsApplied |= entry.Kind is EntryKind.OpenSession or EntryKind.OpenSaltedSession;
        if (entry.Kind != EntryKind.Command) return;
        var (command, isDecision) = _appended.Dequeue();
        if (isDecision && !state.HasReachedMachine) machine.OnNotApplied(entry.Command);
        if (command is not null) EndPending(command, reply: null);
    }

    /// <summary>Decides the commands that have arrived.</summary>
    /// <returns>What the leader has yet to learn; null if nothing.</returns>
    public Decided? EndTurn()
    {
        while (_hasBegun && _arrived.TryDequeue(out var command)) Offer(command);
        if (_resolutions.Count == 0) return null;
        var decided = new Decided(Term, _resolutions);
        _resolutions = [];
        return decided;
    }

    public void End()
    {
        _hasEnded = true;
        state.Outbox.Measure(sizes: null, LogTime);
        if (_hasBegun) machine.EndTerm();
    }

    /// <summary>Adds the commands that were undecided at the previous call, too.</summary>
    public void AddSlow(SlowRequests slow)
    {
        foreach (var command in _undecided)
        {
            if (command.IsSlow)
            {
                slow.Add(command.Accepted.Client, command.Accepted.Proposal.RequestId);
                foreach (var joined in command.Joined ?? []) slow.Add(joined.Accepted.Client, joined.Accepted.Proposal.RequestId);
            }

            command.IsSlow = true;
        }
    }

    /// <inheritdoc/>
    public void Append(ReadOnlyMemory<byte> entry)
    {
        if (!_hasEnded) Add(command: null, entry, origin: null, isDecision: true);
    }

    public void Append(PendingCommand command, ReadOnlyMemory<byte> entry, CommandOrigin? origin, bool isDecision)
    {
        if (TrySettle(command)) Add(command, entry, origin, isDecision);
    }

    public void Decline(PendingCommand command, ClientReply reply)
    {
        if (!TrySettle(command)) return;
        Answer(command, reply);
        EndPending(command, reply);
    }

    private void Begin()
    {
        _hasBegun = true;
        machine.BeginTerm(this);
        settings.Attached.Jobs?.Handlers = machine.Running;
    }

    private void Offer(PendingCommand command)
    {
        if (command.Origin is { } origin)
        {
            if (_pending.TryGetValue(Name.Of(origin), out var first))
            {
                (first.Joined ??= []).Add(command);
                return;
            }

            if ((state.Sessions.Foresee(origin, command.Hash) ?? WithoutRoom(origin)) is { } reply)
            {
                Answer(command, reply);
                return;
            }

            _pending.Add(Name.Of(origin), command);
            if (origin is KeyedCommand) _pendingKeys++;
        }

        _undecided.Add(command);
        machine.Decide(command);
    }

    /// <summary>The limits in the sessions may be those of an earlier leader until this one has written its own.</summary>
    private Overloaded? WithoutRoom(CommandOrigin origin) =>
        origin is KeyedCommand && _areLimitsApplied && !state.Sessions.HasRoomForKey(_pendingKeys, LogTime)
            ? new Overloaded(RequestId: 0)
            : null;

    private bool TrySettle(PendingCommand command) =>
        !_hasEnded && (_undecided.Remove(command) ? true : throw new InvalidOperationException("A command was decided twice."));

    private void Add(PendingCommand? command, ReadOnlyMemory<byte> entry, CommandOrigin? origin, bool isDecision)
    {
        if (entry.Length > MaxDecisionBytes)
            throw new InvalidOperationException($"A decision has {entry.Length} bytes; at most {MaxDecisionBytes} fit an entry.");
        _appended.Enqueue((command, isDecision));
        _resolutions.Add(new Resolution(command?.Accepted.Ticket ?? Resolution.NoTicket, entry, origin, Reply: null));
    }

    private void Answer(PendingCommand command, ClientReply reply) =>
        _resolutions.Add(new Resolution(command.Accepted.Ticket, Entry: default, Origin: null, reply));

    /// <summary>The attempts that have waited share a refusal. Otherwise they arrive anew, and find the answer if any.</summary>
    private void EndPending(PendingCommand command, ClientReply? reply)
    {
        if (command.Origin is not { } origin) return;
        _pending.Remove(Name.Of(origin));
        if (origin is KeyedCommand) _pendingKeys--;
        if (command.Joined is null) return;
        foreach (var joined in command.Joined)
        {
            if (reply is not null && joined.IsSameAs(command)) Answer(joined, reply);
            else _arrived.Enqueue(joined);
        }
    }

    /// <summary>What all attempts of a command have in common; they may acknowledge different replies.</summary>
    private readonly record struct Name(SessionId Session, long Sequence, string? Key)
    {
        public static Name Of(CommandOrigin origin) => origin is SessionCommand command
            ? new(command.Session, command.Sequence, Key: null)
            : new(Session: default, Sequence: 0, ((KeyedCommand)origin).Key.Value);
    }
}
