using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Api;

namespace Raft.Host.Access;

/// <summary>Decides whether a request may run: listener, token, rate, prefixes and role. Then it records the request.</summary>
/// <param name="options">The paths and the protection of the API.</param>
/// <param name="tokens">The tokens; null if the server requires none.</param>
/// <param name="audit">The audit trail.</param>
/// <param name="limits">The limits of clients.</param>
internal sealed class AccessGuard(ApiOptions options, TokenCache? tokens, AuditTrail audit, ClientLimits limits)
{
    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        Caller? caller;
        try
        {
            caller = await AdmitAsync(context).ConfigureAwait(false);
        }
        catch (Exception e) when (KnownProblems.Of(e) is { } problem)
        {
            await KnownProblems.WriteAsync(context, problem).ConfigureAwait(false);
            return;
        }

        context.Features.Set(caller);
        if (caller?.Scope is { } scope) context.Features.Set(scope);
        await (caller is not null && IsStream(context) ? StreamAsync(context, next) : next(context)).ConfigureAwait(false);
    }

    private static bool IsStream(HttpContext context) => context.GetEndpoint()!.Metadata
        .GetOrderedMetadata<IProducesResponseTypeMetadata>().Any(answer => answer.ContentTypes.Contains("text/event-stream")
            || (answer.Type == typeof(LockStateAnswer) && HttpMethods.IsGet(context.Request.Method)));

    private static RequestProblemException Unauthorized(HttpContext context) => BearerToken.Unauthorized(
        context, "The token is wrong or revoked, or has expired. An administrator creates one with raft token create.");

    /// <returns>The caller; null if the request needs no token.</returns>
    private async ValueTask<Caller?> AdmitAsync(HttpContext context)
    {
        var route = (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText;
        var needed = Needed(context, route);
        var caller = needed == Role.None
            ? null
            : await tokens!.FindAsync(BearerToken.Of(context.Request), mayBeStale: needed == Role.Read).ConfigureAwait(false);
        limits.Count(context, caller);
        if (needed == Role.None) return null;
        if (caller is null) throw Unauthorized(context);
        if (caller.Scope is not null && !LimitedRoutes.Include(context.Request.Method, route!, options))
            throw new RequestProblemException(
                StatusCodes.Status403Forbidden,
                "Forbidden",
                $"The token {caller.Name} is limited to some keys, and this needs a token without prefixes. Nothing was done.");
        if (caller.Role < needed)
            throw new RequestProblemException(
                StatusCodes.Status403Forbidden,
                "Forbidden",
                $"The token {caller.Name} has the role {Roles.NameOf(caller.Role)}, and this needs {Roles.NameOf(needed)}. "
                + "Nothing was done.");

        if (!HttpMethods.IsGet(context.Request.Method) || route == $"{options.Prefix}/backup")
            await PrepareChangeAsync(context, caller, route!, isWrite: needed == Role.Write).ConfigureAwait(false);
        return caller;
    }

    /// <summary>A client can hold back the end of its body until its token is revoked, so the token counts only then.</summary>
    private async Task PrepareChangeAsync(HttpContext context, Caller caller, string route, bool isWrite)
    {
        var (request, aborted) = (context.Request, context.RequestAborted);
        var inApi = isWrite ? route[(options.Prefix.Length + 1)..] : null;
        var body = await (inApi == Roles.Transaction ? RequestBody.ReadTransactionAsync(request, aborted)
            : isWrite ? RequestBody.ReadValueAsync(request, aborted)
            : RequestBody.ReadJsonAsync(request, aborted)).ConfigureAwait(false);
        context.Features.Set<IRequestBodyPipeFeature>(new ReadBody(PipeReader.Create(new ReadOnlySequence<byte>(body))));
        if (await tokens!.FindAsync(BearerToken.Of(request), mayBeStale: false).ConfigureAwait(false) is null)
            throw Unauthorized(context);
        if (!isWrite) await audit.RecordAsync(context, caller, body).ConfigureAwait(false);

        // A record would cost each keep-alive a log entry.
        if (isWrite && options.Security.AuditsWrites && inApi != Roles.KeepAlive)
            await audit.RecordWriteAsync(context, caller).ConfigureAwait(false);
    }

    /// <summary>A request without a route gets a problem, or a file of Swagger UI.</summary>
    private Role Needed(HttpContext context, string? route)
    {
        if (!Listeners.IsMonitoring(context))
            return tokens is null || route is null ? Role.None : Roles.Needed(context.Request.Method, route, options);
        return Roles.IsMonitoring(route ?? "")
            ? Role.None
            : throw new RequestProblemException(
                StatusCodes.Status404NotFound,
                ApiNames.UnknownPath,
                "This listener serves only /metrics, /health/live and /health/ready. The API is at the address in RAFT_HTTP.");
    }

    /// <summary>A stream of events, or a wait for a lock, ends when its token is revoked or expires.</summary>
    private async Task StreamAsync(HttpContext context, RequestDelegate next)
    {
        var secret = BearerToken.Of(context.Request);
        var stream = next(context);
        while (await Task.WhenAny(stream, Task.Delay(TokenCache.MaxAge)).ConfigureAwait(false) != stream)
        {
            if (!await IsValidAsync(secret).ConfigureAwait(false)) context.Abort();
        }

        await stream.ConfigureAwait(false);
    }

    private async Task<bool> IsValidAsync(string secret)
    {
        try
        {
            return await tokens!.FindAsync(secret, mayBeStale: true).ConfigureAwait(false) is not null;
        }
        catch (RequestProblemException)
        {
            return false;
        }
    }

    /// <summary>Lets the route read the body again.</summary>
    private sealed record ReadBody(PipeReader Reader) : IRequestBodyPipeFeature;
}
