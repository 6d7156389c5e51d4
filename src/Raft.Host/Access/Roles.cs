using Raft.Host.Api;

namespace Raft.Host.Access;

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

    /// <summary>Returns whether a route is one of metrics or health.</summary>
    public static bool IsMonitoring(string route) => route is "/metrics" or "/health/live" or "/health/ready";

    /// <param name="method">The method of the request.</param>
    /// <param name="route">The pattern of the route, not the path of the request, which has many spellings.</param>
    /// <param name="options">The paths of the API.</param>
    public static Role Needed(string method, string route, ApiOptions options)
    {
        var prefix = $"{options.Prefix}/";
        var inApi = route.StartsWith(prefix, StringComparison.Ordinal) ? route[prefix.Length..] : null;

        // These requests have a secret of their own: the code of a login link, or the session that ends.
        if (inApi == "session" && (HttpMethods.IsPost(method) || HttpMethods.IsDelete(method))) return Role.None;
        if (!HttpMethods.IsGet(method))
            return inApi is Key or "kv" or Transaction or "leases" or Lease or KeepAlive or Lock or Holder
                ? Role.Write
                : Role.Admin;
        return inApi switch
        {
            Key or "kv" or "changes" or "status" or "cluster" or "members" or "log" or "events" => Role.Read,
            "leases" or Lease or "locks" or Lock or Holder => Role.Read,
            "whoami" or "receipts/{index}" or "dev/faults" or "dev/motion" => Role.Read,
            null when route == "/metrics" => Role.Read,
            null when route == "/" || route == options.DocumentPath || IsMonitoring(route) => Role.None,
            null when route.StartsWith("/page/", StringComparison.Ordinal) => Role.None,
            _ => Role.Admin,
        };
    }
}
