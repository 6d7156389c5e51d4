namespace Raft.Simulation.Handlers;

/// <summary>One run of a handler or a step. As its synchronization context, it makes each continuation a step.</summary>
/// <param name="runner">The runner of its process.</param>
/// <param name="name">Returns its name, for errors.</param>
/// <param name="isWatched">Whether it has yet to end, and the simulation sees all that it waits for.</param>
internal sealed class HandlerRun(SimulatedRunner runner, Func<string> name, Predicate<HandlerRun> isWatched)
    : SynchronizationContext
{
    private static readonly AsyncLocal<HandlerRun?> Flowing = new();

    /// <summary>The timers, calls and continuations that will make it go on.</summary>
    private int _waits;

    /// <summary>The run to which the calling code belongs; null if there is none.</summary>
    public static HandlerRun? Running => Flowing.Value;

    public string Name => name();

    /// <summary>Whether it has sent a request. A step does so through the injected client, whose waits are unseen.</summary>
    public bool HasUsedClient { get; set; }

    private bool IsStuck => _waits == 0 && isWatched(this);

    public void Start(Action run)
    {
        BeginWait();
        Flowing.Value = this;
        Continue(_ => run(), state: null);
        Flowing.Value = null;
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (!runner.Waits.IsOwnThread)
        {
            runner.Waits.OnLeft(Name);
            return;
        }

        BeginWait();
        runner.Resume(() => Continue(d, state));
    }

    public override SynchronizationContext CreateCopy() => this;

    public void BeginWait() => _waits++;

    /// <summary>What the wait has woken runs, or is posted, in the same step, so the next one shows if it is stuck.</summary>
    public void EndWait()
    {
        _waits--;
        if (!IsStuck) return;
        runner.Schedule(TimeSpan.Zero, () =>
        {
            if (IsStuck) runner.Waits.OnLeft(Name);
        });
    }

    private void Continue(SendOrPostCallback callback, object? state)
    {
        var outer = Current;
        SetSynchronizationContext(this);
        try
        {
            callback(state);
        }
        finally
        {
            SetSynchronizationContext(outer);
            EndWait();
        }
    }
}
