using Akka.Actor;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Notices a call that does not return. It looks at the current call a few times per timeout, on the scheduler's thread, and not
/// at all while there are no calls. It counts looks and not time, so a process that was suspended raises no alarm.
/// </summary>
/// <param name="scheduler">Runs the looks.</param>
/// <param name="timeout">The time after which a call is stuck; zero for never.</param>
/// <param name="isDebugged">Whether a debugger is attached. Each of its steps would count as a look.</param>
/// <param name="onStuck">Called once for each stuck call.</param>
/// <param name="onReturned">Called when that call has returned after all.</param>
internal sealed class CallWatchdog(
    IActionScheduler scheduler, TimeSpan timeout, Func<bool> isDebugged, Action<object> onStuck, Action onReturned)
{
    private const int LooksPerTimeout = 4;

    private object? _current;
    private volatile object? _stuck;
    private object? _seen;
    private int _looks;
    private int _isLooking;

    /// <summary>The call under way, or the one that threw; null if there is none.</summary>
    public object? Current => Volatile.Read(ref _current);

    /// <summary>The call that has been under way for the timeout; null if there is none.</summary>
    public object? Stuck => _stuck is { } stuck && ReferenceEquals(stuck, Current) ? stuck : null;

    /// <param name="call">A new object for each call.</param>
    public void Enter(object call)
    {
        // The exchange is a fence: either the last look sees the call, or this thread sees that the looks have ended.
        Interlocked.Exchange(ref _current, call);
        if (Volatile.Read(ref _isLooking) == 0 && timeout > TimeSpan.Zero) BeginLooking();
    }

    public void Leave() => Volatile.Write(ref _current, null);

    private void BeginLooking()
    {
        if (Interlocked.Exchange(ref _isLooking, 1) == 1) return;
        try
        {
            scheduler.ScheduleOnce(timeout / LooksPerTimeout, Look);
        }
        catch (SchedulerException)
        {
            // The ActorSystem is ending.
        }
    }

    private void Look()
    {
        var call = Current;
        if (!ReferenceEquals(call, _seen))
        {
            if (_stuck is not null) onReturned();
            (_stuck, _seen, _looks) = (null, call, 0);
        }
        else if (call is not null && _stuck is null && !isDebugged() && ++_looks == LooksPerTimeout)
        {
            _stuck = call;
            onStuck(call);
        }

        Interlocked.Exchange(ref _isLooking, 0);
        if (call is not null || Current is not null) BeginLooking();
    }
}
