using System.Diagnostics;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>A step that runs a function of the program.</summary>
internal sealed class FunctionStep : AttemptRequest
{
    public const int MaxResultBytes = 500 << 10;

    private const int MaxNameLength = 200;

    private static readonly AsyncLocal<bool> Inside = new();
    private static readonly RetryPolicy DefaultRetry = new();

    private readonly ByteString _request = RequestContext.Capture();
    private readonly Func<StepFake?, string, CancellationToken, Task<Outcome>> _run;
    private readonly TimeSpan? _timeout;
    private readonly string? _trace;

    private FunctionStep(
        WorkflowRun run, StepName name, RetryPolicy? retry, TimeSpan? timeout,
        Func<StepFake?, string, CancellationToken, Task<Outcome>> function)
        : base(BeginningOf(name), retry ?? DefaultRetry)
    {
        (_run, _timeout, _trace) = (function, timeout, run.Trace);
        if (name.Name is not { Length: > 0 and <= MaxNameLength })
            throw run.Refuse($"has a step without a name of 1 to {MaxNameLength} characters");
        if (name.Item is { Length: 0 or > MaxNameLength })
            throw run.Refuse($"gives the step '{name.Name}' an item that does not have 1 to {MaxNameLength} characters");
        if (!run.StepNames.Add(name))
            throw run.Refuse(
                $"asks for {name} twice in one run, so a replay could mix the two up: give each a name or an item of its own, as "
                + "in Step(\"pay\", payee.Id, …)");
        if (timeout?.TotalMilliseconds is < 1 or > 86_400_000)
            throw run.Refuse($"gives {name} a timeout of {timeout}: use 1 millisecond to one day");
        if (retry?.Checked() is { Parks: false })
            throw run.Refuse(
                $"gives {name} a RetryPolicy that drops it, although it may have taken effect: set only MaxAttempts, "
                + "and throw ActorRefusedException in the function to go on without it");
    }

    /// <summary>Whether the calling code belongs to such a function.</summary>
    public static bool IsRunning => Inside.Value;

    public static async Task<T> RunAsync<T>(
        WorkflowRun run, StepName name, Func<string, CancellationToken, Task<T>> function, RetryPolicy? retry, TimeSpan? timeout)
    {
        ArgumentNullException.ThrowIfNull(function);
        if (typeof(T).IsAssignableTo(typeof(Task)) || typeof(T).Name is "ValueTask" or "ValueTask`1")
            throw run.Refuse($"has {name}, whose function returns a task without awaiting it: add the await");
        var (values, id, subject) = (run.Values, run.Id, $"The result of {name}");
        var step = new FunctionStep(run, name, retry, timeout, async (fake, key, stop) => values.ToOutcome(
            fake is null ? await function(key, stop).ConfigureAwait(true) : As<T>(await fake(id, key, stop).ConfigureAwait(true)),
            subject,
            MaxResultBytes));
        var ended = await run.BeginAsync(step).ConfigureAwait(true);
        if (ended.Value is null) throw run.Refuse($"expects a result of {name}, which had none when it ran");
        return await run.ReadAsync<T>(ended.Value, $"the result of {name}").ConfigureAwait(true);
    }

    public static Task RunAsync(
        WorkflowRun run, StepName name, Func<string, CancellationToken, Task> function, RetryPolicy? retry, TimeSpan? timeout)
    {
        ArgumentNullException.ThrowIfNull(function);
        var id = run.Id;
        return run.BeginAsync(new FunctionStep(run, name, retry, timeout, async (fake, key, stop) =>
        {
            await (fake is null ? function(key, stop) : fake(id, key, stop)).ConfigureAwait(true);
            return Outcomes.Done(default);
        }));
    }

    public override StepAttempt NewAttempt(ActorJob job, OpenStep step) =>
        new Attempt(this, step.Number, $"the step '{Began.Name}' of {job.Kind.Name}", step.Key)
        {
            Timeout = _timeout ?? job.Host.HandlerTimeout,
        };

    private static HistoryEntry BeginningOf(StepName name) =>
        new(EntryKind.Began, At: 0) { Type = StepType.Function, Name = name.Name, Text = name.Item };

    private static T As<T>(object? faked) => faked is T || (faked is null && default(T) is null)
        ? (T)faked!
        : throw new ActorDefinitionException($"Its fake returns {faked?.GetType().Name ?? "nothing"}, and not {typeof(T).Name}.");

    private sealed class Attempt(FunctionStep request, int step, string name, string key) : StepAttempt(step, name)
    {
        protected override async Task<StepOutcome> RunAsync(ActorJob job, CancellationToken stop)
        {
            (Inside.Value, RunningHandler.Current) = (true, null);
            RequestContext.Exchange(RequestValues.Parse(request._request));
            using var span = request._trace is { } trace
                ? Spans.StartLinked("raft.workflow.step", Spans.Context(new TraceParent(trace)))
                : null;
            span?.DisplayName = $"step {job.Kind.Name}.{request.Began.Name}";
            Activity.Current = span;
            try
            {
                var fake = job.Host.Workflows.Fakes(job.Kind.Actor, request.Began.Name!);
                return new StepOutcome(await request._run(fake, key, stop).ConfigureAwait(true));
            }
            catch (ActorRefusedException refused) when (Outcomes.Of(refused)!.IsFinal())
            {
                return new StepOutcome(Outcomes.Refused(refused.Message));
            }
            catch (Exception e)
            {
                span?.SetStatus(ActivityStatusCode.Error, e.GetType().Name);
                throw;
            }
        }
    }
}
