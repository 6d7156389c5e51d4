using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Serves <c>/api/status</c>, <c>/api/cluster</c>, <c>/api/members</c> and <c>/api/log</c>. <c>?node=</c> selects a node. The
/// default is the node of this process, or the leader at a gateway.
/// </summary>
/// <param name="group">Returns the group.</param>
/// <param name="isKeyValue">Whether the state machine is the key-value store.</param>
/// <param name="describe">Describes its commands; null if they are only those of the store.</param>
internal sealed class InspectionRoutes(
    Func<IRaftGroup> group, bool isKeyValue, Func<ReadOnlyMemory<byte>, string>? describe = null)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/status", StatusAsync).Produces<StatusAnswer>().Documented(InspectionDocument.Status);
        routes.MapGet("/cluster", ClusterAsync).Produces<ClusterAnswer>().Documented(InspectionDocument.Cluster);
        routes.MapGet("/members", MembersAsync).Produces<MembersAnswer>().Documented(InspectionDocument.Members);
        routes.MapGet("/log", LogAsync).Produces<LogAnswer>().Documented(InspectionDocument.Log);
    }

    public async Task<StatusAnswer> GetStatusAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var node = QueryParameters.Node(request);
        var status = await group().GetStatusAsync(ApiLimits.NodeTimeout, node, cancellationToken).ConfigureAwait(false);
        return StatusAnswer.Of(status);
    }

    public async Task<ClusterAnswer> GetClusterAsync(CancellationToken cancellationToken)
    {
        var nodes = await group().GetClusterAsync(ApiLimits.MemberTimeout, cancellationToken).ConfigureAwait(false);
        return ClusterAnswer.Of(group().Self, nodes);
    }

    public async Task<LogAnswer> GetLogAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var from = QueryParameters.Number(request, "from", otherwise: 1, min: 1, LogIndex.Limit.Value);
        var limit = QueryParameters.Number(request, "limit", ApiLimits.DefaultPage, min: 1, ApiLimits.MaxLogPage);
        var node = QueryParameters.Node(request);
        var values = QueryParameters.Flag(request, "values");
        var page = await group().GetLogAsync(new LogIndex(from), (int)limit, ApiLimits.NodeTimeout, node, cancellationToken)
            .ConfigureAwait(false);
        var log = LogAnswer.Of(page, isKeyValue, describe);
        return log with { Entries = [.. log.Entries.Zip(page.Entries, (told, e) => told.WithKey(e, values))] };
    }

    private async Task<IResult> StatusAsync(HttpRequest request, CancellationToken cancellationToken) =>
        RaftJson.Answer(await GetStatusAsync(request, cancellationToken).ConfigureAwait(false));

    private async Task<IResult> ClusterAsync(CancellationToken cancellationToken) =>
        RaftJson.Answer(await GetClusterAsync(cancellationToken).ConfigureAwait(false));

    private async Task<IResult> LogAsync(HttpRequest request, CancellationToken cancellationToken) =>
        RaftJson.Answer(await GetLogAsync(request, cancellationToken).ConfigureAwait(false));

    private async Task<IResult> MembersAsync(CancellationToken cancellationToken)
    {
        var seen = await group().GetClusterAsync(ApiLimits.MemberTimeout, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(MembersView.Of(group().Self, seen, AkkaView.Of(group().Inspection.System)));
    }
}
