using Raft.Actors.AspNetCore.Access;
using Raft.Actors.Remote.Addresses;
using Raft.Host.Api;
using Raft.Programs.Logging;

namespace Raft.Host.Hosting;

/// <summary>What a node or a gateway prints when it starts: where to see the cluster, and how to get in.</summary>
internal static class Greeting
{
    /// <summary>Prints the lines. They must not go through the log, which a collector may receive.</summary>
    /// <param name="api">The options of the API.</param>
    /// <param name="http">The address that was asked for.</param>
    /// <param name="url">The URL of the server, with the port that it has got.</param>
    public static void Print(ApiOptions api, HostPort http, string url)
    {
        foreach (var line in Lines(api, http with { Port = new Uri(url).Port }, LoginConsole.IsTerminal)) ProgramLog.Print(line);
    }

    /// <summary>Returns the lines, with a new login link for a terminal.</summary>
    public static IEnumerable<string> Lines(ApiOptions api, HostPort http, bool isTerminal)
    {
        var (security, own) = (api.Security, $"{(http.IsAny ? http with { Host = "localhost" } : http)}");
        var plain = api.DashboardUrl(Uri.UriSchemeHttp, own);
        var full = security.HasHttps ? api.DashboardUrl(Uri.UriSchemeHttps, own) : plain;
        yield return $"See the cluster at {(security.HasStatusView ? plain : full)}";
        if (!security.RequiresTokens) yield break;
        var root = security.Root.Read();
        yield return root is null
            ? "The API needs a token from raft token create, because this process has no root token."
            : $"The API needs a token, such as that in {security.Root.Source}. For raft, set RAFT_TOKEN_FILE to that path.";
        yield return isTerminal && root is not null && api.Logins is { } logins
            ? LoginConsole.LineOf(logins, full, root)
            : $"Log in at {full} with a token, or with the link that raft token link prints.";
    }
}
