using System.Net.ServerSentEvents;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Raft.Actors.AspNetCore.Api;
using Raft.ReplicatedActors;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Answers with server-sent events, to a limited number of clients at a time.</summary>
/// <param name="stopping">Cancelled when the API stops, which ends open streams.</param>
internal sealed class EventStreams(CancellationToken stopping)
{
    private const string MediaType = "text/event-stream";

    /// <summary>How long a stream may take to end once the API stops.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    private int _open;

    /// <summary>Cancelled when the API stops.</summary>
    public CancellationToken Stopping => stopping;

    /// <summary>The maximum number of open streams.</summary>
    public int Limit { get; init; } = ApiLimits.MaxEventStreams;

    /// <summary>The number of open streams.</summary>
    public int Open => Math.Min(Volatile.Read(ref _open), Limit);

    /// <summary>Whether a further stream would be refused.</summary>
    public bool IsFull => Volatile.Read(ref _open) >= Limit;

    /// <summary>What the streams are, for the refusal at the limit.</summary>
    public string Kind { get; init; } = "event streams";

    /// <summary>The setting that raises the limit; null if there is none.</summary>
    public string? Setting { get; init; }

    /// <summary>Creates the response. A HEAD request gets only its headers.</summary>
    public IResult Answer(Func<IAsyncEnumerable<SseItem<string>>> events) =>
        Answer(() => Task.FromResult(events().Select(item => new EventFrame(item))));

    /// <summary>Creates the response of a stream that may be refused.</summary>
    /// <param name="open">Returns the events, or throws one of the <see cref="KnownProblems"/>.</param>
    public IResult Answer(Func<Task<IAsyncEnumerable<EventFrame>>> open) => new Response(this, open);

    /// <summary>Runs a read that may wait for long. It counts as a stream, and ends when the API stops.</summary>
    /// <exception cref="RequestProblemException">The limit is reached, or the API stops.</exception>
    public async Task<T> WaitAsync<T>(Func<CancellationToken, Task<T>> wait, CancellationToken aborted)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, aborted);
        try
        {
            if (Interlocked.Increment(ref _open) > Limit) throw TooMany();
            return await wait(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            throw KnownProblems.Stopping();
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    /// <summary>
    /// A browser's EventSource gives up for good at any status but 200. It sends both headers when it reconnects; the ids of all
    /// streams are numbers, or positions of changes or of an actor's events.
    /// </summary>
    private static string? IdOfReconnect(HttpRequest request) =>
        HttpMethods.IsGet(request.Method)
        && $"{request.Headers.Accept}".Contains(MediaType, StringComparison.OrdinalIgnoreCase)
        && $"{request.Headers[ApiNames.LastEventIdHeader]}" is { Length: > 0 } id
        && (id.All(char.IsAsciiDigit) || ChangeIds.Parse(id) is not null || EventPosition.TryParse(id, provider: null, out _))
            ? id
            : null;

    private static bool IsTemporary(ProblemDetails problem) =>
        problem.Status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable;

    private async Task AnswerAsync(HttpContext context, Func<Task<IAsyncEnumerable<EventFrame>>> open)
    {
        try
        {
            await ServeAsync(context, open).ConfigureAwait(false);
        }
        catch (Exception e) when (!context.Response.HasStarted && KnownProblems.Of(e) is { } problem && IsTemporary(problem)
            && IdOfReconnect(context.Request) is { } id)
        {
            // The id is repeated, because the standard lets a stream without one reset it.
            context.Response.ContentType = MediaType;
            context.Response.Headers.CacheControl = "no-cache,no-store";
            var retry = (int)ApiLimits.EventRetry.TotalMilliseconds;
            await context.Response.WriteAsync($": {problem.Title}\nid: {id}\nretry: {retry}\n\n").ConfigureAwait(false);
        }
    }

    private async Task ServeAsync(HttpContext context, Func<Task<IAsyncEnumerable<EventFrame>>> open)
    {
        if (HttpMethods.IsHead(context.Request.Method))
        {
            await open().ConfigureAwait(false);
            context.Response.ContentType = MediaType;
            return;
        }

        try
        {
            if (Interlocked.Increment(ref _open) > Limit) throw TooMany();
            await WriteAsync(context, await open().ConfigureAwait(false)).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    private async Task WriteAsync(HttpContext context, IAsyncEnumerable<EventFrame> events)
    {
        // A proxy or a middleware that buffers or compresses the response would delay the events.
        var headers = context.Response.Headers;
        (headers.ContentType, headers.CacheControl, headers.Pragma) = (MediaType, "no-cache,no-store", "no-cache");
        (headers.ContentEncoding, headers["X-Accel-Buffering"]) = ("identity", "no");
        context.Features.GetRequiredFeature<IHttpResponseBodyFeature>().DisableBuffering();
        var writing = CopyAsync(events, context);
        await writing.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A write to a client that has stopped reading would wait for the server's whole shutdown timeout.
        await writing.WaitAsync(Grace).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!writing.IsCompleted) context.Abort();
        await writing.ConfigureAwait(false);
    }

    /// <summary>A stream that finds no memory ends. Its client goes on from its last event.</summary>
    private static async Task CopyAsync(IAsyncEnumerable<EventFrame> events, HttpContext context)
    {
        await foreach (var frame in events.WithCancellation(context.RequestAborted).ConfigureAwait(false))
        {
            if (!frame.TryBegin()) return;
            try
            {
                await context.Response.BodyWriter.WriteInPartsAsync(frame.Bytes, context.RequestAborted).ConfigureAwait(false);
            }
            finally
            {
                frame.End();
            }
        }
    }

    private RequestProblemException TooMany() => new(
        StatusCodes.Status503ServiceUnavailable,
        "Too many clients",
        $"This server already serves the limit of {Limit} {Kind}. Close some, "
        + (Setting is null ? "or use another node." : $"use another node, or raise {Setting}."));

    private sealed class Response(EventStreams streams, Func<Task<IAsyncEnumerable<EventFrame>>> open) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext) => streams.AnswerAsync(httpContext, open);
    }
}
