using Raft.Actors.AspNetCore.Access;
using Raft.Programs.Security;

namespace Raft.Host.Hosting;

/// <summary>What a gateway prints when it starts: where to see the cluster, and how to log in.</summary>
internal static class GatewayGreeting
{
    /// <summary>Returns the lines, with a new login link. They must not go to the log, which a collector may receive.</summary>
    /// <param name="options">The options of the gateway.</param>
    /// <param name="port">The port that it listens on.</param>
    /// <param name="logins">Its login links.</param>
    public static IReadOnlyList<string> Lines(GatewayOptions options, int port, Logins logins)
    {
        var (api, security) = (options.Api, options.Api.Security);
        var own = options.Http with { Host = options.Http.IsAny ? "localhost" : options.Http.Host, Port = port };
        var (plain, secure) = (api.DashboardUrl(Uri.UriSchemeHttp, $"{own}"), api.DashboardUrl(Uri.UriSchemeHttps, $"{own}"));
        var address = $"See the cluster at {(security.HasHttps && !security.HasStatusView ? secure : plain)}";
        if (!security.HasLoginLinks) return [address];
        if (!options.PrintsLoginLink || security.Folder?.ReadRootToken() is not { } root)
            return [address, $"Log in at {secure} with a token, or with the link that raft token link prints."];
        return
        [
            address,
            $"Log in at {logins.CreateLink(secure, root).Url}",
            $"The login link works once, within {Logins.LinkLife.TotalMinutes} minutes. raft token link prints a new one.",
        ];
    }
}
