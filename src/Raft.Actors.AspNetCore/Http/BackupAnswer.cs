using System.Globalization;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Backups;
using Raft.Actors.Groups;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>A response with a backup, which is read from the node while it is sent.</summary>
/// <param name="backup">The backup of the first or only group, which names the file.</param>
/// <param name="length">The size of the whole backup in bytes.</param>
/// <param name="copy">Writes it.</param>
internal sealed class BackupAnswer(RaftBackup backup, long length, Func<Stream, CancellationToken, Task> copy) : IResult
{
    public const string ContentType = "application/octet-stream";

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = ContentType;
        response.ContentLength = length;
        response.Headers.ContentDisposition = string.Create(
            CultureInfo.InvariantCulture, $"attachment; filename=raft-{backup.Cluster}-{backup.Index}.backup");
        try
        {
            await copy(response.Body, httpContext.RequestAborted).ConfigureAwait(false);
        }
        catch (RaftGroupException)
        {
            // The response has begun, so only its early end can say that it is incomplete.
            httpContext.Abort();
        }
    }
}
