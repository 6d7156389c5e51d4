using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.StateMachines.KeyValue.Access;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// Knows the operators of a service by their token, or by a session that stands for it. The endpoints of its API have it as
/// metadata. The files of the dashboard have no data, and show its login.
/// </summary>
internal sealed class OperatorAccess(string token)
{
    private static readonly Caller Operator = new("operator", Role.Admin);

    /// <summary>Hashes have one length, so their comparison does not reveal that of the token.</summary>
    private readonly byte[] _hash = TokenSecret.HashOf(token);

    public Logins Logins { get; } = new(TimeProvider.System);

    /// <summary>Returns whether a request outside the API has the operators' token of an API of its application.</summary>
    public static bool IsOfOperator(HttpContext context) => BearerToken.Of(context.Request) is { Length: > 0 } secret
        && context.RequestServices.GetRequiredService<EndpointDataSource>().Endpoints
            .Select(endpoint => endpoint.Metadata.GetMetadata<OperatorAccess>()).Distinct()
            .Any(access => access?.OwnerOf(secret) is not null);

    /// <summary>Returns null unless a secret is the token, or one of its sessions.</summary>
    public Caller? OwnerOf(string secret) =>
        CryptographicOperations.FixedTimeEquals(_hash, Logins.TokenHashOf(secret)) ? Operator : null;

    /// <summary>Refuses all requests without the token, and maps the route by which the dashboard logs in.</summary>
    public void Guard(RouteGroupBuilder api)
    {
        api.AddEndpointFilter((context, next) =>
        {
            var http = context.HttpContext;
            http.Features.Set(
                OwnerOf(BearerToken.Of(http.Request))
                ?? throw BearerToken.Unauthorized(http, "The token is not that of this service."));
            return next(context);
        });
        api.MapGet("/whoami", () => RaftJson.Answer(new CallerAnswer(Operator.Name, Roles.NameOf(Operator.Role))))
            .ExcludeFromDescription();
    }
}
