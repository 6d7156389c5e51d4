using Microsoft.AspNetCore.Diagnostics;
using Raft.ReplicatedActors;

namespace Showcase;

/// <summary>Answers with a problem when an actor refuses a request.</summary>
internal sealed class RefusalHandler : IExceptionHandler
{
    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        if (exception is not ActorRefusedException) return false;
        await TypedResults.Problem(exception.Message, statusCode: StatusCodes.Status409Conflict).ExecuteAsync(httpContext);
        return true;
    }
}
