using Microsoft.AspNetCore.Http.HttpResults;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Access;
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
        routes.MapDelete("/session", End).Answers(StatusCodes.Status204NoContent, typeof(void)).Documented(LoginDocument.End);
    }

    private IResult CreateLink(HttpRequest request)
    {
        var dashboard = options.DashboardUrl(Uri.UriSchemeHttps, request.Host.ToUriComponent());
        var (url, expiresAt) = logins.CreateLink(dashboard, AccessGuard.SecretOf(request));
        request.HttpContext.Response.Headers.CacheControl = "no-store";
        return RaftJson.Answer(new LoginLinkAnswer(url, expiresAt));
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
        return RaftJson.Answer(new SessionAnswer(session.Secret, session.ExpiresAt));
    }

    private NoContent End(HttpRequest request)
    {
        logins.End(AccessGuard.SecretOf(request));
        return TypedResults.NoContent();
    }

    private sealed record WantedSession(string Code);
}
