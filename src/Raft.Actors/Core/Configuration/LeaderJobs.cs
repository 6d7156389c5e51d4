namespace Raft.Actors.Configuration;

/// <summary>
/// The work that a process does because its node leads a group: services and scripts. Before a planned change of the leader, the
/// node closes this and waits for the work to end. Thread-safe.
/// </summary>
internal sealed class LeaderJobs
{
    private readonly Lock _lock = new();
    private readonly List<Job> _running = [];
    private readonly List<(object Owner, string Text, bool IsStuck)> _failures = [];
    private volatile string? _alarm;
    private volatile bool _isStuck;
    private bool _isClosed;
    private bool _isEnding;

    /// <summary>Whether a job was stopped or refused since the node was elected.</summary>
    private bool _hasInterrupted;

    /// <summary>Names the jobs that fail, as sentences; null if none does.</summary>
    public string? Alarm => _alarm;

    /// <summary>Whether a job ignores its cancellation, so that it could not begin again if the node led.</summary>
    public bool IsStuck => _isStuck;

    /// <summary>Those of the node's newest term. They end after the jobs, which may still send commands.</summary>
    public IRunningHandlers? Handlers { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether a job has begun and not ended.</summary>
    public bool AreRunning
    {
        get
        {
            lock (_lock) return _running.Count > 0;
        }
    }

    /// <summary>The warning for jobs that have outlasted the time limit.</summary>
    public static string Overdue(RaftSettings settings) =>
        $"{settings.NodeId} gives up the leadership of group {settings.Group}, although its work as the leader has not ended "
        + $"within {settings.LeaderWorkTimeout.TotalSeconds} s. Make it end sooner, or raise raft.leader-work-timeout.";

    /// <summary>Begins a job, which runs until the result is disposed of.</summary>
    /// <param name="stop">Asks the job to end. It must neither block nor throw, and may be called after the end.</param>
    /// <returns>Null if the node is giving up its leadership.</returns>
    public IDisposable? TryBegin(Action stop)
    {
        lock (_lock)
        {
            _hasInterrupted |= _isClosed;
            if (_isClosed) return null;
            _running.Add(new Job(this, stop));
            return _running[^1];
        }
    }

    /// <summary>Asks the jobs to end, and lets no other begin.</summary>
    public void Close() => Stop();

    /// <summary>The process ends: closes for good, and waits for the jobs until a time limit.</summary>
    /// <returns>Whether all have ended.</returns>
    public async Task<bool> EndAsync(Func<Task> timeLimit)
    {
        lock (_lock) _isEnding = true;
        var ended = Task.WhenAll(Stop().Select(job => job.Ended));
        if (ended.IsCompleted || await Task.WhenAny(ended, timeLimit()).ConfigureAwait(false) == ended) return true;

        // The transfer that follows must not wait for them again.
        lock (_lock) _running.Clear();
        return false;
    }

    /// <summary>The time limit of a transfer has passed: each job that runs counts as failing until it ends.</summary>
    public void ReportOverdue(TimeSpan limit)
    {
        lock (_lock)
        {
            foreach (var job in _running) Report(job, $"Work for the leader has not ended within {limit.TotalSeconds} s.");
        }
    }

    /// <summary>A transfer is over, whoever leads now.</summary>
    public void OnTransferEnded()
    {
        if (!Volatile.Read(ref _isEnding)) Handlers?.Resume();
    }

    /// <summary>The node was elected.</summary>
    public void Open()
    {
        lock (_lock) (_isClosed, _hasInterrupted) = (_isEnding, false);
    }

    /// <summary>The node still leads, although it has closed this.</summary>
    /// <returns>False if a job waits to begin again, which takes a new term.</returns>
    public bool TryReopen()
    {
        lock (_lock)
        {
            if (_hasInterrupted && !_isEnding) return false;
            _isClosed = _isEnding;
            return true;
        }
    }

    /// <summary>Says that a job fails, or with null that it no longer does.</summary>
    /// <param name="owner">Identifies the job.</param>
    /// <param name="failure">A sentence for everybody who may read the status, so without the application's data.</param>
    /// <param name="isStuck">Whether the failure is that the job does not end.</param>
    public void Report(object owner, string? failure, bool isStuck = false)
    {
        lock (_lock)
        {
            _failures.RemoveAll(one => one.Owner.Equals(owner));
            if (failure is not null) _failures.Add((owner, failure, isStuck));
            _isStuck = _failures.Exists(one => one.IsStuck);
            _alarm = _failures.Count == 0 ? null : string.Join(' ', _failures.Select(one => one.Text).Distinct());
        }
    }

    private Job[] Stop()
    {
        Job[] running;
        lock (_lock)
        {
            running = [.. _running];
            (_isClosed, _hasInterrupted) = (true, _hasInterrupted || running.Length > 0);
        }

        foreach (var job in running) job.Stop();
        return running;
    }

    private sealed class Job(LeaderJobs all, Action stop) : IDisposable
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Ended => _ended.Task;

        public void Stop() => stop();

        public void Dispose()
        {
            lock (all._lock) all._running.Remove(this);
            all.Report(this, failure: null);
            _ended.TrySetResult();
        }
    }
}
