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
/// <param name="group">Chooses the group.</param>
/// <param name="isKeyValue">Whether the state machine is the key-value store.</param>
internal sealed class InspectionRoutes(GroupChoice group, bool isKeyValue)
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
        var meant = group.Of(request);
        var status = await meant.GetStatusAsync(ApiLimits.NodeTimeout, node, cancellationToken).ConfigureAwait(false);
        return StatusAnswer.Of(status);
    }

    public async Task<ClusterAnswer> GetClusterAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var meant = group.Of(request);
        var nodes = await meant.GetClusterAsync(ApiLimits.MemberTimeout, cancellationToken).ConfigureAwait(false);
        return ClusterAnswer.Of(meant.Self, nodes);
    }

    public async Task<LogAnswer> GetLogAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var from = QueryParameters.Number(request, "from", otherwise: 1, min: 1, LogIndex.Limit.Value);
        var limit = QueryParameters.Number(request, "limit", ApiLimits.DefaultPage, min: 1, ApiLimits.MaxLogPage);
        var node = QueryParameters.Node(request);
        var values = QueryParameters.Flag(request, "values");
        var meant = group.Of(request);
        var page = await meant.GetLogAsync(new LogIndex(from), (int)limit, ApiLimits.NodeTimeout, node, cancellationToken)
            .ConfigureAwait(false);
        var log = LogAnswer.Of(page, isKeyValue && group.IsStandard(request));

        // A command is a value, and the log has those that were overwritten since.
        var showsJson = page.HasJsonCommands && request.HttpContext.Features.Get<OldestWatch>() is null;
        LogEntryAnswer Complete(LogEntryAnswer told, LogEntry e) =>
            showsJson ? told.WithJson(e, values) : told.WithKey(e, values);
        return log with { Entries = [.. log.Entries.Zip(page.Entries, Complete)] };
    }

    private async Task<IResult> StatusAsync(HttpRequest request, CancellationToken cancellationToken) =>
        RaftJson.Answer(await GetStatusAsync(request, cancellationToken).ConfigureAwait(false));

    private async Task<IResult> ClusterAsync(HttpRequest request, CancellationToken cancellationToken) =>
        RaftJson.Answer(await GetClusterAsync(request, cancellationToken).ConfigureAwait(false));

    private async Task<IResult> LogAsync(HttpRequest request, CancellationToken cancellationToken) =>
        RaftJson.Answer(await GetLogAsync(request, cancellationToken).ConfigureAwait(false));

    private async Task<IResult> MembersAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var meant = group.Of(request);
        var seen = await meant.GetClusterAsync(ApiLimits.MemberTimeout, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(MembersView.Of(meant.Self, seen, AkkaView.Of(meant.Inspection.System)));
    }
}
