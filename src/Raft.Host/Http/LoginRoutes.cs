using Microsoft.AspNetCore.Http.HttpResults;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Answers;
using Raft.Host.Api;

namespace Raft.Host.Http;

/// <summary>Serves login links and their sessions. Only a server with HTTPS and tokens has these routes.</summary>
internal sealed class LoginRoutes(Logins logins, TokenCache tokens, AuditTrail audit, ApiOptions options)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/login-links", CreateLink).Produces<LoginLinkAnswer>().Documented(LoginDocument.CreateLink);
        routes.MapPost("/session", OpenAsync).Produces<SessionAnswer>().Documented(LoginDocument.Open);
        routes.MapDelete("/session", End).Produces(StatusCodes.Status204NoContent).Documented(LoginDocument.End);
    }

    /// <summary>A link or a session ends with the token that it stands for.</summary>
    private static DateTimeOffset Limited(DateTimeOffset end, Caller caller) =>
        caller.ExpiresAt is { } expiry && expiry < end ? expiry : end;

    private IResult CreateLink(HttpRequest request)
    {
        var dashboard = options.DashboardUrl(Uri.UriSchemeHttps, request.Host.ToUriComponent());
        var (url, expiresAt) = logins.CreateLink(dashboard, BearerToken.Of(request));
        request.HttpContext.Response.Headers.CacheControl = "no-store";
        return RaftJson.Answer(new LoginLinkAnswer(url, Limited(expiresAt, request.HttpContext.Features.Get<Caller>()!)));
    }

    private async Task<IResult> OpenAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var wanted = RaftJson.Read<WantedSession>(
            await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false), LoginDocument.HowToOpen);
        if (logins.Open(wanted.Code) is not { } session
            || await tokens.FindAsync(session.Secret, mayBeStale: true).ConfigureAwait(false) is not { } caller)
            throw new RequestProblemException(StatusCodes.Status403Forbidden, "Invalid link", LoginDocument.InvalidLink);

        // Without the body, which has the code.
        await audit.RecordAsync(request.HttpContext, caller, body: default).ConfigureAwait(false);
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
