using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Groups;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// The API of the status view, which anybody may see: four routes with the fields of <see cref="StatusViewAnswers"/>. Its
/// viewers have their own event streams, and only a few of their requests occupy the nodes at a time.
/// </summary>
internal sealed class StatusViewRoutes(IRaftGroup group) : IDisposable
{
    private readonly InspectionRoutes _inspection = new(new GroupChoice(() => group), isKeyValue: false);

    private readonly ConcurrencyLimiter _requests = new(new()
    {
        PermitLimit = ApiLimits.MaxStatusViewRequests,
        QueueLimit = ApiLimits.MaxWaitingStatusViewRequests,
    });

    /// <summary>The operations, as the dashboard names them.</summary>
    public static IReadOnlyList<string> Operations { get; } = ["GET cluster", "GET events", "GET log", "GET status"];

    /// <summary>Maps the routes.</summary>
    /// <param name="routes">The route group at the prefix of the API.</param>
    public void Map(IEndpointRouteBuilder routes)
    {
        var stopping = routes.ServiceProvider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var streams = new EventStreams(stopping) { Limit = ApiLimits.MaxStatusViewStreams };
        var events = new EventRoutes(new GroupChoice(() => group), streams) { Reduce = StatusViewAnswers.OfEvent };
        routes.MapGet("/events", events.Follow);
        routes.MapGet("/status", (HttpRequest request) => AnswerAsync(request, _inspection.GetStatusAsync, StatusViewAnswers.Of));
        routes.MapGet("/log", (HttpRequest request) => AnswerAsync(request, _inspection.GetLogAsync, StatusViewAnswers.Of));
        routes.MapGet("/cluster", (HttpRequest request) => AnswerAsync(
            request,
            _inspection.GetClusterAsync,
            all => new(all.SeenFrom, [.. all.Nodes.Select(StatusViewAnswers.Of)])));
    }

    public void Dispose() => _requests.Dispose();

    private async Task<IResult> AnswerAsync<T>(
        HttpRequest request, Func<HttpRequest, CancellationToken, Task<T>> get, Func<T, T> reduce)
    {
        using var turn = await _requests.AcquireAsync(1, request.HttpContext.RequestAborted).ConfigureAwait(false);
        if (!turn.IsAcquired)
            throw new RequestProblemException(
                StatusCodes.Status429TooManyRequests, "Too many requests", "The status view is busy. Try again, or log in.");
        try
        {
            // A viewer that hangs up keeps its turn, because the node goes on working.
            return RaftJson.Answer(reduce(await get(request, CancellationToken.None).ConfigureAwait(false)));
        }
        catch (RaftGroupException e) when (e is not NoSuchNodeException)
        {
            // Its message has the reasons of the nodes.
            throw new RequestProblemException(
                StatusCodes.Status503ServiceUnavailable,
                "No answer",
                "The node is unavailable, or there is no leader. Try again, or log in for the details.");
        }
    }
}
