using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Host.Dev;

/// <summary>Serves <c>/api/dev/motion</c>: the speed of a <c>raft dev</c> cluster, and the messages between its nodes.</summary>
internal sealed class MotionRoutes(SlowMotion motion)
{
    /// <summary>The state is repeated this often, so that a reader can tell silence from a dead connection.</summary>
    private static readonly TimeSpan Repetition = TimeSpan.FromSeconds(2);

    public void Map(IEndpointRouteBuilder routes)
    {
        var streams = new EventStreams(routes.ServiceProvider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
        routes.MapGet("/dev/motion", () => streams.Answer(() => EventsAsync(streams)))
            .Produces<string>(StatusCodes.Status200OK, "text/event-stream").Documented(MotionDocument.Follow);
        Post("run", MotionDocument.Run, request => motion.Run(
            (int)QueryParameters.Number(request, "slowdown", otherwise: 1, min: 1, SlowMotion.MaxSlowdown)));
        Post("stop", MotionDocument.Stop, _ => motion.Stop());
        Post("step", MotionDocument.Step, _ => motion.Step());
        routes.MapDelete("/dev/motion/messages/{id}", (string id) =>
        {
            motion.Drop(flight => $"{flight.Id}" == id);
            return TypedResults.NoContent();
        }).Documented(MotionDocument.Drop);

        void Post(string verb, RouteDocument document, Action<HttpRequest> change) =>
            routes.MapPost($"/dev/motion/{verb}", (HttpRequest request) =>
            {
                change(request);
                return TypedResults.NoContent();
            }).Documented(document);
    }

    /// <summary>Each event has the whole state, so nothing piles up for a slow reader.</summary>
    private async IAsyncEnumerable<SseItem<string>> EventsAsync(
        EventStreams streams, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, streams.Stopping);
        while (!ended.IsCancellationRequested)
        {
            var (now, changed) = motion.Watch();
            yield return new(RaftJson.Text(now), "motion");
            await changed.WaitAsync(Repetition, ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
