using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Groups;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/leadership/transfer</c>, which transfers leadership to another node.</summary>
internal sealed class LeadershipRoutes(GroupChoice group)
{
    private static readonly NodeBody To = new("to");

    public void Map(IEndpointRouteBuilder routes) => routes.MapPost("/leadership/transfer", TransferAsync)
        .Produces<TransferAnswer>(StatusCodes.Status202Accepted)
        .Documented(LeadershipDocument.Transfer);

    private async Task<IResult> TransferAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var body = await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false);
        var target = To.ReadIfAny(body);
        try
        {
            var named = group.Of(request);
            var timeout = named.Inspection.LeaderWorkTimeout + ApiLimits.TransferTimeout;
            var done = await named.TransferLeadershipAsync(target, timeout, cancellationToken).ConfigureAwait(false);
            return RaftJson.Answer(TransferAnswer.Of(done), StatusCodes.Status202Accepted);
        }
        catch (NoAnswerException)
        {
            throw RequestProblemException.OutcomeUnknown(
                "No response arrived in time. Leadership may have been transferred. Check the status of the nodes.");
        }
    }
}
