using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Raft.Actors.Remote.Dispatching;

namespace Raft.Host.Tests.Costs;

/// <summary>
/// The mailboxes and the clock of several ActorSystems. While the mailboxes are held, they run on the test's thread in the order
/// in which they were filled, and time passes only when the test says so. What they do then is the same on a busy machine.
/// </summary>
internal sealed class Stepper : TimeProvider
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly object _lock = new();
    private readonly Queue<IRunnable> _waiting = new();
    private readonly ConcurrentQueue<Action> _timers = new();
    private readonly DateTimeOffset _start = DateTimeOffset.UtcNow;
    private long _ticks;
    private bool _isHeld;
    private int _onPool;

    /// <summary>The one that new ActorSystems use. Only one class has such tests, so they run in turn.</summary>
    public static Stepper Current { get; set; } = null!;

    /// <summary>The number of held mailboxes that have run.</summary>
    public long Runs { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Interlocked.Read(ref _ticks);

    public override DateTimeOffset GetUtcNow() => _start.AddTicks(GetTimestamp());

    /// <summary>The timer rings at every tick; the scheduler looks for itself what is due.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        _timers.Enqueue(() => callback(state));
        return new EveryTick();
    }

    /// <summary>Lets time pass until a task ends, while the mailboxes run on the pool: a start waits for them.</summary>
    public async Task RunFreelyAsync(Task task)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var timer = new PeriodicTimer(Tick);
        while (!task.IsCompleted && await timer.WaitForNextTickAsync(patience.Token)) Advance();
        await task;
    }

    /// <summary>Runs a function on a thread of its own, and holds the mailboxes meanwhile.</summary>
    public Task<T> HoldAsync<T>(Func<T> function) => Task.Factory.StartNew(
        () =>
        {
            lock (_lock)
            {
                _isHeld = true;
                while (_onPool > 0) Wait();
            }

            try
            {
                return function();
            }
            finally
            {
                lock (_lock)
                {
                    _isHeld = false;
                    while (_waiting.TryDequeue(out var next)) Execute(next);
                }
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    /// <summary>Lets time pass. All mailboxes are empty before each tick, so no timeout is missed.</summary>
    public void Pass(TimeSpan time)
    {
        for (Drain(); time > TimeSpan.Zero; time -= Tick)
        {
            Advance();
            Drain();
        }
    }

    /// <summary>Runs the mailboxes until a task has ended and they are empty. No time passes.</summary>
    public void Complete(Task task)
    {
        _ = task.ContinueWith(_ => Wake(), TaskScheduler.Default);
        for (Drain(); !task.IsCompleted; Drain())
        {
            lock (_lock)
            {
                if (_waiting.Count == 0 && !task.IsCompleted) Wait();
            }
        }

        Drain();
        task.GetAwaiter().GetResult();
    }

    private void Drain()
    {
        while (true)
        {
            IRunnable? next;
            lock (_lock)
            {
                if (!_waiting.TryDequeue(out next)) return;
            }

            Runs++;
            next.Run();
        }
    }

    private void Advance()
    {
        Interlocked.Add(ref _ticks, Tick.Ticks);
        foreach (var ring in _timers) ring();
    }

    private void Execute(IRunnable run)
    {
        lock (_lock)
        {
            if (_isHeld) _waiting.Enqueue(run);
            else RunOnPool(run);
            Monitor.PulseAll(_lock);
        }
    }

    private void RunOnPool(IRunnable run)
    {
        _onPool++;
        ThreadPool.UnsafeQueueUserWorkItem(
            _ =>
            {
                run.Run();
                lock (_lock) _onPool--;
                Wake();
            },
            state: null);
    }

    private void Wake()
    {
        lock (_lock) Monitor.PulseAll(_lock);
    }

    private void Wait()
    {
        if (!Monitor.Wait(_lock, Patience)) throw new TimeoutException("Nothing happens: does a request wait for a timer?");
    }

    internal sealed class Scheduler(Config config, ILoggingAdapter log) : QuietScheduler(config, log, Current);

    internal sealed class Executors(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        private readonly Stepper _stepper = Current;

        public override ExecutorService Produce(string id) => new Executor(id, _stepper);
    }

    private sealed class Executor(string id, Stepper stepper) : ExecutorService(id)
    {
        public override void Execute(IRunnable run) => stepper.Execute(run);

        public override void Shutdown()
        {
        }
    }

    private sealed class EveryTick : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
