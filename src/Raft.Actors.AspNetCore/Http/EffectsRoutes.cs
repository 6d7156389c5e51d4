using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/effects</c>: lists and drops the effects that the leader's process can't deliver.</summary>
/// <param name="group">Returns the group that is meant without <c>?group=</c>.</param>
/// <param name="groups">Returns the groups of the service; null if it has only the one.</param>
internal sealed class EffectsRoutes(Func<IRaftGroup> group, Func<RaftGroups>? groups)
{
    /// <param name="routes">The route group at the prefix of the API.</param>
    /// <param name="allowChanges">Whether effects can be dropped.</param>
    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/effects", ListAsync).Produces<EffectsAnswer>().Documented(EffectsDocument.List);
        if (!allowChanges) return;
        routes.MapDelete("/effects/{id}", DropAsync).Produces(StatusCodes.Status202Accepted).Documented(EffectsDocument.Drop);
    }

    private async Task<IResult> ListAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var leader = await LeadingAsync(request, cancellationToken).ConfigureAwait(false);
        var failed = await leader.GetFailedEffectsAsync(ApiLimits.NodeTimeout, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(new EffectsAnswer(
            leader.Settings.Group.Value, leader.Settings.NodeId.Value, [.. failed.Select(FailedEffectAnswer.Of)]));
    }

    private async Task<IResult> DropAsync(string id, HttpRequest request, CancellationToken cancellationToken)
    {
        if (!Guid.TryParse(id, out var effect))
            throw RequestProblemException.BadRequest("Invalid id", $"'{id}' is not the id of an effect. Use one from the list.");
        var leader = await LeadingAsync(request, cancellationToken).ConfigureAwait(false);
        try
        {
            return await leader.DropEffectAsync(effect, ApiLimits.NodeTimeout, cancellationToken).ConfigureAwait(false)
                ? TypedResults.StatusCode(StatusCodes.Status202Accepted)
                : throw RequestProblemException.NotFound(
                    "No such effect", $"Group {leader.Settings.Group} has no failed effect {effect}. Nothing was changed.");
        }
        catch (NoAnswerException)
        {
            throw RequestProblemException.OutcomeUnknown(
                "No response arrived in time. The effect may still be dropped. List the effects to find out.");
        }
    }

    /// <summary>Returns the group of a request if this process leads it. Another one's empty list would mislead.</summary>
    private async Task<RaftGroup> LeadingAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var meant = QueryParameters.Text(request, "group") is { Length: > 0 } name ? GroupChoice.Named(groups, name) : group();
        var status = await meant.GetStatusAsync(ApiLimits.NodeTimeout, node: null, cancellationToken).ConfigureAwait(false);
        var own = meant as RaftGroup ?? groups?.Invoke().All.FirstOrDefault(served => served.Gateway == meant)?.Group;
        if (status.Role == RaftRole.Leader && own is not null && own.Self == status.NodeId) return own;
        throw status.LeaderId is { } leader
            ? new RequestProblemException(
                StatusCodes.Status409Conflict,
                "Not the leader",
                $"Only the leader of group {status.GroupId} knows its failed effects. Ask the process of {leader}.")
            : new NoAnswerException($"{status.NodeId} knows no leader of group {status.GroupId}. Try again.");
    }
}
