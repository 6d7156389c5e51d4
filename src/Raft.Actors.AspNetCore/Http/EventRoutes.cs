using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/events</c>: live events of the group, as server-sent events.</summary>
/// <param name="group">Chooses the group.</param>
/// <param name="streams">The event streams.</param>
internal sealed class EventRoutes(GroupChoice group, EventStreams streams)
{
    /// <summary>Returns the part of an event's data that the clients may see; by default all of it.</summary>
    public Func<object, object> Reduce { get; init; } = data => data;

    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/events", Follow)
        .Produces<string>(StatusCodes.Status200OK, "text/event-stream")
        .Documented(EventDocument.Events);

    public IResult Follow(HttpRequest request)
    {
        var meant = group.Of(request);
        return streams.Answer(() => EventsAsync(meant));
    }

    private async IAsyncEnumerable<SseItem<string>> EventsAsync(
        IRaftGroup meant, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, streams.Stopping);
        await using var changes = meant.Monitor.WatchAsync(ended.Token).GetAsyncEnumerator(CancellationToken.None);
        while (await MoveAsync(changes).ConfigureAwait(false)) yield return Describe(meant, changes.Current);
    }

    private static async Task<bool> MoveAsync(IAsyncEnumerator<MonitoringEvent> changes)
    {
        try
        {
            return await changes.MoveNextAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private SseItem<string> Describe(IRaftGroup meant, MonitoringEvent change) => change switch
    {
        GroupView seen => new(Text(ClusterEventAnswer.Of(meant.Self?.Value, seen)), "cluster")
        {
            // Nothing resumes after it. Only a browser that has seen an id shows that it reconnects.
            EventId = "0",
            ReconnectionInterval = ApiLimits.EventRetry,
        },
        NodeChanged changed => new(Text(ClusterNodeAnswer.Of(changed.Node)), "node"),
        NodeTransition transition => new(Text(TransitionAnswer.Of(transition)), "transition"),
        ActivitySample sample => new(Text(SampleAnswer.Of(sample)), "sample"),
        _ => throw new InvalidOperationException($"{change.GetType()} is not an event of this API."),
    };

    private string Text(object data) => RaftJson.Text(Reduce(data));
}
