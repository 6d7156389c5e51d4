using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Running one recovery twice makes two clusters, and a client must not switch between them (docs/design/lost-journals.md). So a
/// recovered cluster names itself in its responses, the client repeats that name, and the other of the two refuses the request.
/// Any further cluster serves the request, so that clients outlast a later recovery or restore.
/// </summary>
/// <param name="group">The group.</param>
internal sealed class RecoveredCluster(Func<IRaftGroup> group)
{
    public async ValueTask<object?> RequireSameAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (http.Request.Headers[ApiNames.ClusterHeader] is [{ } text] && new ClusterId(text) is var wanted && wanted.IsDrawn())
            await RequireNoRivalAsync(wanted, http.RequestAborted).ConfigureAwait(false);

        // The request itself may be the one with which this process learns its cluster.
        var served = group();
        http.Response.OnStarting(() => Name(http, KnownTo(served)));
        return await next(context).ConfigureAwait(false);
    }

    private static ClusterId? KnownTo(IRaftGroup group) => group switch
    {
        RaftGroup node => node.Cluster,
        RaftGateway gateway => gateway.Cluster,
        _ => null,
    };

    /// <summary>Other clusters name themselves only to a client that remembers one, to replace that.</summary>
    private static Task Name(HttpContext http, ClusterId? cluster)
    {
        if (cluster is { } own && (own.IsDrawn() || http.Request.Headers.ContainsKey(ApiNames.ClusterHeader)))
            http.Response.Headers[ApiNames.ClusterHeader] = own.Value;
        return Task.CompletedTask;
    }

    private async Task RequireNoRivalAsync(ClusterId wanted, CancellationToken cancellationToken)
    {
        var own = KnownTo(group()) is { } known && known.IsDrawn()
            ? known
            : (await group().GetStatusAsync(ApiLimits.NodeTimeout, node: null, cancellationToken).ConfigureAwait(false))
                .ClusterId;
        if (own.IsRivalOf(wanted))
            throw new RequestProblemException(
                StatusCodes.Status503ServiceUnavailable,
                "Another cluster",
                $"The request is for cluster {wanted}, but this is cluster {own}: their recovery was carried out twice. Nothing "
                + "was changed. Restart the client if you have given up the writes of its cluster.");
    }
}
