namespace Raft.ReplicatedActors.Workers;

#pragma warning disable RS0030 // Only a real process has workers. The simulation runs handlers on its own thread.

/// <summary>
/// Looks at the workers of a pool while they have work, from a thread of its own. It counts its looks instead of time, so a
/// process that stood still accuses nobody. The pool's lock guards its fields.
/// </summary>
/// <param name="pool">The pool.</param>
internal sealed class Watchdog(WorkerPool pool)
{
    private const int IntervalMilliseconds = 5;
    private const int LooksPerSecond = 1000 / IntervalMilliseconds;

    /// <summary>The time in which a handler can react to its cancelled token, and then to an interrupt.</summary>
    private const int Grace = LooksPerSecond / 4;

    /// <summary>Until then a busy worker may only lack a processor, and further ones would make that worse.</summary>
    private const int BusyLooks = 10;

    /// <summary>More handlers that compute for seconds would take the processors from Raft.</summary>
    private static readonly int MaxComputing = Math.Max(4, Environment.ProcessorCount);

    private readonly List<Action> _findings = [];
    private int _quietLooks;
    private bool _isRunning;

    public void Start()
    {
        if (_isRunning) return;
        try
        {
            new Thread(Run) { IsBackground = true, Name = "Actor watchdog" }.UnsafeStart();
            (_isRunning, _quietLooks) = (true, 0);
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            // The system refuses another thread now. The next work tries again.
        }
    }

    public bool GoesOn(bool isQuiet)
    {
        _quietLooks = isQuiet ? _quietLooks + 1 : 0;
        return _isRunning = _quietLooks < Grace;
    }

    /// <returns>The number of workers that have stalled, and of those that are in the same stretch as a second ago.</returns>
    public (int Stalled, int Lasting) Inspect(List<Worker> workers)
    {
        var (stalled, lasting, computing) = (0, 0, 0);
        foreach (var worker in workers)
        {
            if (worker.Work is not { } work || ++worker.Looks == 1) continue;
            var isWaiting = worker.IsWaiting;
            if (isWaiting || worker.Looks > BusyLooks) stalled++;
            if (worker.Looks > LooksPerSecond) lasting++;
            if (!isWaiting || worker.DeepLooks > 0) InspectStack(worker, work);
            if (work.IsOverdue) TakeBack(worker, work, isWaiting);
            else if (!isWaiting && !worker.IsDemoted && worker.Looks > 2 * LooksPerSecond && ++computing > MaxComputing)
                worker.Demote();
        }

        return (stalled, lasting);
    }

    /// <summary>
    /// Nothing can stop a recursion: an abort never reaches a tight one, and ends the process in others. So its command fails
    /// while the large stack fills, and the process has a second to commit that.
    /// </summary>
    private void InspectStack(Worker worker, IWork work)
    {
        if (worker.DeepLooks == 0 && !worker.Stack.HasPassedLimit) return;
        worker.IsRetired = true;
        if (++worker.DeepLooks == 1) _findings.Add(work.OnTooDeep);
        else if (worker.DeepLooks == LooksPerSecond) _findings.Add(work.OnRunaway);
    }

    private void TakeBack(Worker worker, IWork work, bool isWaiting)
    {
        if (++worker.OverdueLooks == Grace && isWaiting) worker.Interrupt();
        if (worker.OverdueLooks != 2 * Grace) return;
        worker.Demote();
        _findings.Add(work.OnStuck);
    }

    private void Run()
    {
        var never = new object();
        while (true)
        {
            lock (never) Monitor.Wait(never, IntervalMilliseconds);
            if (!pool.Look()) return;

            // They log and may start other jobs, so not under the pool's lock.
            foreach (var finding in _findings) finding();
            _findings.Clear();
        }
    }
}
