using Raft.Actors.Clients;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Clients.Stateless;

/// <summary>
/// The pools of one class of stateless workers, by their keys. One loop watches their time limits and their idle objects, so a
/// call needs neither a timer nor a clock. Thread-safe; no code of the user runs under its lock.
/// </summary>
/// <param name="kind">The class.</param>
/// <param name="host">The process.</param>
internal sealed class KeyPools(WorkerKind kind, WorkerHost host)
{
    public const int MaxWaiting = 1024;
    public const int MaxBusyKeys = 16_384;
    public const int MaxIdleKeys = 1000;

    private const int LooksPerLimit = 10;

    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, KeyPool> _pools = new(StringComparer.Ordinal);

    /// <summary>The pools without calls; the first has had none for the longest time.</summary>
    private readonly LinkedList<KeyPool> _idle = [];
    private readonly TimeSpan _pause = TimeSpan.FromTicks(Math.Max(host.TimeLimit.Ticks / LooksPerLimit, ShortestPause.Ticks));

    /// <summary>A seed must repeat on any machine.</summary>
    private readonly int _size = kind.MaxObjects ?? Math.Max(2, host.Simulation is null ? Environment.ProcessorCount : 0);
    private bool _isWatching;
    private bool _isStopped;

    public WorkerKind Kind => kind;

    public WorkerHost Host => host;

    /// <summary>Lets a call run, or gives it a <see cref="WorkerCall.Turn"/> to wait for.</summary>
    /// <exception cref="OverloadedException">There is no room. A handler would end half done, so it always gets some.</exception>
    public void Enter(WorkerCall call)
    {
        lock (_lock)
        {
            var isRefusable = call.Handler is null;
            var pool = _pools.GetValueOrDefault(call.Name);
            if (isRefusable && pool is not { HasCalls: true } && _pools.Count - _idle.Count >= MaxBusyKeys)
                throw Overloaded($"{MaxBusyKeys} keys of the stateless worker {kind.Name} are busy");
            if (pool is null) _pools.Add(call.Name, pool = new KeyPool(call.Name, _size, mayGrow: kind.MaxObjects is null));
            else if (!pool.HasCalls) _idle.Remove(pool.Node);
            call.Pool = pool;
            if (pool.CanRun(call)) pool.Run(call);
            else if (!isRefusable || pool.WaitingCount < MaxWaiting) pool.Enqueue(call);
            else throw Overloaded($"{MaxWaiting} calls wait for one key of the stateless worker {kind.Name}");
            if (_isWatching) return;
            _isWatching = true;
            host.Resume(() => _ = WatchAsync());
        }
    }

    /// <summary>The caller waits no more, so a call that has not begun never does.</summary>
    public void Withdraw(WorkerCall call)
    {
        lock (_lock)
        {
            if (call.Phase != WorkerPhase.Waiting) return;
            call.Phase = WorkerPhase.Ended;
            call.Pool.Dequeue(call);
        }
    }

    /// <summary>A worker begins or ends a call of an actor or of another worker.</summary>
    public void CountWait(WorkerCall call, int change)
    {
        lock (_lock)
        {
            if (call.Phase != WorkerPhase.Running) return;
            call.Pool.CountWait(call, change);
            Advance(call.Pool);
        }
    }

    /// <summary>A worker has returned.</summary>
    /// <returns>False if that is too late.</returns>
    public bool Leave(WorkerCall call)
    {
        lock (_lock)
        {
            var isInTime = call.Phase == WorkerPhase.Running;
            if (call.Instance is { } instance)
            {
                if (isInTime && !call.IsExtra && !call.IsSpoiled && !_isStopped) call.Pool.Keep(instance);
                else host.End(instance);
            }

            if (isInTime) End(call, WorkerPhase.Ended);
            return isInTime;
        }
    }

    /// <summary>The process ends, so it would not wait for other threads.</summary>
    public void Stop()
    {
        WorkerInstance[] idle;
        lock (_lock)
        {
            _isStopped = true;
            idle = [.. _pools.Values.SelectMany(pool => pool.TakeIdle(maxLooks: 0))];
        }

        foreach (var instance in idle) _ = instance.EndAsync(host.OnFailure);
    }

    private static OverloadedException Overloaded(string why) => new($"{why}, so this call was not made. Try again later.");

    private void End(WorkerCall call, WorkerPhase phase)
    {
        var pool = call.Pool;
        call.Phase = phase;
        pool.Remove(call);
        Advance(pool);
        if (pool.HasCalls) return;
        _idle.AddLast(pool.Node);
        if (_idle.Count > MaxIdleKeys) Expire(_idle.First!.Value, maxLooks: 0);
    }

    private void Advance(KeyPool pool)
    {
        if (pool.RunNext() is { } next) host.Resume(next.Turn!.SetResult);
    }

    private void Expire(KeyPool pool, int maxLooks)
    {
        foreach (var instance in pool.TakeIdle(maxLooks)) host.End(instance);
        if (!pool.HasCalls && !pool.HasObjects && _pools.Remove(pool.Name)) _idle.Remove(pool.Node);
    }

    private async Task WatchAsync()
    {
        do await host.Pause(_pause, CancellationToken.None).ConfigureAwait(false);
        while (Look());
    }

    /// <returns>Whether anything is left to watch.</returns>
    private bool Look()
    {
        var (timeLooks, idleLooks) = ((int)Math.Ceiling(host.TimeLimit / _pause), (int)(IdleTime / _pause));
        lock (_lock)
        {
            WorkerCall[] running = host.Debugging.IsOn ? [] : [.. _pools.Values.SelectMany(pool => pool.Running)];
            foreach (var call in running)
            {
                // The time of a handler may stand still, as during a backup, and that of its workers with it.
                if (++call.Looks <= timeLooks || call.Handler is { IsEnded: false }) continue;
                End(call, WorkerPhase.Abandoned);
                host.Resume(call.TimeOut);
            }

            foreach (var pool in _pools.Values.ToArray()) Expire(pool, idleLooks);
            return _isWatching = _pools.Count > 0;
        }
    }
}
