using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>
/// One command of a workflow: it appends what has happened, lets the method go as far as it can, and decides the status. Used on
/// the handler's thread.
/// </summary>
/// <param name="job">The command.</param>
/// <param name="state">The workflow.</param>
/// <param name="loaded">What an earlier command has left in memory; null for nothing.</param>
/// <param name="runsMethod">False if the command must succeed whatever the method does.</param>
internal sealed class WorkflowTurn(ActorJob job, WorkflowState state, LoadedRun? loaded, bool runsMethod)
{
    private const int MaxBytes = 16 << 20;
    private const int ManySteps = 1000;
    private const string Forced = "An operator has forced it past a failure, so a part of its work may not be undone.";

    private readonly StepExchange _steps = job.Steps!;
    private readonly WorkflowSettings _settings = job.Host.Workflows;
    private bool _isHeld;
    private bool _beginsAnew;

    /// <summary>Null if nothing is worth keeping.</summary>
    public LoadedRun? Loaded { get; private set; } = loaded;

    public History History => Loaded!.History;

    /// <summary>Unix time in milliseconds.</summary>
    public long Now { get; } = job.UtcNow.ToUnixTimeMilliseconds();

    public bool IsTooLarge => History.Bytes > Limit.Bytes;

    /// <summary>Null while the workflow is paused.</summary>
    public WorkflowRun? Method => Loaded?.Method;

    private (long Bytes, string Text) Limit => job.Scheduler.Memory.Lowered(MaxBytes, $"{MaxBytes >> 20} MiB");

    public static long WeightOf(History history) => (4 << 10) + (history.Bytes * HeapBudget.ObjectPerByte);

    /// <param name="act">Does what the command is for, after the outcomes that have come before it.</param>
    public void Run(Action<WorkflowTurn> act)
    {
        if (state.History.Count > 0)
        {
            var isPaused = state.Status == WorkflowStatus.Paused;
            Load(withMethod: runsMethod && !isPaused && _steps.Failure is null);
            if (isPaused && runsMethod && state.PausedBy != _settings.Build && _steps.Failure is null) Resume(isForced: false);
            new StepOutcomes(this, job).Record();
        }

        _steps.IsRecorded = true;
        act(this);
        if (state.EndedAt is null && Method is not null) Advance();
        if (state.EndedAt is null) Conclude();
        new WorkflowAlarms(job).Set(state, Loaded?.History, NextDate());
        if (Loaded is not null) _steps.Bytes = WeightOf(History);
        if (state.EndedAt is not null || _settings.Evicts) Unload();
    }

    /// <summary>Begins a run.</summary>
    public void Begin(HistoryEntry start)
    {
        Reset(start, kept: []);
        Load(withMethod: true);
    }

    public void Add(HistoryEntry entry)
    {
        state.History.Add(entry);
        Loaded!.Add(entry);
    }

    /// <summary>Replaces the entry that was just added. The method has seen it, so it is dropped.</summary>
    public void Replace(HistoryEntry entry)
    {
        state.History[^1] = entry;
        Unload();
        Load(withMethod: false);
    }

    public void Cancel()
    {
        if (!History.IsCancelled) Add(new HistoryEntry(EntryKind.Cancelled, Now));
    }

    /// <param name="isForced">Whether it is cancelled too, and what has failed counts as not done.</param>
    public void Resume(bool isForced)
    {
        if (state.Status != WorkflowStatus.Paused) return;
        if (isForced)
        {
            foreach (var step in History.Open.Where(step => step.LastFailure is not null).ToArray()) GiveUp(step);
            Add(new HistoryEntry(EntryKind.Forced, Now));
        }

        Add(new HistoryEntry(EntryKind.Resumed, Now));
        state.Status = WorkflowStatus.Running;
        Load(withMethod: true);

        // The failed steps would be given up for good, although nothing is undone yet.
        if (isForced && Method is { NeedsOtherBuild: true, Problem.Why: var why })
            throw new ActorRefusedException(
                $"This build can't run its undo actions, so nothing was changed: deploy one that can, or terminate it. {why}");
    }

    public void Terminate()
    {
        foreach (var step in History.Open.ToArray()) GiveUp(step);
        End(WorkflowStatus.Terminated, "An operator has terminated it, and nothing was undone.");
    }

    private void GiveUp(OpenStep step)
    {
        if (CallStep.ReleaseOf(job.Catalog, step, step.IsRunning, endsRecord: true) is { } release) _steps.Released.Add(release);
        Add(new HistoryEntry(EntryKind.Dropped, Now, step.Number));
    }

    /// <summary>A command that has failed may have added entries that the state lacks.</summary>
    private void Load(bool withMethod)
    {
        if (Loaded is { History: var known } && known.Run == state.Run && known.Count == state.History.Count
            && (Method is not null || !withMethod))
        {
            if (!withMethod) Loaded.Dispose();
            return;
        }

        Unload();
        Loaded = LoadedRun.Replay(state, !withMethod
            ? null
            : new WorkflowRun(job.Catalog, job.Kind, job.Call.Name, state.Run, job.Host.Services, _settings.MaxSteps));
    }

    private void Unload()
    {
        Loaded?.Dispose();
        Loaded = null;
    }

    private void Reset(HistoryEntry start, HistoryEntry[] kept)
    {
        state.Run = job.Context.NewGuid();
        state.History.Clear();
        state.History.AddRange([start with { At = Now, Version = job.Version }, .. kept]);
    }

    /// <summary>A wait that ends may lead to further ones, so attempts begin only when the method has come to rest.</summary>
    private void Advance()
    {
        var method = Method!;
        bool MayGoOn() => method is { Problem: null, End: null } && !IsTooLarge;
        if (History.Open.Any(step => step.LastFailure is not null) || GoneSignal() is not null) return;
        for (var hasMoved = true; hasMoved && MayGoOn();)
        {
            while (method.NewWaits.First?.Value is { } wait && MayGoOn())
                Record(wait.Began with { Due = wait.DueOf?.Invoke(Now) });
            hasMoved = false;
            foreach (var step in History.Open.Where(step => !step.HasAttempts).ToArray())
            {
                if (MayGoOn() && EndOf(step, method) is { } end)
                {
                    Add(end);
                    hasMoved = true;
                }
            }
        }

        if (MayGoOn()) BeginAttempts(method);
    }

    /// <summary>A signal counts if it came in time, however late the workflow looks.</summary>
    private HistoryEntry? EndOf(OpenStep wait, WorkflowRun method)
    {
        var began = wait.Began;
        if (method.RequestOf(wait.Number) is null) return new HistoryEntry(EntryKind.Dropped, Now, wait.Number);
        if (began.Type != StepType.Delay && History.FirstUnread(began.Name!) is { } signal && !(signal.At > began.Due))
            return new HistoryEntry(EntryKind.Received, Now, wait.Number);
        if (began.Due <= Now) return new HistoryEntry(EntryKind.Ended, Now, wait.Number);
        if (began is not { Type: StepType.Child, IsUndo: false } || !method.IsStopping || wait.IsChildCancelled) return null;
        Tell(began.Actor!, new CancelChild(began.Name!));
        return new HistoryEntry(EntryKind.ChildCancelled, Now, wait.Number);
    }

    private void BeginAttempts(WorkflowRun method)
    {
        var open = History.Open.Where(step => step.HasAttempts).ToList();
        foreach (var step in open.Where(step => !step.IsRunning && step.Due <= Now))
        {
            if (TryBegin(method.RequestOf(step.Number)!, step)) Add(new HistoryEntry(EntryKind.Retried, Now, step.Number));
        }

        for (var count = open.Count; count < _settings.Window && method.NewAttempts.First?.Value is { } request; count++)
        {
            if (!TryBegin(request, History.Next(request.Began with { Step = History.Steps + 1 }))) return;
            Record(request.Began);
        }

        bool TryBegin(StepRequest request, OpenStep step)
        {
            var hasPlace = _steps.TryBegin(((AttemptRequest)request).NewAttempt(job, step), method.Retain);
            _isHeld |= !hasPlace;
            return hasPlace;
        }
    }

    private void Record(HistoryEntry began)
    {
        Add(began with { At = Now, Step = History.Steps + 1 });
        if (History.Steps == ManySteps) ActorLog.LongHistory(job.Host.Log, job.Key, ManySteps, _settings.MaxSteps);
    }

    private void Conclude()
    {
        if (state.Status == WorkflowStatus.Paused) return;
        if (FindProblem() is { } problem)
        {
            Add(new HistoryEntry(EntryKind.Paused, Now) { Text = ErrorTexts.Shortened(problem.Why) });
            (state.Status, state.Reason) = (WorkflowStatus.Paused, ErrorTexts.Shortened(problem.Why));
            (state.PausedBy, _steps.Paused) = (_settings.Build, (problem.Why, problem.Cause));
            Loaded!.Dispose();
        }
        else if (Method!.End is { Status: WorkflowStatus.Running } next)
        {
            // A cancellation may have come after the method's last step, and is then for the next run.
            HistoryEntry[] cancellation = History.IsCancelled ? [new(EntryKind.Cancelled, Now)] : [];
            Reset(History.Start with { Value = next.Value }, [.. History.Unread, .. cancellation]);

            // The next run gets a command of its own, or a method that only continues would never return.
            Load(withMethod: false);
            (state.Reason, _beginsAnew) = (null, true);
        }
        else if (Method.End is { } end)
        {
            state.Result = end.Value;
            End(end.Status, History.IsForced ? $"{Forced} {Method.UndoReason}".TrimEnd() : Method.UndoReason);
        }
        else
        {
            state.Status = Method.UndoReason is null ? WorkflowStatus.Running : WorkflowStatus.Undoing;
            var why = Method.IsStopping ? $"{Method.UndoReason} {History.DescribeWaitForChild()}".Trim() : "";
            if (why is "" && Method.IsStopping && History.Open.FirstOrDefault(step => step.HasAttempts) is { } open)
                why = $"It is cancelled, and waits for the outcome of step {open.Number}, {open.Began.Describe()}.";
            state.Reason = why is "" ? null : ErrorTexts.Shortened(why);
        }
    }

    private Problem? FindProblem() =>
        _steps.Failure is { } failure ? new($"{job.Kind.Name} could not run its method, which must never block. {failure}")
        : Method?.Problem is { } problem ? problem
        : History.Open.FirstOrDefault(step => step.LastFailure is not null) is { LastFailure: { } last } step
            ? new($"Step {step.Number}, {step.Began.Describe()}, has had its last attempt. {last.Text}")
        : Method!.End is null && GoneSignal() is { } signal ? new(SignalClasses.Lacking(signal))
        : IsTooLarge && Method.End is null
            ? new($"The history of {job.Kind.Name} has grown beyond {Limit.Text}: let its steps return less, or let a loop use "
                + "ContinueWith.")
        : null;

    /// <summary>After a rename, the method would wait in vain for a signal that it has been sent.</summary>
    private string? GoneSignal() => History.UnreadCount == 0 ? null : History.Unread.Where(one => one.Type != StepType.Child)
        .Select(one => one.Name).Distinct().FirstOrDefault(name => SignalClasses.IsGone(job.Catalog, job.Kind, name!));

    private void End(WorkflowStatus status, string? reason)
    {
        const int MaxRepeatedLength = 2 << 10;
        (state.Status, state.EndedAt, _steps.StopsAll) = (status, job.UtcNow, true);
        state.Reason = reason is null ? null : ErrorTexts.Shortened(reason);
        var isLarge = state.Result?.Length > MaxRepeatedLength;
        job.Context.Publish(new WorkflowEnded(isLarge ? null : new WorkflowReading(state.ToInfo(), state.Result)));
        var refusal = status == WorkflowStatus.Terminated ? $"An operator has terminated {job.Key}." : state.Reason;
        if (state.Parent is { } parent) Tell(parent, new ChildEnded(state.Child!, state.Result, refusal));
    }

    private void Tell(string workflow, ICommand message)
    {
        var (kind, id) = ActorKey.Parse(workflow);
        var type = job.Catalog.Find(kind)?.Actor
            ?? throw Outcomes.Unreadable($"This build lacks the class of {workflow}, its parent or child.").ToException();
        job.Context.Add(new TellActor(type, id, message));
    }

    /// <summary>
    /// An attempt without a place tries again after half of the time that it has waited, so that a long queue costs few commands.
    /// </summary>
    private long? NextDate()
    {
        state.HeldSince = !_isHeld ? 0 : state.HeldSince > 0 ? state.HeldSince : Now;
        if (state.EndedAt is not null || state.Status == WorkflowStatus.Paused) return null;
        if (_beginsAnew) return Now;
        var pause = Math.Clamp((Now - state.HeldSince) / 2, 200, 60_000);
        var again = Now + pause + ((uint)state.Run.GetHashCode() % pause);
        return History.Open.Select(step => step.Due <= Now ? again : step.Due).Append(_isHeld ? again : null).Min();
    }
}
