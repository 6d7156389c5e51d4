using System.Diagnostics;
using System.Text.Json;
using Raft.Actors.Clients;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>
/// Measures the calls of this process: for each kind of actors the outcomes and the latency, as metrics and for operators; and
/// a span for each call. No metric has the names of actors, because a service may have millions.
/// </summary>
internal sealed class CallMeter : IDisposable
{
    private readonly IReadOnlyList<string> _groups;
    private readonly string _node;
    private readonly Func<TimeSpan> _clock;
    private readonly Dictionary<ActorKind, (CallTally Commands, CallTally Queries)> _kinds;
    private readonly ActorCatalog _catalog;
    private CallMetrics? _metrics;

    /// <param name="catalog">The program's actors.</param>
    /// <param name="groups">The names of the first groups.</param>
    /// <param name="node">The name of this process's node.</param>
    /// <param name="clock">A clock of this process that never goes back.</param>
    public CallMeter(ActorCatalog catalog, IReadOnlyList<string> groups, string node, Func<TimeSpan> clock)
    {
        (_catalog, _groups, _node, _clock) = (catalog, groups, node, clock);
        _kinds = catalog.Kinds.ToDictionary(kind => kind, _ => (new CallTally(), new CallTally()));
    }

    /// <summary>Shows the calls as metrics from now on.</summary>
    public void Publish(ProcessMetrics process) => _metrics = new CallMetrics(
        process, _kinds.Keys.Select(kind => kind.Name).Concat(_catalog.Workers.All.Select(kind => kind.Name)), _node);

    /// <summary>Returns all calls as a message to other processes.</summary>
    public ProcessCalls Report()
    {
        var calls = new ProcessCalls { Node = _node };
        foreach (var (kind, (commands, queries)) in _kinds)
            calls.Kinds.Add(new KindCalls { Kind = kind.Name, Commands = commands.Report(), Queries = queries.Report() });
        return calls;
    }

    /// <summary>A call begins. The span is the parent of those of the request.</summary>
    /// <param name="kind">The kind of the actor.</param>
    /// <param name="call">The message.</param>
    /// <param name="group">The number of the actor's group.</param>
    /// <param name="isCommand">Whether it is a command; otherwise it is a query.</param>
    public StartedCall Begin(ActorKind kind, Call call, int group, bool isCommand)
    {
        var span = Spans.Request(CallLabels.CallSpan);
        span?.SetTag(RaftTelemetry.GroupTag, _groups.NameOf(group))
            .SetTag(RaftTelemetry.NodeTag, _node)
            .Describe("call", _catalog, call);
        return new StartedCall(kind, kind.Name, group, isCommand, _clock(), span);
    }

    /// <summary>A call of a stateless worker begins. It has no group, and is not among the kinds that operators list.</summary>
    public StartedCall Begin(WorkerKind kind, WorkerMethod method, string name)
    {
        var span = Spans.Request(CallLabels.CallSpan)?.SetTag(RaftTelemetry.NodeTag, _node)
            .Describe("call", kind.Name, method.Declared.Name, method.MessageName, Shown(name));
        return new StartedCall(Kind: null, kind.Name, Group: 0, method.IsCommand, _clock(), span);
    }

    /// <summary>The worker begins. Its span is the current one until the calling asynchronous method ends.</summary>
    /// <returns>That span; null if the call has none.</returns>
    public Activity? BeginHandling(WorkerKind kind, WorkerMethod method, string name, Activity? call) =>
        call is not null && Spans.Start(CallLabels.HandleSpan, ActivityKind.Server, call.Context) is { } span
            ? Activity.Current = span.Describe("handle", kind.Name, method.Declared.Name, method.MessageName, Shown(name))
            : null;

    public CallLogScope LogScopeOf(WorkerKind kind, WorkerMethod method, string name) =>
        new(kind.Name, method.Declared.Name, Shown(name));

    /// <summary>The text of a failure may name actors.</summary>
    public void EndSpan(Activity? span, Exception? failure) =>
        Spans.End(span, _catalog.NamesInTelemetry ? failure?.Message : failure?.GetType().Name);

    /// <summary>The call has ended.</summary>
    /// <param name="call">The call.</param>
    /// <param name="failure">Why it has no result; null if it has one.</param>
    public void End(StartedCall call, Exception? failure)
    {
        var duration = _clock() - call.Began;
        var outcome = OutcomeOf(failure);
        if (call.Kind is { } kind) (call.IsCommand ? _kinds[kind].Commands : _kinds[kind].Queries).Add(outcome, duration);
        EndSpan(call.Span, failure);
        _metrics?.Record(call, _groups, outcome, duration);
    }

    /// <summary>Ends its counters.</summary>
    public void Dispose() => _metrics?.Dispose();

    internal static CallOutcome OutcomeOf(Exception? failure) => failure switch
    {
        null => CallOutcome.Done,
        ActorRefusedException or RequestRefusedException or OverloadedException or NoSpaceException => CallOutcome.Refused,
        ActorFailedException or ActorDefinitionException or JsonException => CallOutcome.Failed,
        _ => CallOutcome.Unanswered,
    };

    private string? Shown(string name) => _catalog.NamesInTelemetry ? name : null;
}

/// <summary>A call that has begun.</summary>
/// <param name="Kind">The kind of the actor; null for a stateless worker.</param>
/// <param name="Name">The name of that kind, or of the worker's class.</param>
/// <param name="Group">The number of the actor's group.</param>
/// <param name="IsCommand">Whether it is a command.</param>
/// <param name="Began">When it began.</param>
/// <param name="Span">Its span; null if nothing listens.</param>
internal readonly record struct StartedCall(
    ActorKind? Kind, string Name, int Group, bool IsCommand, TimeSpan Began, Activity? Span);
