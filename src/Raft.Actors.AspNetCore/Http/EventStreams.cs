using System.Net.ServerSentEvents;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Raft.Actors.AspNetCore.Api;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Answers with server-sent events, to a limited number of clients at a time.</summary>
/// <param name="stopping">Cancelled when the API stops, which ends open streams.</param>
internal sealed class EventStreams(CancellationToken stopping)
{
    private int _open;

    /// <summary>Cancelled when the API stops.</summary>
    public CancellationToken Stopping => stopping;

    /// <summary>The maximum number of open streams.</summary>
    public int Limit { get; init; } = ApiLimits.MaxEventStreams;

    /// <summary>Creates the response. A HEAD request gets only its headers.</summary>
    /// <exception cref="RequestProblemException">There are too many clients.</exception>
    public IResult Answer(HttpContext context, Func<IAsyncEnumerable<SseItem<string>>> events)
    {
        if (HttpMethods.IsHead(context.Request.Method)) return Headers(context.Response);
        if (Interlocked.Increment(ref _open) > Limit)
        {
            Interlocked.Decrement(ref _open);
            throw new RequestProblemException(
                StatusCodes.Status503ServiceUnavailable,
                "Too many clients",
                $"This node already serves the limit of {Limit} event streams. Close some, or use another node.");
        }

        context.Response.OnCompleted(() =>
        {
            Interlocked.Decrement(ref _open);
            return Task.CompletedTask;
        });

        // A proxy that buffers the response would delay the events.
        context.Response.Headers["X-Accel-Buffering"] = "no";
        return TypedResults.ServerSentEvents(events());
    }

    private static EmptyHttpResult Headers(HttpResponse response)
    {
        response.ContentType = "text/event-stream";
        return TypedResults.Empty;
    }
}
