using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>Serves login links and their sessions. Only a server that requires tokens has these routes.</summary>
/// <param name="logins">The links and the sessions.</param>
/// <param name="ownerOf">Returns the owner of a session; null if its token is no longer valid.</param>
/// <param name="audit">The audit trail; null if there is none.</param>
/// <param name="dashboardOf">Returns the URL of the dashboard for the sender of a request.</param>
internal sealed class LoginRoutes(
    Logins logins, Func<string, ValueTask<Caller?>> ownerOf, AuditTrail? audit, Func<HttpRequest, string> dashboardOf)
{
    /// <param name="guarded">The API.</param>
    /// <param name="open">The same without the check of tokens: these requests have a secret of their own.</param>
    public void Map(IEndpointRouteBuilder guarded, IEndpointRouteBuilder open)
    {
        guarded.MapPost("/login-links", CreateLink).Produces<LoginLinkAnswer>().Documented(LoginDocument.CreateLink);
        open.MapPost("/session", OpenAsync).Produces<SessionAnswer>().Documented(LoginDocument.Open);
        open.MapDelete("/session", End).Produces(StatusCodes.Status204NoContent).Documented(LoginDocument.End);
    }

    /// <summary>Returns the dashboard of a service, from the path or the URL of a route directly below its API.</summary>
    public static string DashboardAbove(string route) => route[..route.LastIndexOf("api/", StringComparison.OrdinalIgnoreCase)];

    /// <summary>A link or a session ends with the token that it stands for.</summary>
    private static DateTimeOffset Limited(DateTimeOffset end, Caller caller) =>
        caller.ExpiresAt is { } expiry && expiry < end ? expiry : end;

    private IResult CreateLink(HttpRequest request)
    {
        var (url, expiresAt) = logins.CreateLink(dashboardOf(request), BearerToken.Of(request));
        request.HttpContext.Response.Headers.CacheControl = "no-store";
        return RaftJson.Answer(new LoginLinkAnswer(url, Limited(expiresAt, request.HttpContext.Features.Get<Caller>()!)));
    }

    private async Task<IResult> OpenAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var wanted = RaftJson.Read<WantedSession>(
            await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false), LoginDocument.HowToOpen);
        if (logins.Open(wanted.Code) is not { } session || await ownerOf(session.Secret).ConfigureAwait(false) is not { } caller)
            throw new RequestProblemException(StatusCodes.Status403Forbidden, "Invalid link", LoginDocument.InvalidLink);

        // Without the body, which has the code.
        if (audit is not null) await audit.RecordAsync(request.HttpContext, caller, body: default).ConfigureAwait(false);
        request.HttpContext.Response.Headers.CacheControl = "no-store";
        return RaftJson.Answer(new SessionAnswer(session.Secret, Limited(session.ExpiresAt, caller)));
    }

    private NoContent End(HttpRequest request)
    {
        logins.End(BearerToken.Of(request));
        return TypedResults.NoContent();
    }

    private sealed record WantedSession(string Code);
}
