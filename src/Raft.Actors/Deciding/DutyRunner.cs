using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Deciding;

/// <summary>Connects a state machine with duties to its actor: its terms as a leader, its timer, and its queries.</summary>
internal sealed class DutyRunner : ICommandDecider
{
    /// <summary>A scheduler has a longest delay.</summary>
    private static readonly TimeSpan LongestTimer = TimeSpan.FromHours(1);

    private readonly ILeadingStateMachine _machine;
    private readonly IActorRef _replyAs;
    private readonly RaftSettings _settings;
    private readonly PendingQueries _queries;
    private IActorContext _context = null!;
    private GroupState _state = null!;
    private StateMachineTurns _turns = null!;
    private LeaderTerm? _term;
    private ILeaderDuties? _duties;
    private (TimeSpan At, IDisposable Cancel)? _timer;
    private bool _isLookDue;

    /// <param name="machine">The state machine.</param>
    /// <param name="replyAs">The sender of the answers to clients.</param>
    /// <param name="settings">The node's settings.</param>
    public DutyRunner(ILeadingStateMachine machine, IActorRef replyAs, RaftSettings settings)
    {
        (_machine, _replyAs, _settings) = (machine, replyAs, settings);
        _queries = new PendingQueries(Begin, replyAs, settings);
    }

    /// <inheritdoc/>
    public bool Decides => false;

    /// <inheritdoc/>
    public void OnStarted(IActorContext context, GroupState state) =>
        (_context, _state, _turns) = (context, state, new StateMachineTurns(context.Self, context.System.Scheduler));

    /// <inheritdoc/>
    public void OnStopped()
    {
        EndTerm();
        _queries.SendReplies();
    }

    /// <inheritdoc/>
    public bool Receive(object message)
    {
        switch (message)
        {
            case BeginDuties begin: _term = new LeaderTerm(this, begin); return true;
            case EndDuties: EndTerm(); return true;
            default: return _turns.Receive(message);
        }
    }

    /// <summary>Before the first entry of its term, a leader's state may lack what others have committed (§8).</summary>
    public void OnApplied(LogEntry entry)
    {
        if (_duties is null && entry.Term == _term?.Term) _duties = _machine.Lead(_term);
    }

    /// <inheritdoc/>
    public void OnDiverged() => _queries.Redirect();

    /// <summary>A deposed leader must promise nothing that its successor does not know of, so it must be confirmed.</summary>
    public bool TryBeginQuery(IActorRef client, Query query, LogIndex lastApplied, Term? confirmedIn)
    {
        if (!_machine.IsForLeader(query.Payload.Span)) return false;
        if (_duties is not null && confirmedIn == _term!.Term) return _queries.TryBegin(client, query, lastApplied);
        ClientReply reply = confirmedIn is null
            ? new RequestRefused(query.RequestId, "Only the leader answers this query. Send it as a linearizable read.")
            : new NotLeader(query.RequestId);
        client.Tell(new ClientReplies([reply]), _replyAs);
        return true;
    }

    /// <inheritdoc/>
    public void EndTurn(LogIndex lastApplied)
    {
        if (_duties?.Continue() is { } due && !(_timer?.At <= due)) WakeAt(due);
        _queries.SendReplies();
        if (_isLookDue || !_queries.IsWorking) return;
        _isLookDue = true;
        _turns.Schedule(_settings.Client.FailoverAfter / SlowRequests.LooksPerFailover, TellOfSlowRequests);
    }

    private bool Begin(ReadOnlyMemory<byte> query, IPendingQuery pending)
    {
        _duties!.Answer(query, pending.Answer);
        return true;
    }

    private void WakeAt(TimeSpan due)
    {
        _timer?.Cancel.Dispose();
        var delay = due - _term!.LogTime;
        _timer = (due, _turns.Schedule(delay < LongestTimer ? delay : LongestTimer, () => _timer = null));
    }

    private void EndTerm()
    {
        _queries.Redirect();
        _duties?.End();
        _timer?.Cancel.Dispose();
        (_term, _duties, _timer) = (null, null, null);
    }

    private void TellOfSlowRequests()
    {
        _isLookDue = false;
        var slow = new SlowRequests(_replyAs, _settings.MaxAppendBytes);
        _queries.AddSlow(slow);
        slow.Send();
    }

    private sealed class LeaderTerm(DutyRunner runner, BeginDuties begin) : ILeaderTerm
    {
        private readonly LogClock _clock = new(begin.LogTime, begin.ElectedAt);

        public Term Term => begin.Term;

        public TimeSpan LogTime => _clock.At(runner._turns.Now);

        public TimeSpan RecordedTime => runner._state.Now;

        public DutyLimits Limits { get; } = new(
            runner._settings.MaxClockDrift, runner._settings.HeartbeatInterval, runner._settings.TimerCheckpointInterval,
            runner._settings.MaxEntryBytes);

        public void Append(ReadOnlyMemory<byte> command) =>
            runner._context.Parent.Tell(new AppendDuty(Term, command), runner._context.Self);
    }
}

/// <summary>The node leads. The duties of its state machine begin once that has applied an entry of this term.</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="LogTime">The log time at the election.</param>
/// <param name="ElectedAt">The monotonic clock at the election.</param>
internal sealed record BeginDuties(Term Term, TimeSpan LogTime, TimeSpan ElectedAt);

/// <summary>The leader has stepped down.</summary>
internal sealed record EndDuties
{
    public static readonly EndDuties Instance = new();
}

/// <summary>A command of the state machine's own. Only the leader of this term may append it.</summary>
/// <param name="Term">The term in which it was made.</param>
/// <param name="Command">The command.</param>
internal sealed record AppendDuty(Term Term, ReadOnlyMemory<byte> Command);
