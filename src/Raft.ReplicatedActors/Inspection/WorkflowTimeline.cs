using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>Folds the entries of a run into the steps and events that an operator sees.</summary>
/// <param name="run">The id of the run.</param>
internal sealed class WorkflowTimeline(Guid run)
{
    private readonly History _history = new(run);
    private readonly List<WorkflowStep> _steps = [];
    private readonly List<WorkflowEvent> _events = [];
    private readonly Dictionary<int, List<FailedAttempts>> _failures = [];

    /// <summary>Two equal signals are two events.</summary>
    private readonly Dictionary<HistoryEntry, WorkflowEvent> _signals = new(ReferenceEqualityComparer.Instance);

    public Guid Run => run;

    /// <summary>The number of entries.</summary>
    public int Count => _history.Count;

    /// <returns>The number of entries afterwards.</returns>
    public int Add(HistoryEntry[] entries)
    {
        foreach (var entry in entries)
        {
            var content = _history.Add(entry);
            if (entry.Kind == EntryKind.Began) _steps.Add(StepOf(entry));
            else if (entry.Step > 0) _steps[entry.Step - 1] = Next(_steps[entry.Step - 1], entry, content);
            else if (EventOf(entry) is { } happened) _events.Add(happened);
        }

        return Count;
    }

    /// <param name="kind">The workflow's kind.</param>
    /// <param name="id">Its id.</param>
    /// <param name="last">The page with its last entries.</param>
    public InspectedWorkflow ToWorkflow(string kind, string id, HistoryPage last)
    {
        var (start, info) = (_history.Start, last.Info!);
        return new InspectedWorkflow(kind, id, info, start.Value ?? "")
        {
            Result = last.Result,
            Parent = last.Parent,
            Version = start.Version,
            ContinuedAt = start.At == info.StartedAt.ToUnixTimeMilliseconds() ? null : DateOf(start.At),
            IsCancelled = _history.IsCancelled,
            Steps = [.. _steps.Select(step => Completed(step, info.EndedAt))],
            Events = _events,
            UnreadSignals =
                [.. _history.Unread.Where(signal => signal.Type != StepType.Child).Select(signal => _signals[signal])],
        };
    }

    private static DateTimeOffset DateOf(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);

    private static WorkflowStep StepOf(HistoryEntry began)
    {
        var kind = began.Type switch
        {
            StepType.Function => WorkflowStepKind.Function,
            StepType.Command or StepType.Query => WorkflowStepKind.Call,
            StepType.Delay => WorkflowStepKind.Delay,
            StepType.Signal => WorkflowStepKind.Signal,
            _ => WorkflowStepKind.Child,
        };
        return new WorkflowStep(began.Step, kind, WorkflowStepStatus.Waiting, DateOf(began.At))
        {
            Name = kind == WorkflowStepKind.Child ? null : began.Name,
            Actor = began.Actor,
            Arguments = began.Text,
            IsUndo = began.IsUndo,
            Attempts = kind is WorkflowStepKind.Function or WorkflowStepKind.Call ? 1 : 0,
        };
    }

    /// <param name="step">The step so far.</param>
    /// <param name="entry">Its next entry.</param>
    /// <param name="content">What <see cref="History.Add"/> has returned for that.</param>
    private WorkflowStep Next(WorkflowStep step, HistoryEntry entry, HistoryEntry content)
    {
        if (entry.Kind is EntryKind.Failed or EntryKind.Interrupted) AddFailure(entry);
        if (entry.Kind == EntryKind.Retried) return step with { Attempts = step.Attempts + 1 };
        WorkflowStepStatus? end = entry.Kind switch
        {
            EntryKind.Ended when step.Kind == WorkflowStepKind.Signal => WorkflowStepStatus.TimedOut,
            EntryKind.Ended or EntryKind.Received when content.Text is null => WorkflowStepStatus.Done,
            EntryKind.Refused or EntryKind.Received => WorkflowStepStatus.Refused,
            EntryKind.Dropped => WorkflowStepStatus.Dropped,
            _ => null,
        };
        return end is { } status
            ? step with { Status = status, EndedAt = DateOf(entry.At), Result = content.Value, Refusal = content.Text }
            : step;
    }

    private void AddFailure(HistoryEntry failed)
    {
        if (!_failures.TryGetValue(failed.Step, out var all)) _failures[failed.Step] = all = [];
        var next = new FailedAttempts(failed.Text ?? "", Count: 1, DateOf(failed.At));
        if (all is [.., var last] && last.Error == next.Error) all[^1] = next with { Count = last.Count + 1 };
        else all.Add(next);
    }

    /// <summary>The end of a child is shown with the step that waits for it.</summary>
    private WorkflowEvent? EventOf(HistoryEntry entry)
    {
        WorkflowEvent Of(WorkflowEventKind kind) => new(kind, DateOf(entry.At), _steps.Count);
        return entry.Kind switch
        {
            EntryKind.Signalled when entry.Type != StepType.Child =>
                _signals[entry] = Of(WorkflowEventKind.Signalled) with { Name = entry.Name, Text = entry.Value },
            EntryKind.Paused => Of(WorkflowEventKind.Paused) with { Text = entry.Text },
            EntryKind.Resumed => Of(WorkflowEventKind.Resumed),
            EntryKind.Cancelled => Of(WorkflowEventKind.Cancelled),
            EntryKind.Forced => Of(WorkflowEventKind.ForceCancelled),
            _ => null,
        };
    }

    /// <summary>A method may return without awaiting one of its waits.</summary>
    private WorkflowStep Completed(WorkflowStep step, DateTimeOffset? endedAt)
    {
        if (_failures.TryGetValue(step.Number, out var failures)) step = step with { Failures = failures };
        if (_history.Find(step.Number) is not { } open) return step;
        if (endedAt is not null) return step with { Status = WorkflowStepStatus.Dropped, EndedAt = endedAt };
        var status = open switch
        {
            { HasAttempts: false } => WorkflowStepStatus.Waiting,
            { IsRunning: true } => WorkflowStepStatus.Running,
            { LastFailure: null } => WorkflowStepStatus.Retrying,
            _ => WorkflowStepStatus.Failed,
        };
        return step with { Status = status, Due = open.Due is { } due ? DateOf(due) : null };
    }
}
