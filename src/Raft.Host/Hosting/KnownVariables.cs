using System.Collections;
using System.Text.RegularExpressions;
using Raft.Actors.Compatibility;
using Raft.Actors.Configuration;
using Raft.Programs.Logging;

namespace Raft.Host.Hosting;

/// <summary>The variables that the programs know, to warn of misspelled ones.</summary>
internal static partial class KnownVariables
{
    /// <summary>The variables that are not settings of <see cref="RaftKeys"/>.</summary>
    public static IReadOnlyList<string> Named { get; } =
    [
        "RAFT_API_BASE_PATH", "RAFT_API_CONTACT_EMAIL", "RAFT_API_CONTACT_NAME", "RAFT_API_CONTACT_URL", "RAFT_API_DESCRIPTION",
        "RAFT_API_DOCS", "RAFT_API_OPENAPI", "RAFT_API_PREFIX", "RAFT_API_TITLE", "RAFT_API_VERSION", "RAFT_CLUSTER", "RAFT_DATA",
        "RAFT_HOOK_TIMEOUT", "RAFT_HTTP", "RAFT_HTTP_HOSTS", "RAFT_JOURNAL", "RAFT_JOURNAL_CONNECTION", "RAFT_LOG_FORMAT",
        "RAFT_LOG_LEVEL", "RAFT_NODE", "RAFT_ON_FOLLOWER", "RAFT_ON_LEADER", "RAFT_REMOTE", "RAFT_REMOTE_BIND", "RAFT_SEED_NODES",
        "RAFT_CERTS", "RAFT_CERTS_AUTO", "RAFT_INSECURE", "RAFT_HTTPS", "RAFT_REQUIRE_TOKENS", "RAFT_TOKEN", "RAFT_AUDIT_WRITES",
        "RAFT_HTTP_MONITORING", "RAFT_HTTP_MAX_RATE", "RAFT_HTTP_MAX_CONNECTIONS", "RAFT_SIGN_LOG", "RAFT_STATUS_VIEW",
        "RAFT_HTTP_PUBLISHED", "RAFT_HTTP_MAX_WATCHES", "RAFT_TOKEN_FILE", "RAFT_ROOT_TOKEN_FILE",
        "RAFT_BACKUP_TO", "RAFT_BACKUP_KEY", "RAFT_BACKUP_EVERY", "RAFT_BACKUP_KEEP", "RAFT_BACKUP_RESTORE_IF_EMPTY",
    ];

    /// <summary>All known variables.</summary>
    public static IEnumerable<string> All => Named.Concat(RaftKeys.All.Keys.Select(RaftKeys.VariableOf));

    /// <summary>Warns of unknown variables of this process.</summary>
    public static void WarnOfOthers()
    {
        var names = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(variable => (string)variable.Key);
        foreach (var warning in Warnings(names)) ProgramLog.Warn(warning);
    }

    /// <summary>Returns a warning for each variable that resembles a known one but is not one.</summary>
    public static IEnumerable<string> Warnings(IEnumerable<string> names) =>
        from name in names
        where name.StartsWith("RAFT_", StringComparison.OrdinalIgnoreCase)
            && !IsOfKubernetes().IsMatch(name)
            && !All.Contains(name)
            && name != RaftKeys.VariableOf(Former.VolatileKey)
        let nearest = All.MinBy(known => Spelling.Distance(name.ToUpperInvariant(), known))
        orderby name
        select $"Ignoring the unknown variable {name}. Did you mean {nearest}?";

    /// <summary>Matches the variables that Kubernetes sets for a service with the name raft.</summary>
    [GeneratedRegex(@"\ARAFT_(?:PORT|SERVICE)(?:_|\z)")]
    private static partial Regex IsOfKubernetes();
}
