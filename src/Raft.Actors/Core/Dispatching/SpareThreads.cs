using System.Collections.Concurrent;

#pragma warning disable RS0030 // Only a real process uses these threads.

namespace Raft.Actors.Dispatching;

/// <summary>
/// Runs work on the thread pool, or on a thread of its own if the application keeps the pool busy (docs/design/node.md). The pool
/// only gets a request to take the oldest work, so no work is ever stuck in its queue. Thread-safe.
/// </summary>
internal static class SpareThreads
{
    private const int PatienceMilliseconds = 40;
    private const int MaxSpares = 256;

    /// <summary>A spare thread then ends, so that the pool can show whether it has recovered.</summary>
    private const int LifeMilliseconds = 10_000;

    private static readonly ConcurrentQueue<Work> Waiting = new();
    private static readonly SemaphoreSlim ForSpares = new(0);
    private static readonly AutoResetEvent ForWatcher = StartWatcher();
    private static readonly Taker InPool = new();
    private static int _isWatched;
    private static int _spares;
    private static int _idleSpares;

    /// <param name="run">The work. It must not throw.</param>
    /// <param name="state">Its argument.</param>
    public static void Queue(Action<object?> run, object? state)
    {
        Waiting.Enqueue(new Work(run, state, Environment.TickCount64));
        ThreadPool.UnsafeQueueUserWorkItem(InPool, preferLocal: false);
        if (Volatile.Read(ref _idleSpares) > ForSpares.CurrentCount) ForSpares.Release();
        if (Volatile.Read(ref _isWatched) == 0 && Interlocked.Exchange(ref _isWatched, 1) == 0) ForWatcher.Set();
    }

    /// <summary>Starts a thread that does not keep the process alive, nor take the caller's context along.</summary>
    public static void Start(string name, ThreadStart run) => new Thread(run) { Name = name, IsBackground = true }.UnsafeStart();

    private static AutoResetEvent StartWatcher()
    {
        var wake = new AutoResetEvent(initialState: false);
        Start("raft-pool-watcher", () => Watch(wake));
        return wake;
    }

    private static bool TryRunOldest()
    {
        if (!Waiting.TryDequeue(out var work)) return false;
        work.Run(work.State);
        return true;
    }

    /// <summary>It sleeps while nothing waits, so an idle process stays idle.</summary>
    private static void Watch(AutoResetEvent wake)
    {
        while (wake.WaitOne())
        {
            do
            {
                Thread.Sleep(PatienceMilliseconds);
                if (Waiting.TryPeek(out var oldest) && Environment.TickCount64 - oldest.Since >= PatienceMilliseconds) AddSpare();
                Interlocked.Exchange(ref _isWatched, 0);
            }
            while (!Waiting.IsEmpty && Interlocked.Exchange(ref _isWatched, 1) == 0);
        }
    }

    private static void AddSpare()
    {
        if (Volatile.Read(ref _idleSpares) > 0)
        {
            ForSpares.Release();
        }
        else if (Volatile.Read(ref _spares) < MaxSpares)
        {
            Interlocked.Increment(ref _spares);
            Start("raft-spare", Serve);
        }
    }

    private static void Serve()
    {
        var clean = ExecutionContext.Capture()!;
        for (var end = Environment.TickCount64 + LifeMilliseconds; ;)
        {
            // As the pool does, it lets no work see the context of the previous one.
            while (TryRunOldest()) ExecutionContext.Restore(clean);
            var left = end - Environment.TickCount64;
            if (left <= 0) break;
            Interlocked.Increment(ref _idleSpares);
            if (Waiting.IsEmpty) ForSpares.Wait((int)left);
            Interlocked.Decrement(ref _idleSpares);
        }

        Interlocked.Decrement(ref _spares);
    }

    private readonly record struct Work(Action<object?> Run, object? State, long Since);

    private sealed class Taker : IThreadPoolWorkItem
    {
        public void Execute() => TryRunOldest();
    }
}
