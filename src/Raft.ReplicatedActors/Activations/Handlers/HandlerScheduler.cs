using System.Collections;
using System.Collections.Concurrent;
using Raft.Actors.Formatting;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Storage.Rows;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>Starts the handlers of a group, and stops waiting for those that exceed their time. Used on the turn.</summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="host">What the process provides.</param>
/// <param name="turns">The state machine's turns.</param>
/// <param name="onFailure">Called when a handler fails, with the exception and the actor; from any thread.</param>
internal sealed class HandlerScheduler(
    ActorCatalog catalog, ActorHost host, IStateMachineTurns turns, Action<Exception, string> onFailure)
{
    /// <summary>One timer serves all handlers, so a limit is exceeded by up to this part of it.</summary>
    private const int LooksPerLimit = 10;

    private readonly Dictionary<HandlerJob, TimeSpan> _running = [];
    private IDisposable? _timer;
    private TimeSpan _timerSetAt;
    private volatile bool _isStopped;

    public ActorCatalog Catalog => catalog;

    public ActorHost Host => host;

    public GroupShapes Shapes { get; init; } = new(catalog.Shapes);

    public CollectionRows Rows { get; init; } = null!;

    public GroupMemory Memory { get; } = new(host.Heap, turns);

    public Transfers Transfers => LazyInitializer.EnsureInitialized(ref field, () => new(turns, Memory));

    public Deactivations Deactivations { get; } = new(host, turns);

    /// <summary>Thread-safe.</summary>
    public bool IsStopped => _isStopped;

    /// <summary>The queues of actors that are measured, as a set. Any thread may read their lengths.</summary>
    public ConcurrentDictionary<ICollection, bool> LongQueues { get; } = new(concurrencyLevel: 1, capacity: 1);

    public int LongestQueue => LongQueues.Max(one => (int?)one.Key.Count) ?? 0;

    public IStateMachineTurns Turns => turns;

    public Action<Exception, string> OnFailure => onFailure;

    public Action<string> OnFieldsReset { get; } = ActorLog.OnceEach(why => ActorLog.FieldsReset(host.Log, why));

    public Action<string> OnQueryUnsupported { get; } = ActorLog.OnceEach(why => ActorLog.QueryUnsupported(host.Log, why));

    public void Start(HandlerJob job)
    {
        Memory.MakeRoom();
        Watch(job);
        host.Runner.Run(job);
    }

    /// <summary>The time of a job begins.</summary>
    public void Watch(HandlerJob job)
    {
        job.StartedAt = _running[job] = turns.Now;
        _timer ??= SetTimer();
    }

    /// <summary>Counts a run for operators. A transaction or a record can still fail one whose handler has returned.</summary>
    public void Count(HandlerJob job)
    {
        if (job is { StartedAt: { } started, Duration: { } duration })
            host.Activity?.Methods.OnEnded(job, duration, started + duration);
    }

    /// <summary>The handler of an abandoned job may still have its thread, which it loses only when its time is up.</summary>
    public void OnEnded(HandlerJob job)
    {
        job.Duration = turns.Now - job.StartedAt;
        job.ReleaseElements();
        if (!job.IsAbandoned) _running.Remove(job);
    }

    /// <summary>Disposes of an actor's object that no handler is using. Thread-safe.</summary>
    public void End(ActorInstance? instance)
    {
        if (instance is { IsDisposable: true }) EndElsewhere(instance);
    }

    /// <summary>Disposes of an actor's object that has seen a command which took no effect.</summary>
    public void DropIfSpoiled(Activation activation)
    {
        if (!activation.IsSpoiled) return;
        End(activation.Instance);
        (activation.Instance, activation.IsSpoiled) = (null, false);
    }

    /// <summary>Answers a call within a transaction. Its handler must not continue on the turn.</summary>
    public void Answer(TaskCompletionSource<Outcome> answer, Outcome outcome) =>
        host.Runner.Resume(() => answer.TrySetResult(outcome));

    /// <summary>The command of a reminder or a timer was not handled.</summary>
    public void LogLost(Call call, string why) =>
        ActorLog.MessageLost(host.Log, ActorKey.Of(call.Kind, call.Name), call.Type, why);

    /// <summary>The state machine's actor stops.</summary>
    public void Stop()
    {
        _isStopped = true;
        _timer?.Dispose();
        foreach (var job in _running.Keys.ToArray()) job.Abandon("The node has stopped.");
        _running.Clear();
        Memory.Stop();
    }

    private void EndElsewhere(ActorInstance instance)
    {
        var onEnded = instance.Key is { } key ? Deactivations.Begin(key) : null;
        host.Runner.Resume(() => _ = EndAsync());

        async Task EndAsync()
        {
            await instance.EndAsync(onFailure).ConfigureAwait(true);
            onEnded?.Invoke();
        }
    }

    private IDisposable SetTimer()
    {
        _timerSetAt = turns.Now;
        return turns.Schedule(host.HandlerTimeout / LooksPerLimit, Look);
    }

    private void Look()
    {
        // A backup must fail no command, so the time of a handler that it may hold up stands still. If it began anew, one backup
        // after the other would keep a handler that hangs, and fail because of it. Nor must one transaction fail the next.
        bool IsHeldUp(HandlerJob job) => host.Debugging.IsOn
            || (host.Hold.IsOn && job.Calls is not null) || (!job.IsAbandoned && job.Transaction?.IsHeldUp == true);
        foreach (var job in _running.Keys.Where(IsHeldUp).ToArray())
            _running[job] = _running[job] < _timerSetAt ? _running[job] + (turns.Now - _timerSetAt) : turns.Now;
        var started = turns.Now - host.HandlerTimeout;
        foreach (var (job, _) in _running.Where(job => job.Value <= started).ToArray())
        {
            // A process that stood still must not cost a message or reminder an attempt. A caller can try again.
            if (!job.HasBegun && job.IsDurable)
            {
                _running[job] = turns.Now;
                continue;
            }

            var why = $"{job.Call.Kind} did not handle {job.Call.Type} within {Readable.Duration(host.HandlerTimeout)} "
                + "(HandlerTimeout); its state is unchanged.";
            if (job.Calls?.Obstacle is { } obstacle) why += $" {obstacle}";
            if (job.Abandon(why)) onFailure(new TimeoutException(why), job.Key);
            job.IsTimedOut = job.IsAbandoned;
            _running.Remove(job);
        }

        _timer = _running.Count == 0 ? null : SetTimer();
    }
}
