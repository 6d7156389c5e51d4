using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>Which role each route needs. A route that is not named here needs <see cref="Role.Admin"/>.</summary>
internal static class Roles
{
    /// <summary>The route of transactions, below the prefix of the API.</summary>
    public const string Transaction = "txn";

    /// <summary>The route of keep-alives, below the prefix of the API.</summary>
    public const string KeepAlive = "leases/{id}/keep-alive";

    private const string Key = "kv/{**key}";
    private const string Lease = "leases/{id}";
    private const string Lock = "locks/{**name}";
    private const string Holder = "holders/{**name}";

    /// <summary>The roles that a token can have, by their names.</summary>
    public static IReadOnlyDictionary<string, Role> ByName { get; } =
        new[] { Role.Read, Role.Write, Role.Admin }.ToDictionary(NameOf);

    public static string NameOf(Role role) => role.ToString().ToLowerInvariant();

    /// <param name="request">The request.</param>
    /// <param name="inApi">The route's pattern below the API's prefix, not the request's path, which has many spellings.</param>
    public static Role Needed(HttpRequest request, string? inApi)
    {
        if (!HttpMethods.IsGet(request.Method))
            return inApi is Key or "kv" or Transaction or "leases" or Lease or KeepAlive or Lock or Holder
                ? Role.Write
                : Role.Admin;
        return inApi switch
        {
            // The log, like a receipt, has values that were overwritten or deleted.
            "log" when QueryParameters.Flag(request, "values") => Role.Admin,
            Key or "kv" or "changes" or "status" or "cluster" or "members" or "log" or "events" => Role.Read,
            "leases" or Lease or "locks" or Lock or Holder => Role.Read,
            "whoami" or "dev/faults" or "dev/motion" => Role.Read,
            _ => Role.Admin,
        };
    }
}
