using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Api;

namespace Raft.Host.Access;

/// <summary>Decides whether a request to the program may run: listener, rate, and for most routes the token.</summary>
/// <param name="options">The paths and the protection of the API.</param>
/// <param name="tokens">Checks tokens and their rates; null if the server requires none.</param>
/// <param name="limits">The limits of clients.</param>
internal sealed class AccessGuard(ApiOptions options, TokenGuard? tokens, ClientLimits limits)
{
    private readonly string _prefix = $"{options.Prefix}/";

    /// <summary>Returns whether a request that needs no token could also read the status, and so may see its reasons.</summary>
    /// <param name="context">The request.</param>
    /// <param name="tokens">The tokens; null if the server requires none.</param>
    public static async ValueTask<bool> SeesStatusAsync(HttpContext context, TokenCache? tokens)
    {
        if (tokens is null) return !Listeners.IsMonitoring(context);
        try
        {
            return await tokens.FindAsync(BearerToken.Of(context.Request), mayBeStale: true).ConfigureAwait(false)
                is { Scope: null };
        }
        catch (RequestProblemException)
        {
            // No leader can confirm the token, and the request still needs its status.
            return false;
        }
    }

    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            var route = (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText;
            var inApi = route?.StartsWith(_prefix, StringComparison.Ordinal) == true ? route[_prefix.Length..] : null;
            var needed = Needed(context, route, inApi);
            if (needed == Role.None) limits.Count(context, caller: null);
            else await tokens!.AuthorizeAsync(context, inApi, needed).ConfigureAwait(false);
        }
        catch (Exception e) when (KnownProblems.Of(e) is { } problem)
        {
            await KnownProblems.WriteAsync(context, problem).ConfigureAwait(false);
            return;
        }

        await next(context).ConfigureAwait(false);
    }

    /// <summary>A request without a route gets a problem, or a file of Swagger UI.</summary>
    private Role Needed(HttpContext context, string? route, string? inApi)
    {
        var (method, isHealth) = (context.Request.Method, route is "/health/live" or "/health/ready");
        if (Listeners.IsMonitoring(context))
            return isHealth || route == "/metrics" ? Role.None : throw RequestProblemException.NotFound(
                ApiNames.UnknownPath,
                "This listener serves only /metrics, /health/live and /health/ready. The API is at the address in RAFT_HTTP.");
        if (tokens is null || route is null) return Role.None;

        // These requests have a secret of their own: the code of a login link, or the session that ends.
        if (inApi == "session" && (HttpMethods.IsPost(method) || HttpMethods.IsDelete(method))) return Role.None;
        if (inApi is not null || !HttpMethods.IsGet(method)) return Roles.Needed(context.Request, inApi);
        var isPage = route == "/" || route == options.DocumentPath || route.StartsWith("/page/", StringComparison.Ordinal);
        return route == "/metrics" ? Role.Read : isHealth || isPage ? Role.None : Role.Admin;
    }
}
