using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;
using Raft.ReplicatedActors;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Answers with the events of an actor as server-sent events, whose ids are their positions.</summary>
/// <typeparam name="TEvent">The type of the events.</typeparam>
/// <param name="subscription">The events for a client that has had none yet.</param>
internal sealed class ActorEventStream<TEvent>(ActorSubscription<TEvent> subscription) : IResult
{
    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var services = httpContext.RequestServices;
        var stopping = services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        var json = services.GetService<IOptions<JsonOptions>>()?.Value.SerializerOptions ?? JsonSerializerOptions.Web;

        // The client of the actors limits the subscriptions of the process.
        var streams = new EventStreams(stopping) { Limit = int.MaxValue };
        var answer = streams.Answer(async () =>
        {
            var start = await Resumed(httpContext.Request).GetStartAsync(httpContext.RequestAborted).ConfigureAwait(false);
            return ItemsAsync(start, json, stopping, CancellationToken.None).Select(item => new EventFrame(item));
        });
        await KnownProblems.AnswerAsync(httpContext, answer.ExecuteAsync).ConfigureAwait(false);
    }

    private static SseItem<string> Progress(EventPosition position) =>
        new($"{position}", "position") { EventId = $"{position}", ReconnectionInterval = ApiLimits.EventRetry };

    private SseItem<string> ItemOf(ActorEvent<TEvent> next, JsonSerializerOptions json)
    {
        var type = next.Event!.GetType();
        var name = type == typeof(TEvent) ? null : subscription.NameOf(next.Event);
        return new(JsonSerializer.Serialize(next.Event, json.GetTypeInfo(type)), name) { EventId = $"{next.Position}" };
    }

    private ActorSubscription<TEvent> Resumed(HttpRequest request) => $"{request.Headers[ApiNames.LastEventIdHeader]}" switch
    {
        "" => subscription,
        var id when EventPosition.TryParse(id, provider: null, out var position) => subscription.After(position),
        _ => throw new RequestProblemException(
            StatusCodes.Status400BadRequest, "Bad request", "Last-Event-ID is not the id of an event of this stream."),
    };

    private async IAsyncEnumerable<SseItem<string>> ItemsAsync(
        EventPosition position,
        JsonSerializerOptions json,
        CancellationToken stopping,
        [EnumeratorCancellation] CancellationToken aborted)
    {
        // With an id from the start, a client that reconnects before its first event misses nothing.
        yield return Progress(position);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping, aborted);
        var events = subscription.After(position).GetAsyncEnumerator(ended.Token);
        var next = events.MoveNextAsync().AsTask();
        try
        {
            while (true)
            {
                // Proxies close a connection that is silent.
                Task waiting = next.WaitAsync(ApiLimits.ProgressInterval, CancellationToken.None);
                await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!next.IsCompleted)
                {
                    yield return Progress(position);
                    continue;
                }

                var failure = next.Exception?.InnerException;
                if (failure is EventsLostException) yield return new(JsonSerializer.Serialize(failure.Message, json), "lost");
                if (next.IsCanceled || failure is EventsLostException or RaftClientException or ObjectDisposedException)
                    yield break;
                if (!await next.ConfigureAwait(false)) yield break;
                position = events.Current.Position;
                yield return ItemOf(events.Current, json);
                next = events.MoveNextAsync().AsTask();
            }
        }
        finally
        {
            // An enumerator can't be disposed of while it waits.
            await ended.CancelAsync().ConfigureAwait(false);
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await events.DisposeAsync().ConfigureAwait(false);
        }
    }
}
