using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/workflows</c>. An id can be any text, so it is a parameter and no part of the path.</summary>
/// <param name="inspector">Returns the inspector of the actors.</param>
internal sealed class WorkflowRoutes(Func<ActorInspector> inspector)
{
    private delegate Task<WorkflowInfo> Order(string kind, string id, CancellationToken cancellationToken);

    private WorkflowInspector Workflows => inspector().Workflows;

    /// <param name="routes">The route group at the prefix of the API.</param>
    /// <param name="allowChanges">Whether workflows can be resumed, cancelled and terminated.</param>
    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/workflows", ListAsync).Produces<WorkflowsAnswer>().Documented(WorkflowDocument.List);
        routes.MapGet("/workflows/{kind}/timeline", FindAsync)
            .Produces<WorkflowTimelineAnswer>()
            .Documented(WorkflowDocument.Timeline);
        if (!allowChanges) return;
        MapOrder("resume", () => Workflows.ResumeAsync, WorkflowDocument.Resume, WorkflowOrderAnswer.PausedAgain);
        MapOrder("cancel", () => Workflows.CancelAsync, WorkflowDocument.Cancel, WorkflowOrderAnswer.StaysPaused);
        MapOrder("force-cancel", () => Workflows.ForceCancelAsync, WorkflowDocument.ForceCancel, WorkflowOrderAnswer.PausedAgain);
        MapOrder("terminate", () => Workflows.TerminateAsync, WorkflowDocument.Terminate, ifPaused: null);
        routes.MapPost("/workflows/resume", ResumeAllAsync)
            .Produces<ResumedWorkflowsAnswer>()
            .Documented(WorkflowDocument.ResumeAll);

        void MapOrder(string verb, Func<Order> order, RouteDocument document, string? ifPaused) => routes
            .MapPost($"/workflows/{{kind}}/{verb}", (string kind, HttpRequest request, CancellationToken cancellationToken) =>
                OrderAsync(order(), kind, IdOf(request), ifPaused, cancellationToken))
            .Produces<WorkflowOrderAnswer>()
            .Documented(document);
    }

    private static string? Optional(HttpRequest request, string name) =>
        QueryParameters.Text(request, name) is { Length: > 0 } text ? text : null;

    private static string IdOf(HttpRequest request) =>
        Optional(request, "id") ?? throw QueryParameters.Bad("id", "Name a workflow, as in ?id=o-17.");

    private static WorkflowStatus? StatusOf(HttpRequest request) =>
        Optional(request, "status") is not { } status ? null
        : WorkflowAnswer.Statuses.TryGetValue(status, out var known) ? known
        : throw QueryParameters.Bad(
            "status", $"status is '{status}'; it must be running, undoing, paused, done, undone or terminated.");

    private static int LimitOf(HttpRequest request) =>
        (int)QueryParameters.Number(request, "limit", ApiLimits.DefaultPage, min: 1, ActorInspector.MaxPage);

    private static async Task<T> OfWorkflowsAsync<T>(Task<T> asked)
    {
        try
        {
            return await ReplicatedActorRoutes.OfKindAsync(asked).ConfigureAwait(false);
        }
        catch (ArgumentException e) when (e.ParamName == "after")
        {
            throw QueryParameters.Bad(
                "after", "after is invalid. Use the next of the previous page, or omit it for the first page.");
        }
        catch (Exception e) when (e is ActorRefusedException or ActorFailedException)
        {
            var title = e is ActorRefusedException ? "Refused" : "Failed";
            throw new RequestProblemException(StatusCodes.Status409Conflict, title, e.Message);
        }
    }

    private static async Task<IResult> OrderAsync(Order order, string kind, string id, string? ifPaused, CancellationToken stop)
    {
        var info = await OfWorkflowsAsync(order(kind, id, stop)).ConfigureAwait(false);
        var advice = info.Status == WorkflowStatus.Paused ? ifPaused : null;
        return RaftJson.Answer(new WorkflowOrderAnswer(WorkflowAnswer.Of(kind, id, info), advice));
    }

    private async Task<IResult> ListAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var filter = new WorkflowFilter { Kind = Optional(request, "kind"), Status = StatusOf(request) };
        var listed = Workflows.ListAsync(filter, QueryParameters.Text(request, "after"), LimitOf(request), cancellationToken);
        return RaftJson.Answer(WorkflowsAnswer.Of(await OfWorkflowsAsync(listed).ConfigureAwait(false)));
    }

    private async Task<IResult> FindAsync(string kind, HttpRequest request, CancellationToken cancellationToken)
    {
        var id = IdOf(request);
        var found = Workflows.FindAsync(kind, id, QueryParameters.Consistency(request), cancellationToken);
        return await OfWorkflowsAsync(found).ConfigureAwait(false) is { } workflow
            ? RaftJson.Answer(WorkflowTimelineAnswer.Of(workflow))
            : throw RequestProblemException.NotFound(
                "No such workflow", $"{kind} '{id}' was not started, or has expired. Ids are case-sensitive.");
    }

    private async Task<IResult> ResumeAllAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (kind, after) = (Optional(request, "kind"), QueryParameters.Text(request, "after"));
        var resumed = Workflows.ResumeAllAsync(kind, after, LimitOf(request), cancellationToken);
        try
        {
            var done = await OfWorkflowsAsync(resumed).ConfigureAwait(false);
            return RaftJson.Answer(new ResumedWorkflowsAnswer(done.Count, done.StillPaused, done.Next));
        }
        catch (RaftClientException e)
        {
            // The reason is about one workflow, and may say that nothing was done.
            throw RequestProblemException.OutcomeUnknown(
                $"Some of the workflows may be resumed; list them to see which are left. One request failed: {e.Message}");
        }
    }
}
