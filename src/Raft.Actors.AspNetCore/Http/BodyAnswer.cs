using Microsoft.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// A response whose body is known, with its length. The JSON and file results of ASP.NET Core create a scope of services or a
/// logger for each request, and JSON is sent in chunks, which takes two writes to the socket.
/// </summary>
/// <param name="body">The body. It must not change.</param>
/// <param name="contentType">Its content type.</param>
/// <param name="status">The status code.</param>
internal sealed class BodyAnswer(ReadOnlyMemory<byte> body, string contentType, int status) : IResult
{
    public Task ExecuteAsync(HttpContext httpContext) => body.Length <= LargeWrites.PartBytes
        ? Begin(httpContext).Body.WriteAsync(body, httpContext.RequestAborted).AsTask()
        : KnownProblems.AnswerAsync(httpContext, WriteLargeAsync);

    /// <summary>Only a read can be refused once it has its answer.</summary>
    private async Task WriteLargeAsync(HttpContext httpContext)
    {
        using var held = HeapBudget.OfProcess.TryHold(HeapHolder.Pages, body.Length);
        if (held is null && HttpMethods.IsGet(httpContext.Request.Method))
        {
            httpContext.Response.Headers.ETag = default;
            throw new OverloadedException("This process has no memory for a further large answer. Try again later.");
        }

        await Begin(httpContext).BodyWriter.WriteInPartsAsync(body, httpContext.RequestAborted).ConfigureAwait(false);
    }

    private HttpResponse Begin(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.StatusCode = status;
        response.ContentType = contentType;
        response.ContentLength = body.Length;
        return response;
    }
}
