namespace Raft.ReplicatedActors;

/// <summary>The call of a stateless worker to which the calling code belongs. Thread-safe.</summary>
internal abstract class RunningWorker
{
    private static readonly AsyncLocal<RunningWorker?> Flowing = new();

    /// <summary>
    /// It may have ended, if it has left work behind. Setting it lasts until the calling asynchronous method ends.
    /// </summary>
    public static RunningWorker? Current
    {
        get => Flowing.Value;
        protected set => Flowing.Value = value;
    }

    /// <summary>Whether the worker has returned, or has exceeded its time.</summary>
    public abstract bool IsEnded { get; }

    /// <summary>The calling code waits for an actor or a worker, until it disposes of the result.</summary>
    /// <param name="isInjected">
    /// Whether it uses the application's client. That serves also a singleton's loop which a worker has happened to start.
    /// </param>
    /// <inheritdoc cref="RequireCaller" path="/exception"/>
    public static Wait BeginWait(bool isInjected)
    {
        var running = Current;
        if (!isInjected) running?.RequireCaller();
        running?.OnWaitBegun();
        return new Wait(running);
    }

    /// <summary>The calling code is about to wait for what may never come, or may need the worker's own pool.</summary>
    /// <param name="what">That, for the error.</param>
    /// <exception cref="ActorDefinitionException">It belongs to a worker.</exception>
    public static void RequireNone(string what)
    {
        if (Current is { IsEnded: false } running)
            throw new ActorDefinitionException(
                $"The stateless worker {running.Class} can't {what}: leave that to its caller, or to a BackgroundService.");
    }

    /// <summary>The calling code is about to do something on behalf of the worker's caller.</summary>
    /// <exception cref="OperationCanceledException">The worker has exceeded its time.</exception>
    /// <exception cref="InvalidOperationException">The worker has returned, or its handler has.</exception>
    public abstract void RequireCaller();

    protected abstract string Class { get; }

    protected abstract void OnWaitBegun();

    protected abstract void OnWaitEnded();

    public readonly struct Wait(RunningWorker? running) : IDisposable
    {
        public void Dispose() => running?.OnWaitEnded();
    }
}
