using System.Collections;
using Raft.Actors.Configuration;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>The variables that the programs know. A misspelt one would leave its setting at the default.</summary>
internal static class KnownVariables
{
    private const string ServiceHost = "_SERVICE_HOST";

    /// <summary>What leader scripts and the commands of <c>raft lock</c> get, and what the compose files read.</summary>
    private static readonly string[] OfScripts =
    [
        "RAFT_ROLE", "RAFT_TERM", "RAFT_LEADER_ID", "RAFT_LOCK_NAME", "RAFT_LOCK_KEY", "RAFT_LOCK_LEASE",
        "RAFT_LOCK_FENCING_TOKEN", "RAFT_BIND", "RAFT_PORT", "RAFT_POSTGRES_PASSWORD",
    ];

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
        "RAFT_BACKUP_TO", "RAFT_BACKUP_KEY", "RAFT_BACKUP_OLD_KEY", "RAFT_BACKUP_EVERY", "RAFT_BACKUP_KEEP",
        "RAFT_BACKUP_RESTORE_IF_EMPTY",
        "RAFT_PBM_PORT",
    ];

    /// <summary>All known variables.</summary>
    public static IEnumerable<string> All => Named.Concat(RaftKeys.All.Keys.Select(RaftKeys.VariableOf));

    /// <exception cref="BadVariableException">The process has a variable that was meant for it, and is not read.</exception>
    public static void RefuseOthers()
    {
        var set = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Where(variable => variable.Value is not "");
        if (Problems([.. set.Select(variable => (string)variable.Key)]).FirstOrDefault() is { } why)
            throw new BadVariableException(why);
    }

    /// <summary>Returns a sentence for each variable that begins with <c>RAFT_</c> and means nothing.</summary>
    public static IEnumerable<string> Problems(string[] names) =>
        from name in names
        where name.StartsWith("RAFT_", StringComparison.OrdinalIgnoreCase)
            && !All.Contains(name)
            && !OfScripts.Contains(name)
            && !IsOfKubernetes(name, names)
        let nearest = All.MinBy(known => Spelling.Distance(name.ToUpperInvariant(), known))
        orderby name
        select $"{name} {Spelling.NoSetting(name, $"Did you mean {nearest}? Otherwise remove it, or name it without RAFT_.")}";

    /// <summary>For each service of a namespace, Kubernetes sets NAME_SERVICE_HOST, NAME_SERVICE_PORT… and NAME_PORT….</summary>
    private static bool IsOfKubernetes(string name, string[] names) => names
        .Where(other => other.EndsWith(ServiceHost, StringComparison.Ordinal))
        .Select(other => other[..^ServiceHost.Length])
        .Any(service => name.StartsWith($"{service}_SERVICE_", StringComparison.Ordinal)
            || name.StartsWith($"{service}_PORT", StringComparison.Ordinal));
}
