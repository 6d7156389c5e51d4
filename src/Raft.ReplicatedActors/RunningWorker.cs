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
    /// <exception cref="OperationCanceledException">It belongs to a worker that has exceeded its time.</exception>
    public static Wait BeginWait()
    {
        var running = Current;
        running?.OnWaitBegun();
        return new Wait(running);
    }

    protected abstract void OnWaitBegun();

    protected abstract void OnWaitEnded();

    public readonly struct Wait(RunningWorker? running) : IDisposable
    {
        public void Dispose() => running?.OnWaitEnded();
    }
}
