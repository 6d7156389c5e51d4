using Raft.Actors.Delivery;
using Raft.Actors.Groups;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Holds back the calls of a group's handlers during a backup. Handlers that have begun to call may end first, so that the backup
/// has all of their work. One that takes longer gets no further answer, so that no snapshot has the outcome of a call that the
/// receiver's snapshot lacks. Thread-safe.
/// </summary>
internal sealed class CallHold : IHeldCalls
{
    /// <summary>A handler may wait for an actor whose own handler is held, so the wait needs an end.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();

    /// <summary>The commands that have begun to call, and whose decisions are not applied.</summary>
    private readonly HashSet<HandlerJob> _calling = [];
    private TaskCompletionSource? _opened;
    private TaskCompletionSource? _drained;
    private bool _isFrozen;

    public bool IsOn => Volatile.Read(ref _opened) is not null;

    /// <summary>Ends when an answer may reach its handler.</summary>
    public Task Thawed
    {
        get
        {
            lock (_lock) return _isFrozen ? _opened!.Task : Task.CompletedTask;
        }
    }

    /// <summary>A job is about to send a command. One that a handler has called is a part of that handler's work.</summary>
    /// <returns>Null if it may; otherwise it asks again after this task.</returns>
    public Task? Enter(HandlerJob job)
    {
        if (job.Call.Chain.Count > 0) return null;
        lock (_lock)
        {
            if (job.IsEnded || _calling.Contains(job)) return null;
            if (_opened is null) _calling.Add(job);
            return _opened?.Task;
        }
    }

    /// <summary>The decision of a job is applied, or never will be.</summary>
    public void Leave(HandlerJob job)
    {
        if (job.Calls is null) return;
        lock (_lock)
        {
            if (_calling.Remove(job) && _calling.Count == 0) _drained?.TrySetResult();
        }
    }

    /// <summary>The term is over, and all its jobs have ended.</summary>
    public void LeaveAll()
    {
        lock (_lock)
        {
            _calling.Clear();
            _drained?.TrySetResult();
        }
    }

    public Task DrainAsync()
    {
        lock (_lock)
        {
            _opened ??= NewSignal();
            return _calling.Count == 0
                ? Task.CompletedTask
                : Task.WhenAny((_drained ??= NewSignal()).Task, Pause.ForAsync(DrainTime));
        }
    }

    public void Freeze()
    {
        lock (_lock) _isFrozen = _opened is not null;
    }

    public void Open()
    {
        lock (_lock)
        {
            _opened?.SetResult();
            (_opened, _drained, _isFrozen) = (null, null, false);
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
