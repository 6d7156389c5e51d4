using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/kv</c>: the replicated key-value store.</summary>
internal sealed class KeyValueRoutes(Func<HttpRequest, KeyValueClient> store)
{
    private const string Key = "/kv/{**key}";
    private const string Binary = "application/octet-stream";

    public void Map(IEndpointRouteBuilder routes, bool allowChanges)
    {
        if (allowChanges) routes.MapPut(Key, PutAsync).Produces<WriteAnswer>().Documented(KeyValueDocument.Put);
        routes.MapGet(Key, GetAsync).Produces<byte[]>(contentType: Binary).Documented(KeyValueDocument.Get);
        if (allowChanges) routes.MapDelete(Key, DeleteAsync).Produces<WriteAnswer>().Documented(KeyValueDocument.Delete);
        routes.MapGet("/kv", ListAsync).Produces<KeyPageAnswer>().Documented(KeyValueDocument.List);
    }

    private async Task<IResult> PutAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var key = KeyPath.KeyOf(request);
        var conditions = RequestConditions.Of(request, mayCreate: true);
        var idempotencyKey = IdempotencyHeader.Of(request);
        var lease = QueryParameters.Lease(request);
        var timeToLive = TimeToLive(request, lease);
        var value = await RequestBody.ReadValueAsync(request, cancellationToken).ConfigureAwait(false);
        RequestBody.RequireWhole(request, value.Length);
        var write = await conditions.WriteAsync(condition => timeToLive is { } time
            ? store(request).PutWithTimeToLiveAsync(key, value, time, condition, idempotencyKey, cancellationToken)
            : lease == 0 ? store(request).PutAsync(key, value, condition, idempotencyKey, cancellationToken)
            : store(request).PutWithLeaseAsync(key, value, lease, condition, idempotencyKey, cancellationToken))
            .ConfigureAwait(false);
        if (write.Outcome == WriteOutcome.Done) request.HttpContext.Response.Headers.ETag = Quoted(write.Revision);
        return Answer(key, write, timeToLive is null ? lease : write.Index, timeToLive);
    }

    /// <summary>An empty time to live is invalid, or its key would never end.</summary>
    private static TimeSpan? TimeToLive(HttpRequest request, long lease)
    {
        if (!request.QueryString.HasValue || !request.Query.ContainsKey("ttl")) return null;
        if (lease != 0) throw RequestProblemException.BadRequest("Invalid ttl", "ttl and lease are both given. Use one of them.");
        var text = QueryParameters.Text(request, "ttl");
        var time = DurationText.WithBareSeconds(text);
        return time >= LeaseClient.MinTimeToLive && time <= LeaseClient.MaxTimeToLive
            ? time
            : throw RequestProblemException.BadRequest(
                "Invalid ttl", $"ttl is '{text}'; it must be a duration from 100ms to 3650d, such as 15s.");
    }

    private async Task<IResult> DeleteAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var key = KeyPath.KeyOf(request);
        var conditions = RequestConditions.Of(request, mayCreate: false);
        var idempotencyKey = IdempotencyHeader.Of(request);
        var write = await conditions.WriteAsync(condition =>
            store(request).DeleteAsync(key, condition, idempotencyKey, cancellationToken)).ConfigureAwait(false);
        return Answer(key, write, lease: 0);
    }

    private async Task<IResult> GetAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var key = KeyPath.KeyOf(request);
        var consistency = QueryParameters.Consistency(request);
        var read = await store(request).GetAsync(key, consistency, cancellationToken).ConfigureAwait(false);
        ReadHeaders.Write(request.HttpContext.Response, consistency, read.Index);
        ReadHeaders.Write(request.HttpContext.Response, read);
        return read is { Revision: > 0, Value: { } value }
            ? Answer(request.HttpContext, value, Quoted(read.Revision))
            : throw NoSuchKey(key);
    }

    private async Task<IResult> ListAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        if (KeyPath.EndsWithSlash(request))
            throw RequestProblemException.BadRequest(
                "Invalid key", "The key is empty. Name a key, or omit the slash to list keys.");

        var prefix = QueryParameters.Text(request, "prefix");
        var limit = QueryParameters.KeyLimit(request);
        var after = QueryParameters.AfterCursor(request);
        var consistency = QueryParameters.Consistency(request);
        var page = await store(request).ListAsync(prefix, limit, after, consistency, cancellationToken).ConfigureAwait(false);
        ReadHeaders.Write(request.HttpContext.Response, consistency, page.Index);
        return RaftJson.Answer(new KeyPageAnswer(
            [.. page.Keys.Select(k => new KeyAnswer(k.Key, k.Revision, k.Bytes, k.Lease, Milliseconds.Of(k.TimeToLive)))],
            QueryParameters.CursorAfter(page.Next)));
    }

    /// <summary>Only a request with conditions needs a file result, which evaluates them.</summary>
    private static IResult Answer(HttpContext context, ReadOnlyMemory<byte> value, string tag)
    {
        var headers = context.Request.Headers;
        if (headers.IfMatch.Count > 0 || headers.IfNoneMatch.Count > 0)
        {
            headers.IfMatch = RequestConditions.Quoted(headers.IfMatch);
            headers.IfNoneMatch = RequestConditions.Quoted(headers.IfNoneMatch);
            return TypedResults.Bytes(value, Binary, entityTag: new EntityTagHeaderValue(tag));
        }

        context.Response.Headers.ETag = tag;
        return new BodyAnswer(value, Binary, StatusCodes.Status200OK);
    }

    private static IResult Answer(string key, KeyValueWrite write, long lease, TimeSpan? ttl = null) => write.Outcome switch
    {
        WriteOutcome.Done => RaftJson.Answer(
            new WriteAnswer(key, write.Revision, write.Index, write.Term) { Lease = lease, TtlMs = Milliseconds.Of(ttl) }),
        WriteOutcome.ConditionFailed => TypedResults.Problem(ConditionFailed(key, write.Revision)),
        WriteOutcome.NotFound => throw NoSuchKey(key),
        _ => throw RequestProblemException.BadRequest("Refused", "The store rejected the write. Nothing was changed."),
    };

    private static ProblemDetails ConditionFailed(string key, long revision) => new()
    {
        Status = StatusCodes.Status412PreconditionFailed,
        Title = "Condition failed",
        Detail = revision == 0
            ? $"The key '{key}' does not exist. Nothing was changed."
            : $"The key '{key}' has revision {revision}. Nothing was changed.",
        Extensions = { ["key"] = key, ["currentRevision"] = revision },
    };

    private static RequestProblemException NoSuchKey(string key) =>
        new(StatusCodes.Status404NotFound, "No such key", $"The key '{key}' does not exist.");

    private static string Quoted(long revision) => string.Create(CultureInfo.InvariantCulture, $"\"{revision}\"");
}
