using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Backups;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Serves <c>/api/snapshot</c>, which makes a node take a snapshot, and <c>/api/backup</c>, which also sends it. <c>?node=</c>
/// selects a node. The default is the node of this process, or the leader at a gateway.
/// </summary>
internal sealed class SnapshotRoutes(Func<IRaftGroup> group)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/snapshot", TakeAsync).Produces<SnapshotAnswer>().Documented(SnapshotDocument.Take);
        routes.MapGet("/backup", BackUpAsync)
            .Produces<byte[]>(contentType: BackupAnswer.ContentType)
            .Documented(SnapshotDocument.Backup);
    }

    private async Task<IResult> TakeAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var node = QueryParameters.Node(request);
        var taken = await group().WaitForSnapshotAsync(ApiLimits.NodeTimeout, node, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(SnapshotAnswer.Of(taken));
    }

    private async Task<IResult> BackUpAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var node = QueryParameters.Node(request);
        var isStale = QueryParameters.Flag(request, "stale");
        var backup = isStale
            ? await OpenStaleAsync(node, cancellationToken).ConfigureAwait(false)
            : await new CurrentBackup(group(), ApiLimits.NodeTimeout, ApiLimits.BackupTimeout).OpenAsync(node, cancellationToken)
                .ConfigureAwait(false);
        ReadHeaders.Write(
            request.HttpContext.Response, isStale ? ReadConsistency.Stale : ReadConsistency.Linearizable, backup.Index.Value);
        return new BackupAnswer(backup);
    }

    private async Task<RaftBackup> OpenStaleAsync(NodeId? node, CancellationToken cancellationToken)
    {
        var taken = await group().WaitForSnapshotAsync(ApiLimits.NodeTimeout, node, cancellationToken).ConfigureAwait(false);
        return await group().OpenBackupAsync(ApiLimits.BackupTimeout, taken.NodeId, cancellationToken).ConfigureAwait(false);
    }
}
