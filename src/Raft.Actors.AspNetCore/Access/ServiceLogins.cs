using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.StateMachines.KeyValue.Access;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>The login links of a service. A session stands for the operators' token, which so stays out of the log.</summary>
/// <param name="token">That token.</param>
internal sealed class ServiceLogins(string token)
{
    private readonly Logins _logins = new(TimeProvider.System);
    private readonly byte[] _hash = TokenSecret.HashOf(token);

    public string CreateLink(string dashboard) => _logins.CreateLink(dashboard, token).Url;

    /// <param name="open">The API, without its guards: these requests have a secret of their own.</param>
    /// <param name="guarded">The API, before its guards are added.</param>
    public void Map(IEndpointRouteBuilder open, RouteGroupBuilder guarded)
    {
        open.MapPost("/session", OpenAsync).ExcludeFromDescription();
        open.MapDelete("/session", (HttpRequest request) => _logins.End(BearerToken.Of(request))).ExcludeFromDescription();
        guarded.AddEndpointFilter((context, next) =>
        {
            var request = context.HttpContext.Request;
            if (_logins.TokenHashOf(BearerToken.Of(request)).AsSpan().SequenceEqual(_hash))
                request.Headers.Authorization = $"Bearer {token}";
            return next(context);
        });
    }

    private async Task<IResult> OpenAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var wanted = RaftJson.Read<WantedSession>(
            await RequestBody.ReadJsonAsync(request, cancellationToken).ConfigureAwait(false), "Send the code of a login link.");
        request.HttpContext.Response.Headers.CacheControl = "no-store";
        return _logins.Open(wanted.Code) is var (secret, expiresAt)
            ? RaftJson.Answer(new OpenedSession(secret, expiresAt))
            : throw new RequestProblemException(
                StatusCodes.Status403Forbidden,
                "Invalid link",
                "A login link works once, for ten minutes, and at the process that has printed it. Log in with the token.");
    }

    private sealed record WantedSession(string Code);

    private sealed record OpenedSession(string Token, DateTimeOffset ExpiresAt);
}
