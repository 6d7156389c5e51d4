using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.GroupStates;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Deciding;

/// <summary>One term of a leader whose state machine has leader tasks: it begins and ends them, and wakes them in time.</summary>
internal sealed class LeaderTaskTerm(
    Func<ILeaderTerm, ILeaderTasks> lead, IActorContext context, GroupState state, StateMachineTurns turns,
    RaftSettings settings, BeginLeaderTasks begin) : ILeaderTerm
{
    /// <summary>A scheduler has a longest delay.</summary>
    private static readonly TimeSpan LongestTimer = TimeSpan.FromHours(1);

    private readonly LogClock _clock = new(begin.LogTime, begin.ElectedAt);
    private ILeaderTasks? _leaderTasks;
    private (TimeSpan At, IDisposable Cancel)? _timer;

    /// <inheritdoc/>
    public Term Term => begin.Term;

    /// <inheritdoc/>
    public TimeSpan LogTime => _clock.At(turns.Now);

    /// <inheritdoc/>
    public TimeSpan RecordedTime => state.Now;

    /// <inheritdoc/>
    public LeaderTaskLimits Limits { get; } =
        new(settings.MaxClockDrift, settings.HeartbeatInterval, settings.TimerCheckpointInterval, settings.MaxEntryBytes);

    /// <inheritdoc/>
    public void Append(ReadOnlyMemory<byte> command) => context.Parent.Tell(new AppendLeaderCommand(Term, command), context.Self);

    /// <summary>Before the first entry of its term, a leader's state may lack what others have committed (§8).</summary>
    public void OnApplied(LogEntry entry)
    {
        if (_leaderTasks is null && entry.Term == Term) _leaderTasks = lead(this);
    }

    /// <summary>A deposed leader must promise nothing that its successor does not know of, so it must be confirmed.</summary>
    public bool Answers(Term? confirmedIn) => _leaderTasks is not null && confirmedIn == Term;

    public void EndTurn()
    {
        if (_leaderTasks?.Continue() is not { } due || _timer?.At <= due) return;
        _timer?.Cancel.Dispose();
        var delay = due - LogTime;
        _timer = (due, turns.Schedule(delay < LongestTimer ? delay : LongestTimer, () => _timer = null));
    }

    public void End()
    {
        _leaderTasks?.End();
        _timer?.Cancel.Dispose();
    }
}

/// <summary>The node leads. The leader tasks of its state machine begin once that has applied an entry of this term.</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="LogTime">The log time at the election.</param>
/// <param name="ElectedAt">The monotonic clock at the election.</param>
internal sealed record BeginLeaderTasks(Term Term, TimeSpan LogTime, TimeSpan ElectedAt);

/// <summary>The leader has stepped down.</summary>
internal sealed record EndLeaderTasks
{
    public static readonly EndLeaderTasks Instance = new();
}

/// <summary>A command of the state machine's own. Only the leader of this term may append it.</summary>
/// <param name="Term">The term in which it was made.</param>
/// <param name="Command">The command.</param>
internal sealed record AppendLeaderCommand(Term Term, ReadOnlyMemory<byte> Command);
