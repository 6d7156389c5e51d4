using System.Diagnostics;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>What flows with the code of a handler: its job, its request context, its span and its log scope.</summary>
internal static class HandlerAmbience
{
    private const string SpanName = CallLabels.HandleSpan;

    /// <summary>Whether a handler needs it, or hooks around it. Any other one is spared the cost.</summary>
    public static bool IsNeededBy(HandlerJob job) =>
        job.Catalog.HasInterfaces || !job.Call.Request.IsEmpty || job.Call.Link.Length > 0
        || job.Kind.Factory.Hooks is { HasActivation: true } or { HasDeactivation: true };

    /// <summary>A handler starts. This lasts until the calling asynchronous method ends.</summary>
    /// <returns>Its span; null if it is not traced.</returns>
    public static Activity? Enter(HandlerJob job, TraceParent? caller)
    {
        var call = job.Call;
        RunningHandler.Current = job;
        RequestContext.Exchange(RequestValues.Parse(call.Request));
        Activity.Current = Spans.Start(SpanName, ActivityKind.Server, Spans.Context(caller))
            ?? (call.Link.Length > 0 ? Spans.StartLinked(SpanName, Spans.Context(new TraceParent(call.Link))) : null);
        return Activity.Current?.Describe("handle", job.Catalog, call);
    }

    /// <summary>The loggers of one factory share their scopes, so this one reaches those of the application.</summary>
    public static IDisposable? BeginLogScope(HandlerJob job) => job.Host.Log.BeginScope(
        new CallLogScope(job.Kind.Name, job.Handler.MethodName, job.Catalog.NamesInTelemetry ? job.Call.Name : null));

    /// <summary>Ends a handler's span. The text of a failure may name actors.</summary>
    public static void EndSpan(HandlerJob job, Outcome outcome) => Spans.End(
        job.Span,
        job.Span is null || outcome.OutcomeCase == Outcome.OutcomeOneofCase.Result ? null
        : job.Catalog.NamesInTelemetry ? outcome.Refused + outcome.Failed
        : outcome.OutcomeCase.ToString());

    public static void Leave()
    {
        (Activity.Current, RunningHandler.Current) = (null, null);
        RequestContext.Clear();
    }
}
