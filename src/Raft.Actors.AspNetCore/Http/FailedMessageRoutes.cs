using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/messages</c>: lists, resends and discards the failed messages of replicated actors.</summary>
/// <param name="inspector">Returns the inspector of the actors.</param>
internal sealed class FailedMessageRoutes(Func<ActorInspector> inspector)
{
    /// <param name="routes">The route group at the prefix of the API.</param>
    /// <param name="allowChanges">Whether messages can be resent and discarded.</param>
    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/messages", ListAsync).Produces<FailedMessagesAnswer>().Documented(FailedMessageDocument.List);
        if (!allowChanges) return;
        MapOrders(routes, "resend", discards: false);
        MapOrders(routes, "discard", discards: true);
    }

    private static FailedMessageFilter FilterOf(HttpRequest request)
    {
        string? Optional(string name) => QueryParameters.Text(request, name) is { Length: > 0 } text ? text : null;
        var filter = new FailedMessageFilter { Kind = Optional("kind"), Name = Optional("name") };
        if (filter is { Kind: null, Name: not null })
            throw RequestProblemException.BadRequest("Invalid name", "A name needs a kind, as in ?kind=Account&name=ann.");
        if (Optional("status") is not { } status) return filter;
        return FailedMessageAnswer.Statuses.TryGetValue(status, out var known)
            ? filter with { Status = known }
            : throw RequestProblemException.BadRequest(
                "Invalid status", $"status is '{status}'; it must be retrying, waiting, parked or refused.");
    }

    private static int LimitOf(HttpRequest request) =>
        (int)QueryParameters.Number(request, "limit", ApiLimits.DefaultPage, min: 1, ActorInspector.MaxPage);

    private static async Task<T> OfPageAsync<T>(Task<T> page)
    {
        try
        {
            return await ReplicatedActorRoutes.OfKindAsync(page).ConfigureAwait(false);
        }
        catch (ArgumentException e) when (e.ParamName == "after")
        {
            throw RequestProblemException.BadRequest(
                "Invalid after", "after is invalid. Use the next of the previous page, or omit it for the first page.");
        }
    }

    private void MapOrders(IEndpointRouteBuilder routes, string verb, bool discards)
    {
        routes.MapPost($"/messages/{{id}}/{verb}", (string id, HttpRequest request, CancellationToken cancellationToken) =>
                OrderAsync(id, request, discards, cancellationToken))
            .Produces<ResolvedMessagesAnswer>()
            .Documented(discards ? FailedMessageDocument.Discard : FailedMessageDocument.Resend);
        routes.MapPost($"/messages/{verb}", (HttpRequest request, CancellationToken cancellationToken) =>
                OrderAllAsync(request, discards, cancellationToken))
            .Produces<ResolvedMessagesAnswer>()
            .Documented(discards ? FailedMessageDocument.DiscardAll : FailedMessageDocument.ResendAll);
    }

    private async Task<IResult> ListAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (after, consistency) = (QueryParameters.Text(request, "after"), QueryParameters.Consistency(request));
        var listed = ReplicatedActorRoutes.ForLists(inspector(), request).Messages
            .ListAsync(FilterOf(request), after, LimitOf(request), consistency, cancellationToken);
        return RaftJson.Answer(FailedMessagesAnswer.Of(await OfPageAsync(listed).ConfigureAwait(false)));
    }

    private async Task<IResult> OrderAsync(string id, HttpRequest request, bool discards, CancellationToken cancellationToken)
    {
        if (!Guid.TryParse(id, out var message))
            throw RequestProblemException.BadRequest("Invalid id", $"'{id}' is not the id of a message. Use one from the list.");
        var (kind, name) = (QueryParameters.Text(request, "kind"), QueryParameters.Text(request, "name"));
        if (kind.Length == 0 || name.Length == 0)
            throw RequestProblemException.BadRequest("Invalid name", "Name the receiver, as in ?kind=Account&name=ann.");
        var ordered = discards
            ? inspector().Messages.DiscardAsync(kind, name, message, cancellationToken)
            : inspector().Messages.ResendAsync(kind, name, message, cancellationToken);
        return await ReplicatedActorRoutes.OfKindAsync(ordered).ConfigureAwait(false)
            ? RaftJson.Answer(new ResolvedMessagesAnswer(Count: 1, Next: null))
            : throw RequestProblemException.NotFound(
                "No such message",
                $"{kind} '{name}' has no failed message {message}; perhaps it has just been handled. Nothing was changed.");
    }

    private async Task<IResult> OrderAllAsync(HttpRequest request, bool discards, CancellationToken cancellationToken)
    {
        if (QueryParameters.Text(request, "status").Length == 0)
            throw BadOption.Of("parameter", "Name a status, as in ?status=parked.");
        var (filter, after, limit) = (FilterOf(request), QueryParameters.Text(request, "after"), LimitOf(request));
        var ordered = discards
            ? inspector().Messages.DiscardAllAsync(filter, after, limit, cancellationToken)
            : inspector().Messages.ResendAllAsync(filter, after, limit, cancellationToken);
        try
        {
            var done = await OfPageAsync(ordered).ConfigureAwait(false);
            return RaftJson.Answer(new ResolvedMessagesAnswer(done.Count, done.Next));
        }
        catch (RaftClientException e)
        {
            // The reason is about one message, and may say that nothing was done.
            throw RequestProblemException.OutcomeUnknown(
                $"Some of the messages may be done; list them to see which are left. One request failed: {e.Message}");
        }
    }
}
