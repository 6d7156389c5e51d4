using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Clients;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/leases</c>: the leases of the key-value store.</summary>
internal sealed class LeaseRoutes(Func<HttpRequest, KeyValueClient> store)
{
    private const string Lease = "/leases/{id}";

    private static readonly string Advice =
        "The body must be {\"ttlMs\":15000}, with a whole number of milliseconds from "
        + $"{(long)LeaseClient.MinTimeToLive.TotalMilliseconds} to {(long)LeaseClient.MaxTimeToLive.TotalMilliseconds}.";

    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/leases", ListAsync).Produces<LeasePageAnswer>().Documented(LeaseDocument.List);
        routes.MapGet(Lease, GetAsync).Produces<LeaseKeysAnswer>().Documented(LeaseDocument.Get);
        if (!allowChanges) return;
        routes.MapPost("/leases", GrantAsync).Produces<GrantAnswer>().Documented(LeaseDocument.Grant);
        routes.MapPost($"{Lease}/keep-alive", KeepAliveAsync).Produces<GrantAnswer>().Documented(LeaseDocument.KeepAlive);
        routes.MapDelete(Lease, RevokeAsync).Produces<RevokedLeaseAnswer>().Documented(LeaseDocument.Revoke);
    }

    private async Task<IResult> GrantAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var idempotencyKey = IdempotencyHeader.Of(request);
        var body = await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false);
        var milliseconds = RaftJson.Read<Grant>(body, Advice).TtlMs;
        if (milliseconds < LeaseClient.MinTimeToLive.TotalMilliseconds
            || milliseconds > LeaseClient.MaxTimeToLive.TotalMilliseconds)
            throw RequestProblemException.BadRequest("Invalid body", Advice);
        var id = await store(request).Leases
            .GrantAsync(TimeSpan.FromMilliseconds(milliseconds), idempotencyKey, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(new GrantAnswer(id, milliseconds));
    }

    private async Task<IResult> KeepAliveAsync(string id, HttpRequest request, CancellationToken cancellationToken)
    {
        var lease = QueryParameters.LeaseOf(id);
        return await store(request).Leases.KeepAliveAsync(lease, cancellationToken).ConfigureAwait(false) is { } timeToLive
            ? RaftJson.Answer(new GrantAnswer(lease, (long)timeToLive.TotalMilliseconds))
            : throw new LeaseNotFoundException(lease);
    }

    private async Task<IResult> RevokeAsync(string id, HttpRequest request, CancellationToken cancellationToken)
    {
        var lease = QueryParameters.LeaseOf(id);
        return await store(request).Leases.RevokeAsync(lease, IdempotencyHeader.Of(request), cancellationToken)
            .ConfigureAwait(false)
            ? RaftJson.Answer(new RevokedLeaseAnswer(lease))
            : throw KnownProblems.NoSuchLease(lease);
    }

    private async Task<IResult> GetAsync(string id, HttpRequest request, CancellationToken cancellationToken)
    {
        var lease = QueryParameters.LeaseOf(id);
        var (limit, after) = (QueryParameters.KeyLimit(request), QueryParameters.Prefix(request, "after"));
        return await store(request).Leases.GetAsync(lease, limit, after, cancellationToken).ConfigureAwait(false) is { } details
            ? RaftJson.Answer(LeaseKeysAnswer.Of(details))
            : throw KnownProblems.NoSuchLease(lease);
    }

    private async Task<IResult> ListAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var after = QueryParameters.Number(request, "after", otherwise: 0, min: 0, long.MaxValue);
        var page = await store(request).Leases.ListAsync(QueryParameters.KeyLimit(request), after, cancellationToken)
            .ConfigureAwait(false);
        return RaftJson.Answer(new LeasePageAnswer([.. page.Leases.Select(LeaseAnswer.Of)], page.Next));
    }

    [JsonNumberHandling(JsonNumberHandling.AllowReadingFromString)]
    private sealed record Grant(long TtlMs);
}
