namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// The routes that a token with prefixes may use, if its role allows them. All others refuse it. A route belongs here only if all
/// that it shows or changes goes through the request's own client of the store, which has the token's prefixes.
/// </summary>
internal static class LimitedRoutes
{
    private static readonly HashSet<string> Operations =
    [
        "GET whoami", "GET changes", "POST txn",
        "GET kv", "DELETE kv", "GET kv/{**key}", "PUT kv/{**key}", "DELETE kv/{**key}",
        "GET leases", "POST leases", "GET leases/{id}", "DELETE leases/{id}", "POST leases/{id}/keep-alive",
        "GET locks", "GET locks/{**name}", "PUT locks/{**name}", "DELETE locks/{**name}",
        "GET holders/{**name}", "PUT holders/{**name}",
    ];

    /// <param name="method">The method of the request.</param>
    /// <param name="inApi">The route's pattern below the API's prefix.</param>
    public static bool Include(string method, string? inApi) => Operations.Contains($"{method} {inApi}");
}
