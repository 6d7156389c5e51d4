using Raft.Actors.Stacks;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;

namespace Raft.ReplicatedActors.Workers;

/// <summary>Runs the handlers of a process on threads of their own, so that one that blocks or spins starves nobody.</summary>
/// <param name="maxThreads">The number of threads.</param>
/// <param name="endProcess">Ends the process with a reason, when a stack is about to overflow.</param>
internal sealed class WorkerRunner(int maxThreads, Action<string> endProcess) : IHandlerRunner
{
    public const int DefaultMaxThreads = 1000;

    /// <summary>One such handler may be an accident. With more, the actor's callers would use up all threads.</summary>
    private const int MaxStuckPerActor = 2;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, int> _stuck = new(StringComparer.Ordinal);
    private volatile bool _hasStuck;
    private Task<string>? _stacks;

    public WorkerPool Pool { get; } = new(maxThreads);

    public AttemptMarker Marker { get; } = new();

    /// <summary>Takes the stacks of the threads that are within a class.</summary>
    public Func<Type, Task<IReadOnlyList<string>>> Stacks { get; set; } = ThreadStacks.WithinAsync;

    /// <summary>Commands were accepted by <see cref="RefusalFor"/> already.</summary>
    public void Run(HandlerJob job)
    {
        if (job.IsQuery && RefusalFor(job.Key) is { } why) job.Fail(why);
        else Pool.Enqueue(new HandlerWork(this, job));
    }

    public void Resume(Action action) => Pool.Enqueue(new Resumption(this, action));

    public void Start(string name, Action<Exception> onFailure, Func<Task> work) =>
        Resume(() => new GuardedContext(onFailure).Run(_ => work(), state: null));

    public T? WaitFor<T>(IStateMachineTurns turns, Func<T?> read, Func<bool> isOver)
        where T : class
    {
        var result = new TaskCompletionSource<T?>();
        turns.Post(() => result.SetResult(read()));

        // A node that has stopped has no more turns.
        while (!result.Task.Wait(LookInterval))
        {
            if (isOver()) return null;
        }

        return result.Task.Result;
    }

    public string? RefusalFor(string key)
    {
        if (Pool.IsExhausted)
            return $"All {maxThreads} threads for handlers (MaxHandlerThreads) are blocked or busy, so {key} can't run now; its "
                + "state is unchanged. The log of the node names handlers that exceed their time.";
        if (!_hasStuck) return null;
        lock (_stuck)
        {
            return _stuck.GetValueOrDefault(key) < MaxStuckPerActor
                ? null
                : $"Handlers of {key} have exceeded their time and still run, so no other starts until they return or the "
                    + "process restarts; its state is unchanged.";
        }
    }

    /// <summary>Counts the threads that overdue handlers of an actor keep.</summary>
    public void CountStuck(string key, int change)
    {
        lock (_stuck)
        {
            if ((_stuck[key] = _stuck.GetValueOrDefault(key) + change) == 0) _stuck.Remove(key);
            _hasStuck = _stuck.Count > 0;
        }
    }

    /// <summary>Says where the running handlers are. Those that get stuck together share a sample. For the watchdog.</summary>
    public Task<string> DescribeStacksAsync() => _stacks is { IsCompleted: false } taking ? taking : _stacks = SampleAsync();

    /// <summary>
    /// The stack would overflow anyway. Until then each garbage collection would stop the process for seconds, or for good.
    /// </summary>
    public void EndProcess(string culprit) => endProcess(
        $"{culprit} has used more than {WorkerStack.Limit >> 20} MiB of stack and does not return. .NET can't stop an endless "
        + "recursion, so the process ends.");

    private async Task<string> SampleAsync()
    {
        // The watchdog must not wait for the profiler.
        await Task.Yield();
        try
        {
            var stacks = await Stacks(typeof(HandlerWork)).ConfigureAwait(false);
            return $"The running handlers are here:\n{string.Join("\nand\n", stacks)}";
        }
        catch (IOException e)
        {
            return $"Its stack is not available: {e.Message}";
        }
    }

    /// <summary>Continues in the thread pool, where an exception would otherwise end the process.</summary>
    private sealed class GuardedContext(Action<Exception> onFailure) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => base.Post(_ => Run(d, state), state: null);

        public override SynchronizationContext CreateCopy() => this;

        public void Run(SendOrPostCallback callback, object? state)
        {
            SetSynchronizationContext(this);
            try
            {
                callback(state);
            }
            catch (Exception e)
            {
                // An async void method throws here.
                onFailure(e);
            }

            SetSynchronizationContext(null);
        }
    }

    private sealed class Resumption(WorkerRunner runner, Action action) : IWork
    {
        public bool IsOverdue => false;

        public void Run() => action();

        public void OnTooDeep()
        {
        }

        public void OnRunaway() => runner.EndProcess("Code that a handler has started");

        public void OnStuck()
        {
        }
    }
}
