using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Backups;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Serves <c>/api/snapshot</c>, which makes a node take a snapshot, and <c>/api/backup</c>, which also sends it. <c>?node=</c>
/// selects a node. The default is the node of this process, or the leader at a gateway.
/// An API that has all groups of a service backs up all of them, unless <c>?group=</c> names one.
/// </summary>
internal sealed class SnapshotRoutes(GroupChoice group)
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
        var taken = await group.Of(request).WaitForSnapshotAsync(ApiLimits.NodeTimeout, node, cancellationToken)
            .ConfigureAwait(false);
        return RaftJson.Answer(SnapshotAnswer.Of(taken));
    }

    private async Task<IResult> BackUpAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var node = QueryParameters.Node(request);
        var isStale = QueryParameters.Flag(request, "stale");
        var consistency = isStale ? ReadConsistency.Stale : ReadConsistency.Linearizable;
        if (group.AllOf(request) is { } groups)
        {
            var all = await new ServiceBackupTaking(groups, node, isStale).OpenAsync(cancellationToken).ConfigureAwait(false);
            ReadHeaders.Write(request.HttpContext.Response, consistency, all.First.Index.Value);
            return new BackupAnswer(all.First, all.Length, all.CopyToAsync);
        }

        var backup = await OpenAsync(group.Of(request), node, isStale, cancellationToken).ConfigureAwait(false);
        ReadHeaders.Write(request.HttpContext.Response, consistency, backup.Index.Value);
        return new BackupAnswer(backup, backup.Length, backup.CopyToAsync);
    }

    private static async Task<RaftBackup> OpenAsync(
        IRaftGroup meant, NodeId? node, bool isStale, CancellationToken cancellationToken)
    {
        if (!isStale)
            return await new CurrentBackup(meant, ApiLimits.NodeTimeout, ApiLimits.BackupTimeout)
                .OpenAsync(node, cancellationToken).ConfigureAwait(false);
        var taken = await meant.WaitForSnapshotAsync(ApiLimits.NodeTimeout, node, cancellationToken).ConfigureAwait(false);
        return await meant.OpenBackupAsync(ApiLimits.BackupTimeout, taken.NodeId, cancellationToken).ConfigureAwait(false);
    }
}
