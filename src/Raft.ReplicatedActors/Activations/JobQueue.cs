using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// The jobs that wait for one actor. A stuck actor must not use up the limits of its group, and one that keeps working must take
/// a burst. So the queue may exceed its limit while its jobs move on. Used on the turn.
/// </summary>
/// <param name="limit">The number of jobs that can wait for an actor that is stuck.</param>
internal sealed class JobQueue<TJob>(int limit) : Queue<TJob>
    where TJob : HandlerJob
{
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(1);

    /// <summary>The first job when the queue last stood still.</summary>
    private TJob? _stuck;
    private bool _isWatched;
    private HandlerScheduler? _listedAt;

    public bool IsFull => Count >= limit;

    /// <summary>Adds a new job. A queue is measured once it has reached a hundredth of its limit.</summary>
    public void Add(TJob job)
    {
        Enqueue(job);
        if (_listedAt is null && Count >= limit / 100) (_listedAt = job.Scheduler).LongQueues[this] = true;
    }

    /// <summary>The queue is no longer used.</summary>
    public void End() => _listedAt?.LongQueues.TryRemove(this, out _);

    /// <summary>Whether a job may be added although the queue is full.</summary>
    /// <param name="turns">The state machine's turns.</param>
    /// <param name="giveBack">Gets the jobs beyond the limit if the queue stands still.</param>
    public bool MayExceed(IStateMachineTurns turns, Action<TJob> giveBack)
    {
        if (Peek() == _stuck) return false;
        if (!_isWatched) Watch(turns, giveBack);
        return true;
    }

    public void AddFirst(TJob job)
    {
        Enqueue(job);
        for (var others = Count - 1; others > 0; others--) Enqueue(Dequeue());
    }

    /// <summary>Takes a job out of the middle.</summary>
    public void Remove(TJob job)
    {
        var all = ToArray();
        Clear();
        foreach (var other in all.Where(other => other != job)) Enqueue(other);
    }

    private void Watch(IStateMachineTurns turns, Action<TJob> giveBack)
    {
        var first = Peek();
        (_isWatched, _stuck) = (true, null);
        turns.Schedule(StuckAfter, () =>
        {
            _isWatched = false;
            if (Count <= limit) return;
            if (Peek() == first) Shorten(giveBack);
            else Watch(turns, giveBack);
        });
    }

    private void Shorten(Action<TJob> giveBack)
    {
        var all = ToArray();
        _stuck = all[0];
        Clear();
        foreach (var job in all.Take(limit)) Enqueue(job);
        foreach (var job in all.Skip(limit)) giveBack(job);
    }
}
