using Microsoft.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The header <c>Authorization: Bearer</c>.</summary>
internal static class BearerToken
{
    private const string Scheme = "Bearer ";

    /// <summary>Returns the token of a request; empty if it has none.</summary>
    public static string Of(HttpRequest request) =>
        request.Headers.Authorization is [{ } header] && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? header[Scheme.Length..].Trim()
            : "";

    /// <summary>Asks for a token, and returns the problem of the request.</summary>
    /// <param name="context">The request.</param>
    /// <param name="ifWrong">What to say if it has a token.</param>
    public static RequestProblemException Unauthorized(HttpContext context, string ifWrong)
    {
        context.Response.Headers.WWWAuthenticate = Scheme.TrimEnd();
        return new RequestProblemException(
            StatusCodes.Status401Unauthorized,
            "Unauthorized",
            Of(context.Request).Length == 0
                ? "The request has no token. Send the header Authorization: Bearer TOKEN, or for raft set RAFT_TOKEN_FILE. "
                    + "A server that has created its token logs the file when it starts. Only RAFT_REQUIRE_TOKENS=0, or "
                    + "RequireTokens=false in a service, opens the API."
                : ifWrong);
    }
}
