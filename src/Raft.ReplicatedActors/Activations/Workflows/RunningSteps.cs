using Google.Protobuf;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Workflows;

/// <summary>
/// Runs the attempts of a group's workflows, and wakes each workflow for their outcomes (docs/design/workflows.md). An attempt
/// begins only when the decision that has it is applied, and its outcome stays here until another one has that. Used on the turn,
/// for one term.
/// </summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handlers.</param>
internal sealed class RunningSteps(CommandSequencer sequencer, HandlerScheduler scheduler)
{
    /// <summary>The name of the command that lets a workflow go on.</summary>
    public const string Wake = "Wake";

    /// <summary>One decision takes outcomes up to about this size.</summary>
    private const int MaxOutcomeBytes = 1 << 20;

    /// <summary>A command may fail for want of memory or threads, so a workflow pauses only after so many in a row.</summary>
    private const int MaxFailures = 3;

    private static readonly ByteString NoArguments = ByteString.CopyFromUtf8("{}");
    private static readonly RetryPolicy Pauses = new() { MaxDelay = TimeSpan.FromMinutes(1) };

    private readonly Dictionary<string, Busy> _busy = new(StringComparer.Ordinal);
    private readonly Dictionary<string, StepExchange> _open = new(StringComparer.Ordinal);
    private readonly StepPlaces _places = new(scheduler.Host.Workflows.MaxPerName);

    private bool HasRoom => scheduler.Memory.Budget[HeapHolder.Steps] < scheduler.Memory.Budget.MaxOfSteps;

    /// <summary>Whether this leader will wake a workflow by itself.</summary>
    public bool Has(string key) => _busy.ContainsKey(key);

    /// <summary>The command of a workflow starts. All earlier decisions of that workflow are settled.</summary>
    public StepExchange Open(ActorJob job)
    {
        if (_open.Remove(job.Key, out var former)) Discard(former);
        var (busy, bytes) = (_busy.GetValueOrDefault(job.Key), 0);
        StepAttempt[] ended = busy is null ? [] : [.. busy.Attempts.Where(one => one.Outcome is { } outcome && Fits(outcome))];
        return _open[job.Key] = new StepExchange(_places)
        {
            Ended = ended,
            UnderWay = busy is null ? [] : busy.Attempts.Except(ended).Select(one => one.Step).ToHashSet(),
            MayBegin = !sequencer.Drain.Covers(job) && (busy is not null || HasRoom),
            Failure = busy?.Failure,
        };

        bool Fits(StepOutcome outcome) =>
            (bytes += outcome.Answer.Result.Length) - outcome.Answer.Result.Length < MaxOutcomeBytes;
    }

    /// <summary>A job has left its actor: its decision was applied, or it has had no effect.</summary>
    public void OnLeft(ActorJob job, bool isApplied)
    {
        if (!job.IsOfWorkflow) return;
        var exchange = job.Steps is { } own && _open.GetValueOrDefault(job.Key) == own ? own : null;
        if (exchange is not null) _open.Remove(job.Key);
        var isDone = exchange is not null && isApplied && job.Outcome.HasResult;
        if (isDone && !sequencer.IsDrill) OnApplied(job, exchange!);
        else if (exchange is not null) Discard(exchange);
        if (exchange is not null && isApplied && !isDone && job.Call.Type == Wake) OnFailed(job);
        if (!_busy.TryGetValue(job.Key, out var busy)) return;
        if (busy.Waking == job.Number) busy.Waking = null;
        if (busy is { Attempts.Count: 0, Failures: 0 }) Remove(job.Key);
        else if (isDone) WakeIfDue(busy);
        else WakeLater(busy);
    }

    /// <summary>Workflows leave the group, or all of them as the term ends. Whoever gets them repeats their attempts.</summary>
    public void Stop(Predicate<string> leaves)
    {
        foreach (var key in _open.Keys.Where(key => leaves(key)).ToArray())
        {
            if (_open.Remove(key, out var exchange)) Discard(exchange);
        }

        foreach (var key in _busy.Keys.Where(key => leaves(key)).ToArray()) Remove(key);
    }

    private void OnApplied(ActorJob job, StepExchange exchange)
    {
        if (exchange.Paused is var (why, cause))
        {
            ActorLog.WorkflowPaused(scheduler.Host.Log, cause, job.Key, why);
            scheduler.Host.Workflows.OnPaused(job.Key, why);
        }

        if (exchange.StopsAll) Remove(job.Key);
        var begun = exchange.Close();
        if (!exchange.IsRecorded || (begun.Count == 0 && !_busy.ContainsKey(job.Key))) return;
        var busy = BusyOf(job);
        busy.Attempts.RemoveAll(exchange.Ended.Contains);
        busy.Timer?.Dispose();
        (busy.Failures, busy.Failure, busy.Timer) = (0, null, null);
        Weigh(busy, exchange.Bytes);
        foreach (var attempt in begun) Begin(busy, attempt, job);
    }

    /// <summary>A method that hangs would hang again, so the next command pauses the workflow without running it.</summary>
    private void OnFailed(ActorJob job)
    {
        var busy = BusyOf(job);
        if (++busy.Failures >= MaxFailures || job.IsAbandoned) busy.Failure = job.DescribeFailure();
    }

    private Busy BusyOf(ActorJob job)
    {
        if (_busy.TryGetValue(job.Key, out var busy)) return busy;

        // A planned change waits for the attempts as it does for a handler.
        sequencer.Drain.OnStarted(job);
        return _busy[job.Key] = new Busy(job);
    }

    private void Begin(Busy busy, StepAttempt attempt, ActorJob job)
    {
        busy.Attempts.Add(attempt);
        if (attempt.Timeout is { } limit && !scheduler.Host.Debugging.IsOn)
            attempt.Timer = scheduler.Turns.Schedule(limit, () =>
            {
                attempt.Stop(scheduler.Host.Runner);
                OnEnded(busy, attempt, new(Outcomes.Failed($"It did not end within {Readable.Duration(limit)}.")));
            });
        scheduler.Host.Runner.Start(attempt.Name, failure => scheduler.OnFailure(failure, job.Key), async () =>
        {
            if (await attempt.RunAsync(job).ConfigureAwait(true) is { } outcome)
                scheduler.Turns.Post(() => OnEnded(busy, attempt, outcome));
        });
    }

    private void OnEnded(Busy busy, StepAttempt attempt, StepOutcome outcome)
    {
        if (attempt.Outcome is not null || busy.IsGone) return;
        attempt.Outcome = outcome;
        attempt.Timer?.Dispose();
        _places.Free(attempt.Name);
        WakeIfDue(busy);
    }

    private void WakeIfDue(Busy busy)
    {
        if (busy.Waking is not null || busy.Timer is not null || !busy.IsDue) return;
        var call = new Call { Kind = busy.Job.Call.Kind, Name = busy.Job.Call.Name, Type = Wake, Message = NoArguments };
        var job = sequencer.IsFull ? null : sequencer.Submit(call, command: null);

        // A job that is put off has left before it is returned.
        if (job is null) WakeLater(busy);
        else if (busy.Timer is null) busy.Waking = job.Number;
    }

    private void WakeLater(Busy busy)
    {
        if (busy.Waking is not null || busy.Timer is not null || !busy.IsDue) return;
        var pause = busy is { Failure: not null, Failures: <= MaxFailures } ? TimeSpan.Zero
            : Pauses.DelayAfter(Math.Max(1, busy.Failures));
        busy.Timer = scheduler.Turns.Schedule(pause, () =>
        {
            busy.Timer = null;
            WakeIfDue(busy);
        });
    }

    /// <summary>As bytes of handlers, these could leave no room for the very commands that give them back.</summary>
    private void Weigh(Busy busy, long bytes) => scheduler.Memory.Hold(ref busy.Bytes, bytes, HeapHolder.Steps);

    private void Remove(string key)
    {
        if (!_busy.Remove(key, out var busy)) return;
        busy.IsGone = true;
        busy.Timer?.Dispose();
        foreach (var attempt in busy.Attempts.Where(one => one.Outcome is null))
        {
            attempt.Stop(scheduler.Host.Runner);
            _places.Free(attempt.Name);
        }

        Weigh(busy, 0);
        sequencer.Drain.OnLeft(busy.Job);
    }

    private void Discard(StepExchange exchange)
    {
        foreach (var attempt in exchange.Close())
        {
            _places.Free(attempt.Name);
            scheduler.Host.Runner.Resume(attempt.OnDone);
        }
    }

    /// <summary>A workflow with attempts, or one whose command has failed.</summary>
    /// <param name="job">The job that stands for it among the running handlers.</param>
    private sealed class Busy(ActorJob job)
    {
        private long _bytes;

        public ActorJob Job => job;

        public List<StepAttempt> Attempts { get; } = [];

        /// <summary>The number of the job that wakes it; null if none is under way.</summary>
        public long? Waking { get; set; }

        public IDisposable? Timer { get; set; }

        /// <summary>The number of such jobs that have failed in a row.</summary>
        public int Failures { get; set; }

        /// <inheritdoc cref="StepExchange.Failure"/>
        public string? Failure { get; set; }

        public bool IsGone { get; set; }

        public ref long Bytes => ref _bytes;

        public bool IsDue => !IsGone && (Failures > 0 || Attempts.Exists(one => one.Outcome is not null));
    }
}
