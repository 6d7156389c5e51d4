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
    public void Publish(ProcessMetrics process) => _metrics = new CallMetrics(process, _kinds.Keys, _node);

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
        var span = Spans.Request("raft.actor.call");
        span?.SetTag(RaftTelemetry.GroupTag, _groups.NameOf(group))
            .SetTag(RaftTelemetry.NodeTag, _node)
            .Describe("call", _catalog, call);
        return new StartedCall(kind, group, isCommand, _clock(), span);
    }

    /// <summary>The call has ended.</summary>
    /// <param name="call">The call.</param>
    /// <param name="failure">Why it has no result; null if it has one.</param>
    public void End(StartedCall call, Exception? failure)
    {
        var duration = _clock() - call.Began;
        var outcome = OutcomeOf(failure);
        var calls = _kinds[call.Kind];
        (call.IsCommand ? calls.Commands : calls.Queries).Add(outcome, duration);
        Spans.End(call.Span, _catalog.NamesInTelemetry ? failure?.Message : failure?.GetType().Name);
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
}

/// <summary>A call that has begun.</summary>
/// <param name="Kind">The kind of the actor.</param>
/// <param name="Group">The number of the actor's group.</param>
/// <param name="IsCommand">Whether it is a command.</param>
/// <param name="Began">When it began.</param>
/// <param name="Span">Its span; null if nothing listens.</param>
internal readonly record struct StartedCall(ActorKind Kind, int Group, bool IsCommand, TimeSpan Began, Activity? Span);
