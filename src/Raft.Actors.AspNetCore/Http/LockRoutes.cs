using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;
using Raft.Coordination;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/locks</c>, the queues of locks and elections, and <c>/api/holders</c>, their heads.</summary>
/// <param name="store">The client of the key-value store.</param>
/// <param name="watches">The watches. A request that waits holds a connection too, so it counts as one.</param>
internal sealed class LockRoutes(Func<HttpRequest, KeyValueClient> store, EventStreams watches)
{
    private const string Lock = "/locks/{**name}";
    private const string Holder = "/holders/{**name}";

    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        routes.MapGet("/locks", ListAsync).Produces<LockPageAnswer>().Documented(LockDocument.List);
        routes.MapGet(Lock, GetContendersAsync).Produces<ContendersAnswer>().Documented(LockDocument.Contenders);
        routes.MapGet(Holder, GetHolderAsync).Produces<LockStateAnswer>().Documented(LockDocument.Holder);
        if (!allowChanges) return;
        routes.MapPut(Lock, EnqueueAsync).Produces<LockStateAnswer>().Documented(LockDocument.Enqueue);
        routes.MapDelete(Lock, ReleaseAsync).Produces<LockChangeAnswer>().Documented(LockDocument.Release);
        routes.MapPut(Holder, ProclaimAsync).Produces<LockChangeAnswer>().Documented(LockDocument.Proclaim);
    }

    private async Task<IResult> EnqueueAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (name, lease) = (KeyPath.LockOf(request), RequiredLease(request));
        var value = await ReadValueAsync(request, cancellationToken).ConfigureAwait(false);
        var state = await store(request).Locks.EnqueueAsync(name, lease, value, cancellationToken).ConfigureAwait(false);
        return state.Status == LockStatus.Absent
            ? throw new LeaseNotFoundException(lease)
            : RaftJson.Answer(LockStateAnswer.Of(name, state));
    }

    private async Task<IResult> ReleaseAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (name, lease) = (KeyPath.LockOf(request), RequiredLease(request));
        return await store(request).Locks.ReleaseAsync(name, lease, IdempotencyHeader.Of(request), cancellationToken)
            .ConfigureAwait(false)
            ? RaftJson.Answer(new LockChangeAnswer(name, lease))
            : throw RequestProblemException.NotFound(
                "No such key", $"Lease {lease} neither holds the lock '{name}' nor waits for it.");
    }

    private async Task<IResult> ProclaimAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (name, lease, idempotencyKey) = (KeyPath.LockOf(request), RequiredLease(request), IdempotencyHeader.Of(request));
        var value = await ReadValueAsync(request, cancellationToken).ConfigureAwait(false);
        return await store(request).Locks.ProclaimAsync(name, lease, value, idempotencyKey, cancellationToken)
            .ConfigureAwait(false)
            ? RaftJson.Answer(new LockChangeAnswer(name, lease))
            : throw new RequestProblemException(
                StatusCodes.Status412PreconditionFailed,
                "Condition failed",
                $"Lease {lease} does not hold the lock '{name}'. Nothing was changed.");
    }

    private async Task<IResult> GetHolderAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (name, lease) = (KeyPath.LockOf(request), QueryParameters.Lease(request));
        var revision = QueryParameters.Number(request, "revision", otherwise: 0, min: 0, long.MaxValue);
        var wait = TimeSpan.FromMilliseconds(QueryParameters.Number(request, "waitMs", 0, min: 0, ApiLimits.MaxLockWaitMs));
        if (lease != 0 && revision != 0)
            throw RequestProblemException.BadRequest("Invalid revision", "lease and revision are both given. Use one of them.");

        var locks = store(request).Locks;
        async Task<LockState> AskAsync(TimeSpan time, CancellationToken token) => lease != 0
            ? await locks.WaitAsync(name, lease, time, token).ConfigureAwait(false)
            : new(LockStatus.Absent, 0, await locks.WaitForHolderAsync(name, revision, time, token).ConfigureAwait(false));

        // At the limit the first of a queue must still learn that it holds the lock, or those behind it keep their places.
        if (wait == TimeSpan.Zero || watches.IsFull)
        {
            var now = await AskAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
            var isOver = lease != 0 ? now.Status != LockStatus.Waiting : (now.Holder?.Revision ?? 0) != revision;
            if (wait == TimeSpan.Zero || isOver) return RaftJson.Answer(LockStateAnswer.Of(name, now));
        }

        var state = await watches.WaitAsync(token => AskAsync(wait, token), cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(LockStateAnswer.Of(name, state));
    }

    private async Task<IResult> GetContendersAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (name, consistency) = (KeyPath.LockOf(request), QueryParameters.Consistency(request));
        var queue = await store(request).Locks.GetContendersAsync(name, consistency, cancellationToken).ConfigureAwait(false);
        ReadHeaders.Write(request.HttpContext.Response, consistency, queue.Index);
        return RaftJson.Answer(new ContendersAnswer(name, [.. queue.Contenders.Select(ContenderAnswer.Of)], queue.More));
    }

    private async Task<IResult> ListAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        if (KeyPath.EndsWithSlash(request))
            throw RequestProblemException.BadRequest(
                "Invalid name", "The name is empty. Name a lock, or omit the slash to list locks.");

        var (prefix, after) = (QueryParameters.Prefix(request, "prefix"), QueryParameters.Prefix(request, "after"));
        var (limit, consistency) = (QueryParameters.KeyLimit(request), QueryParameters.Consistency(request));
        var page = await store(request).Locks.ListAsync(prefix, limit, after, consistency, cancellationToken)
            .ConfigureAwait(false);
        ReadHeaders.Write(request.HttpContext.Response, consistency, page.Index);
        return RaftJson.Answer(new LockPageAnswer([.. page.Locks.Select(LockAnswer.Of)], page.Next));
    }

    private static long RequiredLease(HttpRequest request) => QueryParameters.Lease(request) is not 0 and var lease
        ? lease
        : throw RequestProblemException.BadRequest("Invalid lease", "The lease is missing. Grant one, and add ?lease=ID.");

    private static async Task<ReadOnlyMemory<byte>> ReadValueAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var value = await RequestBody.ReadValueAsync(request, cancellationToken).ConfigureAwait(false);
        RequestBody.RequireWhole(request, value.Length);
        return value;
    }
}
