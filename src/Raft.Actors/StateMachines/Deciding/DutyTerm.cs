using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Deciding;

/// <summary>One term of a leader whose state machine has duties: it begins and ends them, and wakes them in time.</summary>
internal sealed class DutyTerm(
    ILeadingStateMachine machine, IActorContext context, GroupState state, StateMachineTurns turns, RaftSettings settings,
    BeginDuties begin) : ILeaderTerm
{
    /// <summary>A scheduler has a longest delay.</summary>
    private static readonly TimeSpan LongestTimer = TimeSpan.FromHours(1);

    private readonly LogClock _clock = new(begin.LogTime, begin.ElectedAt);
    private ILeaderDuties? _duties;
    private (TimeSpan At, IDisposable Cancel)? _timer;

    /// <inheritdoc/>
    public Term Term => begin.Term;

    /// <inheritdoc/>
    public TimeSpan LogTime => _clock.At(turns.Now);

    /// <inheritdoc/>
    public TimeSpan RecordedTime => state.Now;

    /// <inheritdoc/>
    public DutyLimits Limits { get; } =
        new(settings.MaxClockDrift, settings.HeartbeatInterval, settings.TimerCheckpointInterval, settings.MaxEntryBytes);

    /// <inheritdoc/>
    public void Append(ReadOnlyMemory<byte> command) => context.Parent.Tell(new AppendDuty(Term, command), context.Self);

    /// <summary>Before the first entry of its term, a leader's state may lack what others have committed (§8).</summary>
    public void OnApplied(LogEntry entry)
    {
        if (_duties is null && entry.Term == Term) _duties = machine.Lead(this);
    }

    /// <summary>A deposed leader must promise nothing that its successor does not know of, so it must be confirmed.</summary>
    public bool Answers(Term? confirmedIn) => _duties is not null && confirmedIn == Term;

    public void EndTurn()
    {
        if (_duties?.Continue() is not { } due || _timer?.At <= due) return;
        _timer?.Cancel.Dispose();
        var delay = due - LogTime;
        _timer = (due, turns.Schedule(delay < LongestTimer ? delay : LongestTimer, () => _timer = null));
    }

    public void End()
    {
        _duties?.End();
        _timer?.Cancel.Dispose();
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
