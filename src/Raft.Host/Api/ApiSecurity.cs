using System.Globalization;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Logging;
using Raft.Programs.Security;

namespace Raft.Host.Api;

/// <summary>
/// How a process protects its HTTP API (docs/design/security.md). By default every listener needs tokens, and
/// one on a network also has HTTPS and limits.
/// </summary>
internal sealed record ApiSecurity
{
    private const int DefaultRate = 20_000;
    private const int DefaultConnections = 1024;

    public bool HasHttps { get; init; }

    public bool RequiresTokens { get; init; }

    /// <summary>Whether plain HTTP on the port with HTTPS gets the status view, without a token.</summary>
    public bool HasStatusView { get; init; }

    /// <summary>The folder of the certificates; null if the process has none.</summary>
    public CertificateFolder? Folder => Root.Certificates;

    public RootToken Root { get; init; } = new();

    /// <summary>Whether the audit trail has the writes of keys, too.</summary>
    public bool AuditsWrites { get; init; }

    /// <summary>Requests per second for each token, or for each address without one; 0 for no limit.</summary>
    public int MaxRate { get; init; }

    /// <summary>Connections from one address; 0 for no limit.</summary>
    public int MaxConnections { get; init; }

    /// <summary>A second listener, for metrics and health without a token; null for none.</summary>
    public HostPort? Monitoring { get; init; }

    public bool MonitoringHasHttps { get; init; }

    /// <summary>What strangers can do, as a clause; null if they can do nothing.</summary>
    public string? Exposure { get; init; }

    /// <summary>What operators must know if strangers can do something; otherwise null.</summary>
    public string? Warning => Exposure is null ? null : $"RAFT_INSECURE is set: {Exposure}.";

    /// <exception cref="BadVariableException">A value is invalid, or the values contradict each other.</exception>
    public static ApiSecurity Read(Variables variables, HostPort http, PeerSecurity peers)
    {
        var (wantsHttps, isOnNetwork) = (variables.Flag("RAFT_HTTPS"), !http.IsLoopback);
        var folder = peers.Folder is { } path ? new CertificateFolder(path) : null;
        var hasHttps = wantsHttps ?? (isOnNetwork && folder is not null);
        var requiresTokens = variables.Flag("RAFT_REQUIRE_TOKENS") ?? true;
        if (folder is null && hasHttps)
            throw new BadVariableException("RAFT_HTTPS needs RAFT_CERTS. Create its files with raft cert.");
        var auditsWrites = variables.Flag("RAFT_AUDIT_WRITES") ?? false;
        if (auditsWrites && !requiresTokens)
            throw new BadVariableException("RAFT_AUDIT_WRITES needs to know who writes. Set RAFT_REQUIRE_TOKENS=1.");

        var monitoring = variables.Parse("RAFT_HTTP_MONITORING", HostPort.Parse);
        var monitoringHasHttps = monitoring is { IsLoopback: false } && (wantsHttps ?? folder is not null);
        return new ApiSecurity
        {
            HasHttps = hasHttps,
            RequiresTokens = requiresTokens,
            HasStatusView = (variables.Flag("RAFT_STATUS_VIEW") ?? false) && hasHttps,
            Root = new RootToken(variables.Path("RAFT_ROOT_TOKEN_FILE"), folder),
            AuditsWrites = auditsWrites,
            MaxRate = variables.Parse("RAFT_HTTP_MAX_RATE", Limit) ?? (isOnNetwork ? DefaultRate : 0),
            MaxConnections = variables.Parse("RAFT_HTTP_MAX_CONNECTIONS", Limit) ?? (isOnNetwork ? DefaultConnections : 0),
            Monitoring = monitoring,
            MonitoringHasHttps = monitoringHasHttps,
            Exposure = isOnNetwork && !requiresTokens ? $"whoever reaches {http} can read and change all data"
                : isOnNetwork && !hasHttps ? $"tokens and data travel to {http} without TLS"
                : monitoring is { IsLoopback: false } && !monitoringHasHttps ? $"metrics travel from {monitoring} without TLS"
                : null,
        };
    }

    /// <summary>Checks that the process may and can listen, before it starts anything.</summary>
    /// <exception cref="StartupException">An address can't be used, or needs protection.</exception>
    public void RequireListeners(HostPort http, PeerSecurity peers)
    {
        Listening.RequireHttp(http);
        if (Monitoring is not null) Listening.RequireHttp(Monitoring);
        if (Warning is null) return;
        if (!peers.AllowsInsecure)
            throw new BadVariableException(
                $"With these settings, {Exposure}. "
                + (Folder is null ? "Run raft cert and set RAFT_CERTS" : "Leave RAFT_HTTPS and RAFT_REQUIRE_TOKENS on")
                + ", or let HTTP listen on 127.0.0.1; or set RAFT_INSECURE=1 if you trust the network.");
        ProgramLog.Warn(Warning);
    }

    private static int? Limit(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit)
        ? limit
        : throw new FormatException($"'{text}' is not a whole number. Use 0 for no limit.");
}
