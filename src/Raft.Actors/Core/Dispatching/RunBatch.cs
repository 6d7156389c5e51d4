using Akka.Dispatch;

namespace Raft.Actors.Dispatching;

/// <summary>
/// The work that a thread has caused and runs itself, after the step that caused it. Waking another thread for each message would
/// take longer than handling most messages (docs/design/node.md).
/// </summary>
internal sealed class RunBatch
{
    /// <summary>
    /// After so many mailboxes the thread passes the rest on, because its own work, such as reading from a connection, waits.
    /// </summary>
    private const int MaxRuns = 64;

    [ThreadStatic]
    private static RunBatch? _current;

    private readonly Queue<IRunnable> _waiting = new();
    private bool _isOpen;

    /// <summary>Adds work to the batch of the current thread.</summary>
    /// <returns>False if the thread has none open.</returns>
    public static bool TryAdd(IRunnable run)
    {
        if (_current is not { _isOpen: true } batch) return false;
        batch._waiting.Enqueue(run);
        return true;
    }

    /// <summary>Runs a step, and then what the step has caused.</summary>
    /// <param name="step">The step. It must not throw.</param>
    /// <param name="state">Passed to the step.</param>
    public static void Run<T>(Action<T> step, T state)
    {
        var batch = _current ??= new RunBatch();
        batch._isOpen = true;
        try
        {
            step(state);
            for (var runs = 0; runs < MaxRuns && batch._waiting.TryDequeue(out var next); runs++) next.Run();
        }
        finally
        {
            batch._isOpen = false;
            while (batch._waiting.TryDequeue(out var left)) Queue(left);
        }
    }

    /// <summary>Runs work on another thread, with a batch of its own.</summary>
    public static void Queue(IRunnable run) =>
        SpareThreads.Queue(static run => Run(static run => run.Run(), (IRunnable)run!), run);
}
