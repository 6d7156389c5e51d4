using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.Activations.Handlers;

namespace Raft.ReplicatedActors.Workers;

/// <summary>
/// The stretches of one job. As the context of an asynchronous handler it brings what follows each await back to the workers, one
/// at a time, so that concurrent tasks of a handler can share its state. What a synchronous handler has started continues in
/// the thread pool, because the handler may block on it; there this context only keeps an exception from ending the process.
/// </summary>
/// <param name="runner">The runner.</param>
/// <param name="job">The job.</param>
internal sealed class HandlerWork(WorkerRunner runner, HandlerJob job) : SynchronizationContext, IWork
{
    private const int Running = 1;
    private const int Stuck = 2;

    private Queue<(SendOrPostCallback Callback, object? State)>? _posted;
    private bool _hasBegun;
    private bool _isScheduled = true;
    private int _stretch;

    public bool IsOverdue => job.IsTimedOut;

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (!job.MayAwait)
        {
            base.Post(_ => RunInThreadPool(d, state), state: null);
            return;
        }

        lock (job)
        {
            (_posted ??= new()).Enqueue((d, state));
            if (_isScheduled) return;
            _isScheduled = true;
        }

        runner.Pool.Enqueue(this);
    }

    public override SynchronizationContext CreateCopy() => this;

    public void Run()
    {
        if (job.Scheduler.Memory.Unweighed is { AreTooMany: true } results && !job.IsQuery && results.TryDefer(Enqueue)) return;
        var (isAsynchronous, isMarked) = (job.MayAwait, job.IsMarked);
        if (isMarked) runner.Marker.Enter(job.Scheduler.Host.Group ?? 0, job.AttemptId);
        Volatile.Write(ref _stretch, Running);
        if (isAsynchronous || job.Handler.NeedsContext) SetSynchronizationContext(this);
        try
        {
            RunNext();
        }
        catch (Exception e)
        {
            // An async void method throws here. Elsewhere that would end the process.
            job.Scheduler.OnFailure(e, job.Key);
        }

        SetSynchronizationContext(null);
        if (isMarked) runner.Marker.Leave(job.Scheduler.Host.Group ?? 0, job.AttemptId);
        if (Interlocked.Exchange(ref _stretch, 0) == Stuck) runner.CountStuck(job.Key, -1);
        if (isAsynchronous && HasMore()) runner.Pool.Enqueue(this);
    }

    /// <summary>The failure goes on its way before it is logged, because the process may have less than a second left.</summary>
    public void OnTooDeep()
    {
        var why = $"{job.Call.Kind} used more than {WorkerStack.Limit >> 20} MiB of stack for {job.Call.Type}, probably in an "
            + "endless recursion; its state is unchanged.";
        job.IsTooDeep = true;
        job.Abandon(why);
        job.Scheduler.OnFailure(new InsufficientExecutionStackException(why), job.Key);
    }

    public void OnRunaway() => runner.EndProcess($"The handler of {job.Call.Type} in {job.Key}");

    public void OnStuck()
    {
        if (Interlocked.CompareExchange(ref _stretch, Stuck, Running) != Running) return;
        runner.CountStuck(job.Key, 1);
        _ = LogStuckAsync();
    }

    private async Task LogStuckAsync()
    {
        var stuck = $"The handler of {job.Call.Type} still runs after its time, and keeps a thread with low priority.";
        job.Scheduler.OnFailure(
            new TimeoutException($"{stuck} {await runner.DescribeStacksAsync().ConfigureAwait(false)}"), job.Key);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void RunNext()
    {
        if (!_hasBegun)
        {
            _hasBegun = true;
            _ = job.Run();
            return;
        }

        (SendOrPostCallback Callback, object? State) next;
        lock (job) next = _posted!.Dequeue();
        next.Callback(next.State);
    }

    private void RunInThreadPool(SendOrPostCallback callback, object? state)
    {
        SetSynchronizationContext(this);
        try
        {
            callback(state);
        }
        catch (Exception e)
        {
            // An async void method throws here, for example when it uses the context too late.
            job.Scheduler.OnFailure(e, job.Key);
        }

        SetSynchronizationContext(null);
    }

    private void Enqueue() => runner.Pool.Enqueue(this);

    private bool HasMore()
    {
        lock (job) return _isScheduled = _posted is { Count: > 0 };
    }
}
