using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Actors.Placement;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/placement</c>: shows where the replicas are, drains processes and recovers groups.</summary>
internal sealed class PlacementRoutes(Func<RaftGroups> groups)
{
    private const string Drained = "/placement/drained/{node}";

    private RaftPlacement Placement => groups().Placement ?? throw RequestProblemException.NotFound(
        PlacementDocument.NoPlacement.Title, PlacementDocument.NoPlacement.Detail);

    /// <param name="routes">The route group at the prefix of the API.</param>
    /// <param name="allowChanges">Whether processes can be drained, and groups recovered.</param>
    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/placement", StatusAsync).Produces<PlacementAnswer>().Documented(PlacementDocument.Status);
        routes.MapGet("/placement/plan", PlanAsync).Produces<PlanAnswer>().Documented(PlacementDocument.Plan);
        routes.MapGet("/placement/recovery", PlanRecoveryAsync).Produces<RecoveryAnswer>()
            .Documented(PlacementDocument.PlanRecovery);
        if (!allowChanges) return;
        routes.MapPost("/placement/recovery/{plan}", RecoverAsync).Produces(StatusCodes.Status204NoContent)
            .Documented(PlacementDocument.Recover);
        routes.MapPut(Drained, DrainAsync).Produces(StatusCodes.Status204NoContent).Documented(PlacementDocument.Drain);
        routes.MapDelete(Drained, UndrainAsync).Produces(StatusCodes.Status204NoContent).Documented(PlacementDocument.Undrain);
    }

    private async Task<IResult> StatusAsync(CancellationToken cancellationToken) =>
        RaftJson.Answer(PlacementAnswer.Of(await Placement.GetStatusAsync(cancellationToken).ConfigureAwait(false)));

    private async Task<IResult> PlanAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var drained = QueryParameters.Nodes(request, "drain");

        // At the same time, so that both see the same moves under way, and a silent process is waited for once.
        var (plan, status) = (Placement.PlanAsync(drained, cancellationToken), Placement.GetStatusAsync(cancellationToken));
        await Task.WhenAll(plan, status).ConfigureAwait(false);
        return RaftJson.Answer(PlanAnswer.Of(await plan.ConfigureAwait(false), await status.ConfigureAwait(false), drained));
    }

    private async Task<IResult> PlanRecoveryAsync(HttpRequest request, CancellationToken cancellationToken) =>
        RaftJson.Answer(RecoveryAnswer.Of(await RecoveryOfAsync(request, cancellationToken).ConfigureAwait(false)));

    private async Task<IResult> RecoverAsync(string plan, HttpRequest request, CancellationToken cancellationToken)
    {
        var index = QueryParameters.Number(request, "indexFloor", otherwise: 0, min: 0, HistoryFloor.MaxIndex);
        var term = QueryParameters.Number(request, "termFloor", otherwise: 0, min: 0, HistoryFloor.MaxTerm);
        var current = await RecoveryOfAsync(request, cancellationToken).ConfigureAwait(false);
        (current.IndexFloor, current.TermFloor) = (index, term);
        if (RecoveryAnswer.Of(current).Plan != plan)
            throw new GroupRefusedException("The groups have changed since the plan was made. Plan the recovery again.");
        await Placement.RecoverAsync(current, cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private Task<RecoveryPlan> RecoveryOfAsync(HttpRequest request, CancellationToken cancellationToken) =>
        Placement.PlanRecoveryAsync(QueryParameters.Nodes(request, "lost"), cancellationToken);

    private async Task<IResult> DrainAsync(string node, CancellationToken cancellationToken)
    {
        await Placement.DrainAsync(QueryParameters.NodeOf(node), cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private async Task<IResult> UndrainAsync(string node, CancellationToken cancellationToken)
    {
        await Placement.UndrainAsync(QueryParameters.NodeOf(node), cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }
}
