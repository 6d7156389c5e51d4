using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Serves the routes below <c>/api/members</c> that change the members (Raft §6). They respond when the change has begun; it
/// then continues by itself.
/// </summary>
internal sealed class MembersRoutes(GroupChoice group)
{
    private static readonly NodeBody Node = new("node");
    private static readonly NodeBody By = new("by");

    public void Map(IEndpointRouteBuilder routes)
    {
        Map(routes.MapPost("/members", AddAsync), MembersDocument.Add);
        Map(routes.MapDelete("/members/{node}", RemoveAsync), MembersDocument.Remove);
        Map(routes.MapPost("/members/{node}/promote", PromoteAsync), MembersDocument.Promote);
        Map(routes.MapPost("/members/{node}/replace", ReplaceAsync), MembersDocument.Replace);
    }

    private static void Map(RouteHandlerBuilder route, RouteDocument document) =>
        route.Produces<StatusAnswer>(StatusCodes.Status202Accepted).Documented(document);

    private async Task<IResult> AddAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var isLearner = QueryParameters.Flag(request, "learner");
        var node = Node.Read(await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false));
        var change = isLearner ? MembersChange.AddLearner(node) : MembersChange.Add(node);
        return await ChangeAsync(request, change, cancellationToken).ConfigureAwait(false);
    }

    private Task<IResult> RemoveAsync(string node, HttpRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(request, MembersChange.Remove(QueryParameters.NodeOf(node)), cancellationToken);

    private Task<IResult> PromoteAsync(string node, HttpRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(request, MembersChange.Promote(QueryParameters.NodeOf(node)), cancellationToken);

    private async Task<IResult> ReplaceAsync(string node, HttpRequest request, CancellationToken cancellationToken)
    {
        var replaced = QueryParameters.NodeOf(node);
        var by = By.Read(await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false));
        return await ChangeAsync(request, MembersChange.Replace(replaced, by), cancellationToken).ConfigureAwait(false);
    }

    private async Task<IResult> ChangeAsync(HttpRequest request, MembersChange change, CancellationToken cancellationToken)
    {
        change = change with { IsForced = QueryParameters.Flag(request, "force") };
        var waits = change.Kind is not (MembersChangeKind.Remove or MembersChangeKind.Promote)
            && QueryParameters.Flag(request, "wait");
        try
        {
            var leader = await BeginAsync(group.Of(request), change, waits, cancellationToken).ConfigureAwait(false);
            return RaftJson.Answer(StatusAnswer.Of(leader), StatusCodes.Status202Accepted);
        }
        catch (NoAnswerException)
        {
            throw RequestProblemException.OutcomeUnknown(
                "No response arrived in time. The members may be changing. Check them before you repeat the request.");
        }
    }

    /// <summary>A client that repeated its request instead would add a record to the audit trail each time.</summary>
    private static async Task<NodeStatus> BeginAsync(
        IRaftGroup meant, MembersChange change, bool waits, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return await meant.ChangeMembersAsync(change, ApiLimits.MembersTimeout, cancellationToken).ConfigureAwait(false);
            }
            catch (MembersRefusedException e) when (
                waits && e.Refusal == MembersRefusal.NoSuchNode && Stopwatch.GetElapsedTime(began) < ApiLimits.ArrivalTimeout)
            {
                await Task.Delay(ApiLimits.ArrivalInterval, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
