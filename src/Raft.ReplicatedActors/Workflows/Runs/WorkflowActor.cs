using System.IO.Hashing;
using System.Text;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>
/// The actor of each workflow, whose rows are its history (docs/design/workflows.md). Its handlers say which messages a workflow
/// takes in which status; a <see cref="WorkflowTurn"/> does the rest. None of them waits.
/// </summary>
internal sealed class WorkflowActor : ReplicatedActor<WorkflowState>, IDisposable
{
    public const int MaxUnread = 1000;

    private const int PageBytes = 64 << 10;
    private const int ShownLength = 500;

    /// <summary>What the last command has left in memory. The next one uses it if the state still has that history.</summary>
    private LoadedRun? _loaded;

    /// <summary>The method's variables are about as large as the values that it has got.</summary>
    internal override long CachedBytes => _loaded is null ? 0 : WorkflowTurn.WeightOf(_loaded.History);

    private ActorJob Job => (ActorJob)Context.Scope!;

    private string Name => $"{Job.Kind.Name} '{Context.Name}'";

    public void Handle(StartWorkflow start)
    {
        var input = (long)XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(start.Json));
        if (Context.Exists)
        {
            if (start.Child != State.Child)
                throw new ActorRefusedException($"{Name} exists, and a child needs an id of its own.");
            if (input != State.Input) throw new ActorRefusedException($"{Name} was started with another input.");
            return;
        }

        if (!Job.Sequencer.KeepsRecords)
            throw Outcomes.Unreadable("Workflows can start when all members of the group run this release.").ToException();
        (State.StartedAt, State.Input, State.Child) = (Context.UtcNow, input, start.Child);
        if (start.Child is not null) State.Parent = Job.CallerKey;
        var request = RequestContext.Capture();
        Turn(turn => turn.Begin(new HistoryEntry(EntryKind.Started, At: 0)
        {
            Value = start.Stored,
            Request = request.IsEmpty ? null : request.ToBase64(),
            Trace = Job.Span is { } span ? Spans.ParentOf(span).Value : null,
        }));
    }

    public void Handle(SignalWorkflow signal)
    {
        RequireOpen("it takes no signal");
        if (SignalClasses.IsGone(Job.Catalog, Job.Kind, signal.Name))
            throw Outcomes.Unreadable($"{Name} takes no signal {signal.Name}, since its build has no such class.").ToException();
        Turn(turn =>
        {
            // Its sender would take an approval that comes too late for one that has counted.
            if (State.Status == WorkflowStatus.Undoing
                && !turn.History.Open.Any(step => step.Began is { Type: StepType.Signal } wait && wait.Name == signal.Name))
                throw Outcomes.CallRefused($"{Name} is undoing its work, and does not wait for {signal.Name}.").ToException();
            if (turn.History.UnreadCount >= MaxUnread || turn.IsTooLarge)
                throw Outcomes.CallRefused($"{Name} has no room for a signal until it has read the others.").ToException();
            turn.Add(new HistoryEntry(EntryKind.Signalled, turn.Now) { Name = signal.Name, Value = signal.Stored });
        });
    }

    public void Handle(CancelWorkflow _)
    {
        if (Context.Exists && State.Status == WorkflowStatus.Undone) return;
        RequireOpen("it can't be cancelled");
        Turn(turn => turn.Cancel());
    }

    public void Handle(CancelChild cancel)
    {
        if (Context.Exists && State.EndedAt is null && State.Child == cancel.Name) Turn(turn => turn.Cancel());
    }

    /// <summary>A parent that was terminated, or whose id has a new run by now, waits no more.</summary>
    public void Handle(ChildEnded ended)
    {
        if (!Context.Exists || State.EndedAt is not null || !ended.Name.StartsWith($"{State.Run:N}", StringComparison.Ordinal))
            return;
        var end = new HistoryEntry(EntryKind.Signalled, At: 0) { Type = StepType.Child, Name = ended.Name };
        Turn(turn => turn.Add(end with { At = turn.Now, Value = ended.Result, Text = ended.Refusal }));
    }

    public void Handle(WakeWorkflow _)
    {
        if (Context.Exists && State.EndedAt is null) Turn(static _ => { });
        else Job.Steps!.StopsAll = true;
    }

    public void Handle(ExpireWorkflow _) => Context.Delete();

    public WorkflowInfo Handle(OrderWorkflow order)
    {
        if (order.Kind == WorkflowOrder.Cancel) Handle(new CancelWorkflow());
        else if (order.Kind != WorkflowOrder.Terminate || !Context.Exists || State.Status != WorkflowStatus.Terminated)
            Obey(order.Kind);
        return State.ToInfo();
    }

    public WorkflowReading Handle(ReadWorkflow read) =>
        new(Context.Exists ? State.ToInfo() : null, read.WithResult ? State.Result : null);

    public HistoryPage Handle(ReadHistory read)
    {
        var (entries, bytes) = (new List<HistoryEntry>(), 0);
        for (var at = Math.Max(0, read.First); at < State.History.Count && bytes < PageBytes; at++)
        {
            var entry = State.History[at];
            entries.Add(entry with { Value = Shown(entry.Value), Request = null, Arguments = null });
            bytes += entries[^1].Bytes();
        }

        var info = Context.Exists ? State.ToInfo() : null;
        return new HistoryPage(info, State.Run, State.Parent, Shown(State.Result), State.History.Count, [.. entries]);

        static string? Shown(string? stored) =>
            stored is null ? null : ErrorTexts.Shortened(WorkflowValues.JsonOf(stored), ShownLength);
    }

    public void Dispose() => _loaded?.Dispose();

    private void Obey(WorkflowOrder order)
    {
        RequireOpen(order == WorkflowOrder.Terminate ? "it can't be terminated" : "it can't go on");
        if (order == WorkflowOrder.ForceCancel && State.Status != WorkflowStatus.Paused) throw NothingToForce();
        Turn(
            turn =>
            {
                if (order == WorkflowOrder.Terminate) turn.Terminate();
                else turn.Resume(isForced: order == WorkflowOrder.ForceCancel);
            },
            runsMethod: order != WorkflowOrder.Terminate);
    }

    private ActorRefusedException NothingToForce()
    {
        var history = LoadedRun.Replay(State, method: null).History;
        return new(history.DescribeWaitForChild() is { } wait ? $"{Name} is not paused itself. {wait}"
            : history.IsCancelled || State.Status == WorkflowStatus.Undoing
                ? $"{Name} is not paused, and undoes its work once its steps have ended."
            : $"{Name} is not paused, so cancel it without force.");
    }

    private void RequireOpen(string so)
    {
        if (!Context.Exists) throw new ActorRefusedException($"{Name} was not started, or has expired, so {so}.");
        if (State.EndedAt is not null)
            throw new ActorRefusedException($"{Name} is {State.Status.ToString().ToLowerInvariant()}, so {so}.");
    }

    private void Turn(Action<WorkflowTurn> act, bool runsMethod = true)
    {
        // The reminders and messages of a workflow are not on behalf of whoever happens to wake it.
        RequestContext.Clear();
        var turn = new WorkflowTurn(Job, State, _loaded, runsMethod);
        try
        {
            turn.Run(act);
        }
        finally
        {
            _loaded = turn.Loaded;
        }
    }
}
