using Raft.Simulation.Engine;

namespace Raft.Simulation.Handlers;

/// <summary>What the handlers of a run wait for: something of the simulation, or by mistake something outside it.</summary>
/// <param name="loop">The event loop, on whose thread this is created.</param>
/// <param name="onProblem">Gets a mistake, as a clause, on that thread.</param>
internal sealed class HandlerWaits(EventLoop loop, Action<string> onProblem)
{
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private volatile string? _problem;
    private int _open;
    private TimeSpan _lastEnd = TimeSpan.MinValue;

    public bool IsOwnThread => Environment.CurrentManagedThreadId == _thread;

    /// <summary>The first mistake, as a clause; null if there is none.</summary>
    public string? Problem => _problem;

    /// <summary>Whether a handler has waited for a timer or a call since this time.</summary>
    public bool HasWaitedSince(TimeSpan time) => _open > 0 || _lastEnd >= time;

    /// <summary>The running handler, if there is one, begins to wait for a timer or a call.</summary>
    /// <returns>Ends the wait. Call it once.</returns>
    /// <exception cref="InvalidOperationException">The caller has left the simulation.</exception>
    public Action Begin()
    {
        var run = HandlerRun.Running;
        if (!IsOwnThread) throw new InvalidOperationException($"In a simulation, {OnLeft(run?.Name ?? "a service")}.");
        _open++;
        run?.BeginWait();
        return () =>
        {
            (_open, _lastEnd) = (_open - 1, loop.Now);
            run?.EndWait();
        };
    }

    /// <summary>Code waits for something outside the simulation, or continues on another thread. Thread-safe.</summary>
    /// <returns>The mistake.</returns>
    public string OnLeft(string who)
    {
        var problem = _problem ??= $"{who} awaits something that the simulation does not control. Await only other actors, "
            + "Task.Yield, completed tasks, and Task.Delay with the injected TimeProvider, without ConfigureAwait(false); "
            + "replace other services by fakes with Services(…)";
        if (IsOwnThread) onProblem(problem);
        return problem;
    }
}
