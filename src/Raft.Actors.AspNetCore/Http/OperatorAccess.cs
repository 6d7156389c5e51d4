using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.StateMachines.KeyValue.Access;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Keeps strangers from the API of a service. The files of the dashboard have no data, and show its login.</summary>
internal static class OperatorAccess
{
    /// <summary>Parts of the names of headers that proxies add. Their middleware renames some to <c>X-Original-…</c>.</summary>
    private static readonly string[] ProxyHeaders =
    [
        "Forwarded", "X-Original-", "Real-IP", "Client-IP", "Connecting-IP", "Proxy", "X-Envoy-", "X-ARR-", "X-Amzn-", "X-Azure-",
    ];

    /// <summary>Refuses all requests that don't come from this machine.</summary>
    public static void RequireLoopback(RouteGroupBuilder api) => Require(api, context =>
    {
        if (context.Connection.RemoteIpAddress is { } peer && IPAddress.IsLoopback(peer) && !IsPassedOn(context.Request)) return;
        throw new RequestProblemException(
            StatusCodes.Status403Forbidden,
            "Forbidden",
            "This API answers only on the loopback address, and no proxy. For other callers, the service must require a token "
            + "instead (Raft:Api:CreateToken or Raft:Api:Token with UseRaft, otherwise RaftEndpointOptions.Token).");
    });

    /// <summary>Refuses all requests without the token, and maps the route by which the dashboard logs in.</summary>
    public static void RequireToken(RouteGroupBuilder api, string token)
    {
        // Hashes have one length, so their comparison does not reveal that of the token.
        var hash = TokenSecret.HashOf(token);
        Require(api, context =>
        {
            if (!CryptographicOperations.FixedTimeEquals(hash, TokenSecret.HashOf(BearerToken.Of(context.Request))))
                throw BearerToken.Unauthorized(context, "The token is not that of this service.");
        });
        api.MapGet("/whoami", () => RaftJson.Answer(new CallerAnswer("operator", "admin"))).ExcludeFromDescription();
    }

    /// <summary>
    /// A proxy that adds no header still shows: nginx speaks HTTP/1.0, and a browser names the page that it has under the
    /// proxy's address.
    /// </summary>
    private static bool IsPassedOn(HttpRequest request) => HttpProtocol.IsHttp10(request.Protocol)
        || request.Headers.ContainsKey(HeaderNames.Via)
        || request.Headers.Keys.Any(name => ProxyHeaders.Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase)))
        || request.Headers.Origin.Concat(request.Headers.Referer).Any(page => !Uri.TryCreate(page, UriKind.Absolute, out var url)
            || !(url.IsLoopback || url.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase)));

    private static void Require(RouteGroupBuilder api, Action<HttpContext> check) => api.AddEndpointFilter((context, next) =>
    {
        check(context.HttpContext);
        return next(context);
    });
}
