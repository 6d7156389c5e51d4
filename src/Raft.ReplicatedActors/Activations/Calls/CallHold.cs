using Raft.Actors.Delivery;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Holds back the calls of a group's handlers during a backup, and says which commands must end first, so that the backup has all
/// of their work or none. Thread-safe.
/// </summary>
internal sealed class CallHold : IHeldCalls
{
    private readonly Lock _lock = new();

    /// <summary>The commands that have called, may have on an earlier leader, or were called; until they are applied.</summary>
    private readonly HashSet<HandlerJob> _unfinished = [];

    /// <summary>Wakes the handlers that wait to begin, by their actors.</summary>
    private readonly Dictionary<string, TaskCompletionSource> _waiting = [];
    /// <summary>The jobs that wait until messages in the outbox are delivered, once for each such call.</summary>
    private readonly List<HandlerJob> _awaitingEffects = [];

    private TaskCompletionSource? _opened;
    private bool _isFrozen;

    /// <summary>The first command that has become unfinished since the freeze.</summary>
    private HandlerJob? _late;
    private bool _hasTerm;
    private volatile bool _isMoving;
    private volatile bool _isSettling;
    private volatile bool _mayHavePredecessor;
    private volatile bool _isCutOff;
    private volatile Action<TimeSpan>? _cutoff;

    public bool IsOn => Volatile.Read(ref _opened) is not null;

    public bool MayHavePredecessor => _mayHavePredecessor;

    /// <inheritdoc cref="HandlerCalls.IsUnrecorded"/>
    public bool HasUnrecorded
    {
        get
        {
            lock (_lock) return _unfinished.Any(job => job.Calls is { IsUnrecorded: true });
        }
    }

    public bool NeedsEffects
    {
        get
        {
            lock (_lock) return !_isFrozen && _awaitingEffects.Exists(job => IsNeeded(job.Key));
        }
    }

    /// <summary>Whether slots are leaving the group. Snapshots of two groups could then have them twice, or not at all.</summary>
    public bool IsMoving
    {
        set => _isMoving = value;
    }

    /// <summary>Ends when an answer may reach its handler. That of a query could be newer than the receiver's snapshot.</summary>
    public Task Thawed
    {
        get
        {
            lock (_lock) return _isFrozen ? _opened!.Task : Task.CompletedTask;
        }
    }

    /// <summary>Whether the commands of a handler can take effect without its own.</summary>
    public static bool CanCall(MessageHandler handler) =>
        handler is { IsCommand: true, IsAsynchronous: true, IsTransaction: false };

    /// <summary>Whether any handler of a program can.</summary>
    public static bool CanCall(ActorCatalog catalog) => catalog.Kinds.Any(kind => kind.Handlers.Any(CanCall));

    /// <summary>Slots are about to leave.</summary>
    /// <returns>False if they must wait for the end of a backup.</returns>
    public bool TryBeginMove()
    {
        lock (_lock) return _opened is null && (_isMoving = true);
    }

    /// <summary>Slots have arrived, whose handlers may have called in their former group.</summary>
    public void OnArrived() => (_isSettling, _mayHavePredecessor, _isCutOff) = (true, true, false);

    /// <summary>The commands that the move has interrupted have had time to come again.</summary>
    public void OnSettled() => _isSettling = false;

    /// <param name="mayHavePredecessor">Whether handlers may have called under an earlier leader.</param>
    /// <param name="cutoff">Asks the leader of this term for the entry of <see cref="CutOff"/>, from any thread.</param>
    public void OnTermBegun(bool mayHavePredecessor, Action<TimeSpan> cutoff)
    {
        lock (_lock) (_hasTerm, _mayHavePredecessor, _cutoff) = (true, mayHavePredecessor, cutoff);
    }

    /// <summary>The entry of <see cref="CutOff"/> is applied.</summary>
    public void OnCutOff() => _isCutOff = true;

    /// <summary>A command is queued. If its actor's handler waits for the hold, that one must now go on.</summary>
    public void OnQueued(HandlerJob job)
    {
        if (job.Call.Chain.Count == 0 && !(job.IsRepeated && job.HasHandler && CanCall(job.Handler))) return;
        lock (_lock)
        {
            _unfinished.Add(job);
            if (_isFrozen) _late ??= job;
            else if (_waiting.Remove(job.Key, out var waiting)) waiting.SetResult();
        }
    }

    /// <summary>A job is about to send a command. Until the freeze it may if it is unfinished, or holds up such a job.</summary>
    /// <returns>Null if it may; otherwise it asks again after this task.</returns>
    public Task? Enter(HandlerJob job)
    {
        lock (_lock)
        {
            if (job.IsEnded) return null;
            if (_opened is null || (!_isFrozen && (_unfinished.Contains(job) || IsNeeded(job.Key))))
            {
                _unfinished.Add(job);
                return null;
            }

            return (_waiting.GetValueOrDefault(job.Key) ?? (_waiting[job.Key] = NewSignal())).Task;
        }
    }

    /// <summary>A job waits for the outbox, until the result is disposed.</summary>
    public IDisposable AwaitEffects(HandlerJob job)
    {
        lock (_lock) _awaitingEffects.Add(job);
        return new EffectsAwaited(this, job);
    }

    /// <summary>The decision of a job is applied, or never will be.</summary>
    public void Leave(HandlerJob job)
    {
        if (job.Calls is null && job.Call.Chain.Count == 0 && !job.IsRepeated) return;
        lock (_lock) _unfinished.Remove(job);
    }

    /// <summary>The term is over, and all its jobs have ended.</summary>
    public void OnTermEnded()
    {
        lock (_lock)
        {
            _unfinished.Clear();
            (_hasTerm, _mayHavePredecessor, _isCutOff, _cutoff) = (false, false, false, null);
            (_isMoving, _isSettling) = (false, false);
        }
    }

    public string? Hold(bool freezes)
    {
        lock (_lock)
        {
            _opened ??= NewSignal();
            if (!_hasTerm) return "its leader has yet to apply the log";
            if (_isMoving || _isSettling) return "slots are moving";
            if ((_late ?? _unfinished.MinBy(one => one.Call.Chain.Count)) is { } job)
                return $"{job.Key} has not finished {job.Call.Type} in time";
            _isFrozen |= freezes;
            return null;
        }
    }

    public bool CutOff(TimeSpan age)
    {
        if (_isCutOff) return true;
        if (!_isSettling) _cutoff?.Invoke(age);
        return false;
    }

    public void Open()
    {
        lock (_lock)
        {
            _opened?.SetResult();
            foreach (var waiting in _waiting.Values) waiting.SetResult();
            _waiting.Clear();
            (_opened, _isFrozen, _late) = (null, false, null);
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private bool IsNeeded(string actor) => _unfinished.Any(job => job.Key == actor);

    private sealed class EffectsAwaited(CallHold hold, HandlerJob job) : IDisposable
    {
        public void Dispose()
        {
            lock (hold._lock) hold._awaitingEffects.Remove(job);
        }
    }
}
