using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// A timer of an activation. It waits from the end of one tick to the next, so ticks never pile up. Used on the turn.
/// </summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handlers.</param>
/// <param name="change">What the handler has asked for.</param>
internal sealed class ActivationTimer(CommandSequencer sequencer, HandlerScheduler scheduler, TimerChange change)
{
    /// <summary>The number of timers of one actor.</summary>
    public const int MaxPerActor = 100;

    /// <summary>The pause of a timer whose ticks keep failing doubles up to this, so that it does not flood the log.</summary>
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);

    private IDisposable? _scheduled;
    private TimeSpan _backoff;
    private bool _hasTicked;

    /// <summary>When the next tick comes, by <see cref="Now"/>; null until that is known.</summary>
    private TimeSpan? _due;

    public bool IsStopped { get; private set; }

    /// <summary>The handler of a timer that calls a method; null if the catalog has it.</summary>
    public MessageHandler? Handler => change.Handler;

    private TimeSpan Now => scheduler.Turns.Now + scheduler.Host.Lead;

    /// <summary>Activates an actor that was only queried, by a single tick, so that its timers start.</summary>
    public static void Activate(CommandSequencer sequencer, HandlerScheduler scheduler, ActorKind kind, string name)
    {
        if (sequencer.Activations.Find(ActorKey.Of(kind.Name, name)) is not null || sequencer.IsFull) return;
        var handler = OwnHandler.Calling(kind, method: null);
        var call = new Call { Kind = kind.Name, Name = name, Type = handler.Name, IfExists = true };
        var once = new TimerChange(handler.Name, Period: default, call) { Handler = handler };
        sequencer.Submit(call, command: null, timer: new ActivationTimer(sequencer, scheduler, once));
    }

    /// <summary>Starts and stops the timers of a job that has taken effect.</summary>
    public static void OnApplied(ActorJob job)
    {
        foreach (var inner in job.Inner is null ? job.Transaction?.TimerJobs ?? [] : []) OnApplied(inner);
        if (!job.ChangesTimers || job.Activation.IsEvicted) return;
        if (job.Change.IsDeleted) StopAll(job.Activation);
        else Change(job, job.TimerChanges!);
    }

    public static void StopAll(Activation activation)
    {
        if (activation.Timers is not { } timers) return;
        foreach (var timer in timers.Values) timer.Stop();
        activation.Timers = null;
    }

    /// <summary>The application's clock has taken a part of each pause.</summary>
    public static void OnClockAdvanced(Activation activation)
    {
        if (activation.Timers is not { } timers) return;
        foreach (var timer in timers.Values) timer.Shorten();
    }

    /// <summary>Waits for the next tick.</summary>
    /// <param name="hasFailed">Whether the handler of the last one has failed.</param>
    public void Await(bool hasFailed = false)
    {
        var pause = !_hasTicked ? change.DueTime ?? change.Period
            : hasFailed && _backoff > change.Period ? _backoff
            : change.Period;
        if (!_hasTicked && _due - Now is { } rest && rest < pause) pause = rest > TimeSpan.Zero ? rest : default;
        _due = Now + pause;
        _backoff = !hasFailed ? default : 2 * pause < MaxBackoff ? 2 * pause : MaxBackoff;
        if (IsStopped || change.Period == TimeSpan.Zero) return;
        if (change.Period > TimeSpan.Zero || !_hasTicked) _scheduled = scheduler.Turns.Schedule(pause, Tick);
        else Remove();
    }

    private static void Change(ActorJob job, List<TimerChange> changes)
    {
        var timers = job.Activation.Timers ??= new Dictionary<string, ActivationTimer>(StringComparer.Ordinal);

        // Only the last change of each timer counts, so a former one is always from an earlier handler.
        foreach (var one in Enumerable.Reverse(changes).DistinctBy(one => one.Name).Reverse())
        {
            if (timers.Remove(one.Name, out var former)) former.Stop();
            if (one.Call is null) continue;

            // Timers outlive objects. One that each new object put off might never tick.
            var timer = new ActivationTimer(job.Sequencer, job.Scheduler, one);
            if (one.IsOfActivation) timer._due = former?._due;
            if (timers.Count < MaxPerActor) (timers[one.Name] = timer).Await();
            else job.Scheduler.LogLost(one.Call, $"An actor can have {MaxPerActor} timers, so {one.Name} does not start.");
        }
    }

    /// <summary>A timer without a period has had its only tick.</summary>
    private void Remove()
    {
        var activation = sequencer.Activations.Find(ActorKey.Of(change.Call!.Kind, change.Call.Name));
        if (activation?.Timers?.GetValueOrDefault(change.Name) == this) activation.Timers.Remove(change.Name);
    }

    private void Shorten()
    {
        if (IsStopped || _scheduled is null) return;
        _scheduled.Dispose();
        _scheduled = scheduler.Turns.Schedule(_due!.Value - Now, Tick);
    }

    private void Tick()
    {
        (var call, _hasTicked, _scheduled) = (change.Call!, true, null);
        var lacksSpace = sequencer.IsFull && !scheduler.Catalog.FreesSpace(call);
        if (lacksSpace || sequencer.Submit(call, command: null, timer: this) is null) Await();
    }

    private void Stop()
    {
        IsStopped = true;
        _scheduled?.Dispose();
    }
}

/// <summary>A handler starts or stops a timer.</summary>
/// <param name="Name">The timer's name.</param>
/// <param name="Period">The time between its ticks.</param>
/// <param name="Call">The command of each tick; null to stop it.</param>
internal sealed record TimerChange(string Name, TimeSpan Period, Call? Call)
{
    /// <inheritdoc cref="StartTimer.DueTime"/>
    public TimeSpan? DueTime { get; init; }

    /// <inheritdoc cref="ActivationTimer.Handler"/>
    public MessageHandler? Handler { get; init; }

    /// <inheritdoc cref="Decisions.WrittenAction.IsOfActivation"/>
    public bool IsOfActivation { get; init; }
}
