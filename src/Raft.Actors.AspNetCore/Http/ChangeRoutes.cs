using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/changes</c>: the changes of keys, as server-sent events.</summary>
/// <param name="group">The group.</param>
/// <param name="store">The client of the key-value store.</param>
/// <param name="streams">The event streams.</param>
internal sealed class ChangeRoutes(Func<IRaftGroup> group, Func<KeyValueClient> store, EventStreams streams)
{
    private static readonly ConditionalWeakTable<ChangeLog, ChangeFrames> Frames = [];

    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/changes", Follow)
        .Produces<string>(StatusCodes.Status200OK, "text/event-stream")
        .Documented(ChangeDocument.Changes);

    private IResult Follow(HttpRequest request, CancellationToken cancellationToken) =>
        streams.Answer(() => OpenAsync(request, cancellationToken));

    private async Task<IAsyncEnumerable<EventFrame>> OpenAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var (key, prefix) = (QueryParameters.Text(request, "key"), QueryParameters.Text(request, "prefix"));
        if (key.Length > 0 && prefix.Length > 0)
            throw RequestProblemException.BadRequest("Invalid key", "key and prefix are both given. Use one of them.");
        RequestScope.Require(request, key + prefix, key.Length > 0 ? "key" : "prefix");
        var after = After(request);
        if (after is { } wanted && request.HttpContext.Features.Get<OldestWatch>() is { } oldest && wanted.Index < oldest.After)
            throw ChangesGoneException.BeforeToken(wanted, oldest.After);
        var changes = await CurrentChangesAsync(cancellationToken).ConfigureAwait(false);
        if (after is { } given) await RequireReachedAsync(given, changes, cancellationToken).ConfigureAwait(false);
        after ??= await NowAsync(cancellationToken).ConfigureAwait(false);
        var watch = key.Length > 0 ? changes.WatchTopic(key, after) : changes.WatchPrefix(prefix, after);
        return EventsAsync(watch, Frames.GetOrCreateValue(changes), CancellationToken.None);
    }

    /// <summary>Returns the changes of this process, or throws why no new ones arrive.</summary>
    private async Task<ChangeLog> CurrentChangesAsync(CancellationToken cancellationToken)
    {
        if (group() is RaftGateway gateway)
            return await gateway.GetChangesAsync(ApiLimits.NodeTimeout, cancellationToken).ConfigureAwait(false);

        var changes = group().Changes ?? throw new RequestProblemException(
            StatusCodes.Status501NotImplemented, "No node here", "This process has no changes. Send the request to a node.");
        return await HasLeaderAsync(cancellationToken).ConfigureAwait(false)
            ? changes
            : throw new RequestProblemException(
                StatusCodes.Status503ServiceUnavailable,
                "No leader",
                "This node currently has no leader, so it receives no changes. Try again later, or use another node.");
    }

    private async Task<bool> ReceivesChangesAsync(CancellationToken cancellationToken)
    {
        Task asked = CurrentChangesAsync(cancellationToken);
        await asked.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asked.IsCompletedSuccessfully;
    }

    /// <summary>
    /// Reads the position after which to go on. The header wins, because a browser that reconnects repeats the URL.
    /// </summary>
    private static ChangePosition? After(HttpRequest request)
    {
        var header = request.Headers[ApiNames.LastEventIdHeader].ToString();
        if (header.Length == 0)
            return ChangeIds.Parse(QueryParameters.Text(request, "after"))
                ?? (QueryParameters.Number(request, "after", otherwise: -1, min: 0, long.MaxValue) is var given and >= 0
                    ? new ChangePosition(new LogIndex(given))
                    : null);
        return ChangeIds.Parse(header)
            ?? throw RequestProblemException.BadRequest(
                $"Invalid {ApiNames.LastEventIdHeader}",
                $"{ApiNames.LastEventIdHeader} is '{header}'; it must be the id of an event of this route.");
    }

    /// <summary>
    /// Returns a position after all writes that were acknowledged before the request, which this node may not have applied yet.
    /// </summary>
    private async Task<ChangePosition> NowAsync(CancellationToken cancellationToken)
    {
        var read = await store().ListAsync(prefix: "", limit: 1, cancellationToken: cancellationToken).ConfigureAwait(false);
        return new ChangePosition(new LogIndex(read.Index));
    }

    /// <summary>
    /// A client can be ahead of this node, but not of the leader, unless its position is of a cluster that this one has replaced.
    /// </summary>
    private async Task RequireReachedAsync(ChangePosition after, ChangeLog changes, CancellationToken cancellationToken)
    {
        if (after.Index > changes.Applied && after.IsAfter(await NowAsync(cancellationToken).ConfigureAwait(false)))
            throw ChangesGoneException.OfAnotherHistory(after, changes.Start.After.Index);
    }

    private async IAsyncEnumerable<EventFrame> EventsAsync(
        ChangeWatch watch, ChangeFrames frames, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, streams.Stopping);
        await using var changes = watch.GetAsyncEnumerator(ended.Token);
        var next = Task.FromResult(true);
        try
        {
            yield return new(Progress(watch));
            while (true)
            {
                next = changes.MoveNextAsync().AsTask();
                while (!await EndsSoonAsync(next).ConfigureAwait(false))
                {
                    // A process without a leader would stay silent for ever. The client goes on at another one.
                    if (!await ReceivesChangesAsync(ended.Token).ConfigureAwait(false)) yield break;
                    yield return new(Progress(watch));
                }

                if (next.Exception?.InnerException is ChangesGoneException gone) yield return new(Gone(gone));
                if (!next.IsCompletedSuccessfully || !await next.ConfigureAwait(false)) yield break;
                var shared = frames.Of(changes.Current);
                yield return shared.Value;
                GC.KeepAlive(shared);
            }
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<bool> EndsSoonAsync(Task next)
    {
        if (!next.IsCompleted)
            await next.WaitAsync(ApiLimits.ProgressInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return next.IsCompleted;
    }

    private async Task<bool> HasLeaderAsync(CancellationToken cancellationToken)
    {
        try
        {
            var status = await group().GetStatusAsync(ApiLimits.NodeTimeout, null, cancellationToken).ConfigureAwait(false);
            return status.LeaderId is not null;
        }
        catch (Exception e) when (e is RaftGroupException or OperationCanceledException)
        {
            return false;
        }
    }

    private static SseItem<string> Progress(ChangeWatch watch)
    {
        var position = watch.Position;
        return new(RaftJson.Text(new ProgressAnswer(ChangeIds.WholeEntries(position))), "progress")
        {
            EventId = ChangeIds.Of(position),
            ReconnectionInterval = ApiLimits.EventRetry,
        };
    }

    /// <summary>Without an id: a client that ignores the event can't go on as if nothing were missing.</summary>
    private static SseItem<string> Gone(ChangesGoneException gone) =>
        new(RaftJson.Text(new ChangesGoneAnswer(gone.Message, gone.Oldest.Value)), "gone");
}
