using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Activations.Handlers;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Lets the asynchronous handlers that are running end before a planned change takes their actors away. Meanwhile only those
/// begin that others wait for. Used on the turn, for one term, except for its interface.
/// </summary>
/// <param name="scheduler">Runs the handlers.</param>
/// <param name="wakeAll">Makes all actors ask again for their next jobs.</param>
internal sealed class HandlerDrain(HandlerScheduler scheduler, Action wakeAll) : IRunningHandlers
{
    private readonly Dictionary<string, ActorJob> _running = new(StringComparer.Ordinal);
    private readonly List<Wait> _waits = [];
    private TaskCompletionSource? _drained;
    private Wait? _ofAll;
    private volatile int _count;
    private volatile bool _isOver;

    public TimeSpan Limit => scheduler.Host.DrainTime;

    /// <summary>The number of handlers that have begun, and whose decisions are not applied.</summary>
    public int Count => _count;

    public Task DrainAsync()
    {
        var drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref _drained, drained, null) is { } former) return former.Task;
        scheduler.Turns.Post(() => _ofAll = Begin(static _ => true, () => drained.TrySetResult()));
        if (_count == 0 || _isOver) drained.TrySetResult();
        return drained.Task;
    }

    public void Resume()
    {
        if (Interlocked.Exchange(ref _drained, null) is not null) scheduler.Turns.Post(() => _ofAll?.Dispose());
    }

    /// <summary>Holds back the handlers of some actors, until the result is disposed of.</summary>
    /// <param name="covers">Chooses the jobs.</param>
    /// <param name="then">Runs on a later turn, when those that are running now have ended or the time is up.</param>
    public Wait Begin(Predicate<ActorJob> covers, Action then)
    {
        var wait = new Wait(this, covers, then) { Left = [.. _running.Values.Where(job => covers(job))] };
        _waits.Add(wait);
        if (wait.Left.Count == 0) scheduler.Turns.Post(wait.Finish);
        else wait.Timer = scheduler.Turns.Schedule(Limit, wait.Finish);
        return wait;
    }

    /// <summary>Whether any of some jobs is running.</summary>
    public bool Has(Predicate<ActorJob> covers) => _running.Values.Any(job => covers(job));

    /// <summary>A running handler waits for the messages of its actor before it sends their receiver a command.</summary>
    public bool HoldsBack(ActorJob job) => _waits.Count > 0
        && job is { HasHandler: true, Handler.IsAsynchronous: true, Resumed: null, Call.Chain.Count: 0 }
        && !_running.ContainsKey(job.Call.Sender) && Covers(job);

    /// <summary>Whether a change is waiting to take the actor of a job away.</summary>
    public bool Covers(ActorJob job) => _waits.Count > 0 && _waits.Exists(wait => wait.Covers(job));

    public void OnStarted(ActorJob job)
    {
        if (job.Inner is not null) return;
        _running[job.Key] = job;
        _count = _running.Count;
    }

    /// <summary>The decision of a job is applied, or never will be.</summary>
    public void OnLeft(ActorJob job)
    {
        if (_count == 0 || _running.GetValueOrDefault(job.Key) != job) return;
        _running.Remove(job.Key);
        _count = _running.Count;
        foreach (var wait in _waits)
        {
            if (wait.Left.Remove(job) && wait.Left.Count == 0) scheduler.Turns.Post(wait.Finish);
        }
    }

    /// <summary>The term is over.</summary>
    public void End()
    {
        _isOver = true;
        foreach (var wait in _waits) wait.Timer?.Dispose();
        _waits.Clear();
        Volatile.Read(ref _drained)?.TrySetResult();
    }

    /// <summary>One change that waits for handlers.</summary>
    internal sealed class Wait(HandlerDrain drain, Predicate<ActorJob> covers, Action then) : IDisposable
    {
        private bool _isFinished;

        public Predicate<ActorJob> Covers => covers;

        public required HashSet<ActorJob> Left { get; init; }

        public IDisposable? Timer { get; set; }

        public void Finish()
        {
            if (_isFinished || drain._isOver) return;
            _isFinished = true;
            Timer?.Dispose();
            then();
        }

        public void Dispose()
        {
            _isFinished = true;
            Timer?.Dispose();
            if (drain._waits.Remove(this)) drain.WakeAll();
        }
    }

    private void WakeAll() => wakeAll();
}
