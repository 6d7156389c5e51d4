using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Keeps strangers from the API of a service. The files of the dashboard have no data, and show its login.</summary>
internal static class OperatorAccess
{
    /// <summary>What proxies add. The middleware for forwarded headers renames them to <c>X-Original-For</c>.</summary>
    private static readonly string[] ProxyHeaders = ["Forwarded", "X-Forwarded-For", "X-Original-For", "X-Real-IP", "Via"];

    /// <summary>Refuses all requests that don't come from this machine.</summary>
    public static void RequireLoopback(RouteGroupBuilder api) => Require(api, context =>
    {
        if (context.Connection.RemoteIpAddress is { } peer && IPAddress.IsLoopback(peer)
            && !ProxyHeaders.Any(context.Request.Headers.ContainsKey))
            return;
        throw new RequestProblemException(
            StatusCodes.Status403Forbidden,
            "Forbidden",
            "This API answers only on the loopback address, and no proxy. For other callers, the service must require a token "
            + "instead (Raft:Api:Token with UseRaft, otherwise RaftEndpointOptions.Token).");
    });

    /// <summary>Refuses all requests without the token, and maps the route by which the dashboard logs in.</summary>
    public static void RequireToken(RouteGroupBuilder api, string token)
    {
        var hash = HashOf(token);
        Require(api, context =>
        {
            if (!CryptographicOperations.FixedTimeEquals(hash, HashOf(BearerToken.Of(context.Request))))
                throw BearerToken.Unauthorized(context, "The token is not that of this service.");
        });
        api.MapGet("/whoami", () => RaftJson.Answer(new CallerAnswer("operator", "admin"))).ExcludeFromDescription();
    }

    /// <summary>Hashes have one length, so their comparison does not reveal that of the token.</summary>
    private static byte[] HashOf(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    private static void Require(RouteGroupBuilder api, Action<HttpContext> check) => api.AddEndpointFilter((context, next) =>
    {
        check(context.HttpContext);
        return next(context);
    });
}
