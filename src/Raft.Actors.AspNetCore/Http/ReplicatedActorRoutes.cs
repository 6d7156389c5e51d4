using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Serves <c>/api/kinds</c>, <c>/api/running</c> and <c>/api/methods</c>: the replicated actors of a service, of all their
/// groups. An actor's name can be any text, so it is a parameter and no part of the path.
/// </summary>
/// <param name="inspector">Returns the inspector of the actors.</param>
internal sealed class ReplicatedActorRoutes(Func<ActorInspector> inspector)
{
    /// <param name="routes">The route group at the prefix of the API.</param>
    /// <param name="allowChanges">Whether failed messages and workflows can be changed, and states imported.</param>
    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/kinds", KindsAsync).Produces<KindsAnswer>().Documented(ReplicatedActorDocument.Kinds);
        routes.MapGet("/kinds/{kind}", ListAsync).Produces<ActorPageAnswer>().Documented(ReplicatedActorDocument.List);
        routes.MapGet("/kinds/{kind}/actor", FindAsync)
            .Produces<ReplicatedActorAnswer>()
            .Documented(ReplicatedActorDocument.Find);
        routes.MapGet("/running", RunningAsync).Produces<RunningAnswer>().Documented(ReplicatedActorDocument.Running);
        routes.MapGet("/methods", MethodsAsync).Produces<MethodsAnswer>().Documented(ReplicatedActorDocument.Methods);
        new StateRoutes(inspector).Map(routes, allowChanges);
        new FailedMessageRoutes(inspector).Map(routes, allowChanges);
        new WorkflowRoutes(inspector).Map(routes, allowChanges);
    }

    private async Task<IResult> KindsAsync(CancellationToken cancellationToken) =>
        RaftJson.Answer(KindsAnswer.Of(await inspector().GetOverviewAsync(cancellationToken).ConfigureAwait(false)));

    private async Task<IResult> RunningAsync(CancellationToken cancellationToken) =>
        RaftJson.Answer(RunningAnswer.Of(await inspector().GetRunningAsync(cancellationToken).ConfigureAwait(false)));

    private async Task<IResult> MethodsAsync(CancellationToken cancellationToken) =>
        RaftJson.Answer(MethodsAnswer.Of(await inspector().GetMethodsAsync(cancellationToken).ConfigureAwait(false)));

    private async Task<IResult> ListAsync(string kind, HttpRequest request, CancellationToken cancellationToken)
    {
        var prefix = QueryParameters.Text(request, "prefix");
        var after = QueryParameters.Text(request, "after");
        var limit = QueryParameters.Number(request, "limit", ApiLimits.DefaultPage, min: 1, ActorInspector.MaxPage);
        var page = await OfKindAsync(ForLists(inspector(), request).ListAsync(kind, prefix, after, (int)limit, cancellationToken))
            .ConfigureAwait(false);
        return RaftJson.Answer(ActorPageAnswer.Of(page));
    }

    private async Task<IResult> FindAsync(string kind, HttpRequest request, CancellationToken cancellationToken)
    {
        var name = QueryParameters.Text(request, "name");
        if (name.Length == 0)
            throw RequestProblemException.BadRequest("Invalid name", "Name an actor, as in ?name=ann.");
        var consistency = QueryParameters.Consistency(request);
        var actor = await OfKindAsync(inspector().FindAsync(kind, name, consistency, cancellationToken)).ConfigureAwait(false);
        ReadHeaders.Write(request.HttpContext.Response, consistency, actor.Index.Value);
        return actor is { State: null, Commands.Count: 0, InboxMessages: 0, Running: null, Postponed: [] }
            ? throw RequestProblemException.NotFound(
                "No such actor",
                $"There is no {kind} '{name}'. Names are case-sensitive.")
            : RaftJson.Answer(ReplicatedActorAnswer.Of(actor));
    }

    internal static ActorInspector ForLists(ActorInspector inspector, HttpRequest request) =>
        QueryParameters.Flag(request, "partial") ? inspector.WithPartialLists() : inspector;

    /// <exception cref="RequestProblemException">There is no such kind.</exception>
    internal static async Task<T> OfKindAsync<T>(Task<T> read)
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        catch (ActorDefinitionException e)
        {
            throw RequestProblemException.NotFound("No such kind", e.Message);
        }
    }
}
