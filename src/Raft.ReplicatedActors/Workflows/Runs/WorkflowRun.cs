using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>
/// The method of a workflow, driven by the entries of its history. It does not know whether an entry is new or replayed, and does
/// nothing outside: it only asks for steps. One thread uses it at a time.
/// </summary>
internal sealed class WorkflowRun
{
    private const string Cancelled = "The workflow was cancelled.";

    private readonly ActorKind _kind;
    private readonly Guid _run;
    private readonly IServiceProvider? _services;
    private readonly int _maxSteps;
    private readonly MethodThread _thread;
    private readonly Dictionary<int, StepRequest> _open = [];
    private readonly Dictionary<string, int> _children = new(StringComparer.Ordinal);
    private readonly HashSet<Guid> _ids = [];
    private readonly Stack<Func<Task>> _undo = new();
    private AsyncServiceScope? _scope;

    /// <summary>The run itself, and the attempts whose functions may use its services.</summary>
    private int _users = 1;
    private int _requests;
    private bool _isCancelled;
    private bool _isUndoing;

    /// <summary>Whether a cancellation has kept a function or a call from beginning.</summary>
    private bool _hasSkipped;
    private Problem? _mistake;

    /// <summary>An exception that has ended the method or an undo action, and what a forced cancellation continues.</summary>
    private (Problem Problem, TaskCompletionSource Forced)? _failure;
    private TaskCompletionSource? _settled;

    /// <param name="catalog">The program's actors.</param>
    /// <param name="kind">The workflow's class.</param>
    /// <param name="id">The workflow's id.</param>
    /// <param name="run">The id of the run.</param>
    /// <param name="services">For its constructor.</param>
    /// <param name="maxSteps">The number of steps for which it can ask.</param>
    public WorkflowRun(ActorCatalog catalog, ActorKind kind, string id, Guid run, IServiceProvider? services, int maxSteps)
    {
        (_kind, Id, _run, _services, _maxSteps) = (kind, id, run, services, maxSteps);
        (Calls, Values) = (new WorkflowCalls(this, catalog), new WorkflowValues(catalog));
        _thread = new MethodThread(Refuse, failure => Stop(Threw("An async void method", failure)));
    }

    public string Id { get; }

    public int Version { get; private set; }

    public DateTimeOffset UtcNow { get; private set; }

    /// <inheritdoc cref="HistoryEntry.Trace"/>
    public string? Trace { get; private set; }

    public WorkflowCalls Calls { get; }

    public WorkflowValues Values { get; }

    /// <summary>Those of the functions for which the method has asked.</summary>
    public HashSet<StepName> StepNames { get; } = [];

    /// <summary>The functions and calls that the history lacks, the oldest first.</summary>
    public LinkedList<StepRequest> NewAttempts { get; } = new();

    /// <summary>The waits that the history lacks, the oldest first.</summary>
    public LinkedList<StepRequest> NewWaits { get; } = new();

    /// <summary>Why the workflow must pause; null if it need not.</summary>
    public Problem? Problem => Volatile.Read(ref _mistake) ?? _failure?.Problem;

    /// <summary>Whether only another build can get past that, so that no undo action can run.</summary>
    public bool NeedsOtherBuild => Volatile.Read(ref _mistake) is not null;

    /// <summary>Whether that is the refusal of a step, which an undo action has not caught.</summary>
    public bool IsUndoRefused => _isUndoing && _failure?.Problem.Cause is ActorRefusedException;

    /// <summary>Why the method has ended without a result, as sentences; null if it has not.</summary>
    public string? UndoReason { get; private set; }

    /// <summary>Whether the method was cancelled or refused, so that its children must be undone too.</summary>
    public bool IsStopping => _isCancelled || UndoReason is not null;

    /// <summary>Null until the workflow has nothing left to do.</summary>
    public RunEnd? End { get; private set; }

    /// <summary>Returns the request of a step that has begun; null if the method waits for it no more.</summary>
    public StepRequest? RequestOf(int step) => _open.GetValueOrDefault(step);

    /// <summary>Lets the method go as far as the next entry of its history takes it.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="content">What <see cref="History.Add"/> has returned for it.</param>
    public void Apply(HistoryEntry entry, HistoryEntry content)
    {
        if (_mistake is not null) return;
        if (entry.Kind == EntryKind.Began) Claim(entry);
        if (entry.Kind is not (EntryKind.Started or EntryKind.Ended or EntryKind.Refused or EntryKind.Received
            or EntryKind.Dropped or EntryKind.Cancelled or EntryKind.Forced))
            return;

        // The method has seen a cancelled wait end already, and must not see another date because of it.
        if (entry.Kind == EntryKind.Dropped && !_open.ContainsKey(entry.Step)) return;
        UtcNow = DateTimeOffset.FromUnixTimeMilliseconds(entry.At);
        _thread.Run(() => Deliver(entry, content));
        if (_settled is { } settled && _open.Count + NewWaits.Count == 0)
        {
            _settled = null;
            _thread.Run(settled.SetResult);
        }

        if (End is null && Problem is null && _open.Count + NewAttempts.Count + NewWaits.Count == 0) Refuse(MethodThread.Escape);
    }

    /// <summary>Returns this run if its method is calling.</summary>
    /// <exception cref="ActorDefinitionException">A step is calling, or code that has left the method's thread.</exception>
    public WorkflowRun Entered() => _thread.IsCurrent ? this
        : FunctionStep.IsRunning ? throw new ActorDefinitionException(
            $"{_kind.Name} calls an actor or uses a member of its workflow within a step, which a replay skips: do that before "
            + "or after it, and pass values in and out.")
        : throw Refuse(MethodThread.Escape);

    /// <summary>Stops the run for good, so that a method which catches the exception can't go on. Thread-safe.</summary>
    /// <inheritdoc cref="IReplayedCode.Refuse" path="/param"/>
    public Exception Refuse(string mistake)
    {
        var refusal = new ActorDefinitionException($"{_kind.Name} {mistake}.");
        Stop(new Problem(refusal.Message));
        return refusal;
    }

    /// <summary>The history has no ids, so one that went by its position would change unnoticed with a deploy.</summary>
    public Guid NewGuid(string name)
    {
        var id = new Guid(RecordIds.Hash($"{_run} id {name}").Span);
        return _ids.Add(id) ? id : throw Refuse($"asks for the id '{name}' twice in one run: give each a name of its own");
    }

    public string NewChildName(string child)
    {
        var number = _children[child] = _children.GetValueOrDefault(child) + 1;
        return $"{_run:N} {number} {child}";
    }

    public void AddUndo(Func<Task> action) => _undo.Push(action ?? throw new ArgumentNullException(nameof(action)));

    /// <summary>The wait for a child that has started is never cancelled, since the child may yet succeed.</summary>
    public Task<HistoryEntry> BeginAsync(StepRequest request)
    {
        // A loop that catches everything would never come to rest if this threw again.
        if (NeedsOtherBuild) return request.Task;
        if (++_requests > _maxSteps)
            throw Refuse(IsStopping && !_isUndoing
                ? "keeps asking for steps although it is cancelled: catch only ActorRefusedException"
                : $"has more than {_maxSteps} steps in one run: let a loop use ContinueWith, or spread the work over children");
        if (_isUndoing) request.Began = request.Began with { IsUndo = true };
        if (IsStopping && !_isUndoing && request.Began.Type != StepType.Child) Skip(request);
        else (request is AttemptRequest ? NewAttempts : NewWaits).AddLast(request);
        return request.Task;
    }

    /// <summary>Returns a stored value. If this build would misread it, the run stops and the task never ends.</summary>
    /// <inheritdoc cref="WorkflowValues.Read" path="/param"/>
    public Task<T> ReadAsync<T>(string? stored, object subject)
    {
        try
        {
            return Task.FromResult(Values.Read<T>(stored, subject, Calls));
        }
        catch (ActorDefinitionException e)
        {
            Stop(new Problem(e.Message));
            return new TaskCompletionSource<T>().Task;
        }
    }

    public Task<TResult> ContinueAsync<TInput, TResult>(TInput input)
    {
        if (_isUndoing) throw Refuse("uses ContinueWith in an undo action");
        if (IsStopping) throw new OperationCanceledException("The workflow is being undone, so it does not begin anew.");
        Finish(new RunEnd(WorkflowStatus.Running, Values.Write(input, "The input")), "uses ContinueWith");
        return new TaskCompletionSource<TResult>().Task;
    }

    /// <summary>Keeps the services of the workflow until the result is called, once. Thread-safe.</summary>
    public Action Retain()
    {
        Interlocked.Increment(ref _users);
        return Release;
    }

    /// <summary>Drops the method, which is never continued. Thread-safe.</summary>
    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0) UserCode.Succeeds(() => _ = _scope?.DisposeAsync().AsTask());
    }

    private void Stop(Problem problem) => Interlocked.CompareExchange(ref _mistake, problem, null);

    private Problem Threw(string who, Exception failure) => new(
        failure is ActorDefinitionException ? failure.Message
            : $"{who} of {_kind.Name} has thrown {FailureTexts.Of(failure) ?? $"a refusal: {failure.Message}"}",
        failure);

    private void Claim(HistoryEntry began)
    {
        var asked = began.Type is StepType.Delay or StepType.Signal or StepType.Child ? NewWaits : NewAttempts;
        var node = asked.First;
        while (node is not null && !node.Value.Began.Matches(began)) node = node.Next;
        if (node is not null)
        {
            asked.Remove(node);
            _open[began.Step] = node.Value;
            return;
        }

        var own = (asked.First ?? NewAttempts.First ?? NewWaits.First)?.Value.Began;
        Stop(_failure?.Problem ?? new Problem(
            $"{_kind.Name} differs from its history: step {began.Step} was {Describe(began)}, and this build "
            + $"{(own is not null ? $"asks for {Describe(own)}" : End is null ? "waits for an earlier step" : "has ended")} "
            + "there. Deploy a build that takes the recorded steps; it can tell old runs from new ones by Version."));

        static string Describe(HistoryEntry step) => step.Describe() + (step.IsUndo ? " in an undo action" : "");
    }

    private void Deliver(HistoryEntry entry, HistoryEntry content)
    {
        if (entry.Kind == EntryKind.Started)
        {
            (Version, Trace) = (entry.Version, entry.Trace);
            _ = DriveAsync(entry);
        }
        else if (entry.Kind is EntryKind.Cancelled or EntryKind.Forced)
        {
            Cancel(isForced: entry.Kind == EntryKind.Forced);
        }
        else if (!_open.Remove(entry.Step, out var request))
        {
            Refuse($"differs from its history: it has cancelled step {entry.Step}, which had an end of its own");
        }
        else if (entry.Kind == EntryKind.Refused) request.SetException(_thread.Exceptions.NewRefusal(entry.Text!));
        else if (entry.Kind == EntryKind.Dropped) Skip(request);
        else request.SetResult(content);
    }

    private void Cancel(bool isForced)
    {
        _isCancelled = true;
        if (!_isUndoing) CancelWaits();
        if (!isForced || _failure is not var (_, forced)) return;
        _failure = null;
        forced.SetResult();
    }

    /// <summary>What has not begun never does. An attempt that has begun may still take effect, so it goes on.</summary>
    private void CancelWaits()
    {
        int[] waits = [.. _open.Where(one => one.Value.IsWait).Select(one => one.Key).Order()];
        StepRequest[] all = [.. waits.Select(step => _open[step]), .. NewWaits.Where(one => one.IsWait), .. NewAttempts];
        foreach (var step in waits) _open.Remove(step);
        foreach (var wait in NewWaits.Where(one => one.IsWait).ToArray()) NewWaits.Remove(wait);
        NewAttempts.Clear();
        foreach (var request in all) Skip(request);
    }

    private void Skip(StepRequest request)
    {
        _hasSkipped |= !request.IsWait;
        request.Cancel();
    }

    private async Task DriveAsync(HistoryEntry start)
    {
        RequestContext.Exchange(RequestValues.Parse(ByteString.FromBase64(start.Request ?? "")));
        try
        {
            var type = WorkflowClass.Of(_kind.Actor);
            var result = await type.Create(_scope = type.NewScope(_services)).RunAsync(this, start.Value!).ConfigureAwait(true);
            if (!_hasSkipped)
            {
                if (End is null) Finish(new RunEnd(WorkflowStatus.Done, result), "returns");
                return;
            }

            // It has caught the cancellation, but some of its work is missing.
            UndoReason = Cancelled;
        }
        catch (Exception e) when (e is ActorRefusedException || (e is OperationCanceledException && _isCancelled))
        {
            UndoReason = e is ActorRefusedException ? e.Message : Cancelled;
        }
        catch (Exception e)
        {
            // The user's code may throw anything.
            await FailAsync(Threw("The method", e)).ConfigureAwait(true);
            UndoReason = Cancelled;
        }

        await UndoAsync().ConfigureAwait(true);
    }

    /// <summary>A branch that is still under way may add an undo action, so those wait for all of them.</summary>
    private async Task UndoAsync()
    {
        CancelWaits();
        await (_settled = new TaskCompletionSource()).Task.ConfigureAwait(true);
        if (_thread.Exceptions.Take() is { } hidden) await FailAsync(Threw("A branch", hidden)).ConfigureAwait(true);
        _isUndoing = true;
        _thread.Exceptions.ForgetRefusals();
        while (_undo.TryPop(out var action))
        {
            try
            {
                await action().ConfigureAwait(true);
            }
            catch (Exception e)
            {
                // The user's code may throw anything.
                await FailAsync(Threw("An undo action", e)).ConfigureAwait(true);
                _thread.Exceptions.ForgetRefusals();
            }
        }

        Finish(new RunEnd(WorkflowStatus.Undone, Value: null), "ends its undo actions");
    }

    private Task FailAsync(Problem problem) => (_failure = (problem, new TaskCompletionSource())).Value.Forced.Task;

    private void Finish(RunEnd end, string how)
    {
        if (_open.Values.Concat(NewAttempts).Concat(NewWaits).FirstOrDefault(request => !request.IsWait) is { } left)
            Refuse($"{how} without having awaited {left.Began.Describe()}");
        else if (_thread.Exceptions.Take() is { } hidden) Stop(Threw("A branch", hidden));
        else if (_thread.Exceptions.Refusal is { } unseen)
            Refuse($"{how} although nothing has caught the refusal \"{unseen.Message}\": await each task, and catch the refusals "
                + "of parallel steps within their branches");
        else End = end;
    }
}

/// <summary>Why a workflow can't go on.</summary>
/// <param name="Why">Sentences for the operator.</param>
/// <param name="Cause">The exception, for the log; null for none.</param>
internal sealed record Problem(string Why, Exception? Cause = null);

/// <summary>How a run has ended.</summary>
/// <param name="Status">Done or undone; running if the workflow begins anew.</param>
/// <param name="Value">The result or the next input, as it is stored; null for none.</param>
internal sealed record RunEnd(WorkflowStatus Status, string? Value);
