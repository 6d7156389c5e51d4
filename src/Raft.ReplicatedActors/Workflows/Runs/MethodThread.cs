namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>
/// Runs the method of a workflow until it can't go on, on the calling thread. So the method is idle exactly when this returns,
/// and whatever reaches it at another time has come from outside its history.
/// </summary>
/// <param name="refuse">Stops the method for a mistake, and returns an exception for it. Thread-safe.</param>
/// <param name="onFailure">Gets the exception of an <c>async void</c> method.</param>
internal sealed class MethodThread(Func<string, Exception> refuse, Action<Exception> onFailure)
    : SynchronizationContext, IReplayedCode
{
    /// <summary>The mistake, as the rest of a sentence about the workflow.</summary>
    public const string Escape = "awaits something that is not in its history, such as Task.Delay, Task.Run, HTTP or a task with "
        + "ConfigureAwait(false): wait with Delay, and move outside work into a Step";

    private readonly Queue<(SendOrPostCallback Callback, object? State)> _posted = new();
    private volatile int _thread;

    public UncaughtExceptions Exceptions { get; } = new();

    public bool IsCurrent => _thread == Environment.CurrentManagedThreadId;

    public void Run(Action action)
    {
        var (outer, handler) = (Current, RunningHandler.Current);
        (_thread, RunningHandler.Current) = (Environment.CurrentManagedThreadId, null);
        SetSynchronizationContext(this);
        try
        {
            action();
            while (_posted.TryDequeue(out var next)) next.Callback(next.State);
        }
        catch (Exception e)
        {
            // An async void method throws here.
            onFailure(e);
        }
        finally
        {
            (_thread, RunningHandler.Current) = (0, handler);
            SetSynchronizationContext(outer);
        }
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (IsCurrent) _posted.Enqueue((d, state));
        else refuse(Escape);
    }

    public override SynchronizationContext CreateCopy() => this;

    public Exception Refuse(string mistake) => refuse(mistake);
}
