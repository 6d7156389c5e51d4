using System.Diagnostics;
using Akka.Dispatch;
using Raft.Actors.Dispatching;

namespace Raft.ReplicatedActors.Workers;

#pragma warning disable RS0030 // Only a real process has workers. The simulation runs handlers on its own thread.

/// <summary>
/// Threads for the user's code. While stretches are short, one worker runs them all and nobody is woken. Workers that stall are
/// replaced, up to a limit; idle ones end, so the pool needs no disposal. Thread-safe.
/// </summary>
internal sealed class WorkerPool
{
    /// <summary>The number of workers that may make progress together. Some wait briefly, as for a database.</summary>
    private static readonly int Breadth = Math.Max(8, 2 * Environment.ProcessorCount);

    /// <summary>A stretch of 200 µs costs far more than to wake another worker.</summary>
    private static readonly long Slow = Stopwatch.Frequency / 5000;
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(20);

    private readonly object _lock = new();
    private readonly Queue<IWork> _queue = new();
    private readonly List<Worker> _all = [];
    private readonly List<Worker> _idle = [];
    private readonly Watchdog _watchdog;
    private readonly int _maxWorkers;

    /// <summary>When a worker last took work or was woken for it.</summary>
    private long _movedAt;
    private long _taken;
    private long _enqueuedAtLook;
    private volatile bool _isExhausted;

    public WorkerPool(int maxWorkers) => (_maxWorkers, _watchdog) = (maxWorkers, new Watchdog(this));

    /// <summary>Whether all workers that there may be have been in their stretches for long.</summary>
    public bool IsExhausted => _isExhausted;

    /// <summary>The number of threads.</summary>
    public int Count => _all.Count;

    public void Enqueue(IWork work)
    {
        Worker? woken = null;
        lock (_lock)
        {
            _queue.Enqueue(work);
            var now = Stopwatch.GetTimestamp();
            if (_idle.Count == _all.Count || now - _movedAt > Slow) woken = TakeIdle(now);
            if (_all.Count == 0) TryAdd();
            _watchdog.Start();
        }

        // A turn often starts many handlers. Woken at once, the worker would fall asleep again after each of them.
        if (woken is not null && !RunBatch.TryAdd(new ActionRunnable(woken.Wake))) woken.Wake();
    }

    /// <summary>Ends a worker's stretch, and waits for its next one.</summary>
    /// <returns>Null if its thread must end.</returns>
    public IWork? Take(Worker worker)
    {
        var wasSlow = worker.Work is not null && Stopwatch.GetTimestamp() - worker.Since > Slow;

        // A stack that was too deep keeps its memory, and would accuse the next stretch.
        var isSpoiled = wasSlow && worker.Stack.HasPassedLimit;
        for (var isWanted = true; ; isWanted = worker.Wait(IdleTime), wasSlow = false)
        {
            Worker? helper = null;
            IWork? work;
            lock (_lock)
            {
                if (!isWanted && !_idle.Remove(worker)) continue;
                if (worker.IsRetired || isSpoiled || (!isWanted && _queue.Count == 0))
                {
                    _all.Remove(worker);
                    return null;
                }

                _queue.TryDequeue(out work);
                worker.Begin(work, Stopwatch.GetTimestamp());
                if (work is null) _idle.Add(worker);
                else (_movedAt, _taken) = (worker.Since, _taken + 1);
                if (wasSlow && _queue.Count > 0) helper = TakeIdle(worker.Since);
            }

            helper?.Wake();
            if (work is not null) return work;
        }
    }

    /// <summary>Lets the watchdog inspect the workers, and adds workers if work has waited since the last look.</summary>
    /// <returns>False if there has been nothing to do for a while, so that the watchdog ends.</returns>
    public bool Look()
    {
        lock (_lock)
        {
            var (stalled, lasting) = _watchdog.Inspect(_all);
            _isExhausted = lasting >= _maxWorkers;
            var late = _enqueuedAtLook - _taken;

            // Stalled workers double the pool, so that a burst of blocking handlers delays the others only for a few looks.
            var most = Math.Min(_maxWorkers, stalled + Math.Max(Breadth, stalled));
            for (; late > 0; late--)
            {
                if (TakeIdle(Stopwatch.GetTimestamp()) is { } idle) idle.Wake();
                else if (_all.Count >= most || !TryAdd()) break;
            }

            var isQuiet = _enqueuedAtLook == _taken && _queue.Count == 0 && _idle.Count == _all.Count;
            _enqueuedAtLook = _taken + _queue.Count;
            return _watchdog.GoesOn(isQuiet);
        }
    }

    /// <summary>The newest one, so that the others can end.</summary>
    private Worker? TakeIdle(long now)
    {
        if (_idle is not [.., var worker]) return null;
        _idle.RemoveAt(_idle.Count - 1);
        _movedAt = now;
        return worker;
    }

    private bool TryAdd()
    {
        var worker = new Worker(this);
        if (!worker.TryStart()) return false;
        _all.Add(worker);
        return true;
    }
}
