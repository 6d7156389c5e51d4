using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Actor.Setup;

namespace Raft.Actors.Configuration;

/// <summary>
/// What advice calls the settings of a process. The defaults are for <c>WithRaft</c>; <c>UseRaft</c> and the programs give their
/// ActorSystem their own, so that no path to a message can leave them out.
/// </summary>
internal sealed partial record SettingNames
{
    public static SettingNames Default { get; } = new();

    public string NodeId { get; init; } = "RaftOptions.NodeId";

    public string Members { get; init; } = "RaftOptions.Members";

    public string ElectionTimeoutMin { get; init; } = "RaftOptions.ElectionTimeoutMin";

    public string ElectionTimeoutMax { get; init; } = "RaftOptions.ElectionTimeoutMax";

    public string HeartbeatInterval { get; init; } = "RaftOptions.HeartbeatInterval";

    public string MaxWatches { get; init; } = "RaftEndpointOptions.MaxWatches";

    public string Hosts { get; init; } = "RaftEndpointOptions.Hosts";

    public string Seeds { get; init; } = "akka.cluster.seed-nodes";

    public string Remote { get; init; } = "Akka.Remote address";

    /// <summary>What sets the address of another process, and what tells this one about it.</summary>
    public string Addresses { get; init; } = "its address, and the members or seed nodes here";

    public string Data { get; init; } = "journal folder";

    public string Database { get; init; } = "the connection string of WithPostgresJournal";

    public string JournalCluster { get; init; } = "RaftOptions.JournalCluster";

    public string Certificates { get; init; } = "folder of WithRaftTls";

    /// <summary>What turns TLS on.</summary>
    public string Tls { get; init; } = "WithRaftTls";

    public string SignLog { get; init; } = "the option SignLog of WithRaftTls";

    /// <summary>How a process runs that strangers can reach, as the end of a sentence about it.</summary>
    public string Insecure { get; init; } = "listens on a network without TLS";

    /// <summary>What to start such a process with.</summary>
    public string Secure { get; init; } = "WithRaftTls";

    /// <summary>What creates certificates.</summary>
    public string Issuer { get; init; } = "raft cert";

    /// <summary>Returns the command that issues a certificate, given its cluster and its holder, such as "node n1".</summary>
    public Func<string, string, string> IssueCommand { get; init; } = static (cluster, holder) =>
        $"{(cluster == "raft" ? "" : $"RAFT_CLUSTER={cluster} ")}raft cert {holder}";

    /// <summary>Returns the name of a key of <c>reference.conf</c>; null if the reader sets those in HOCON.</summary>
    public Func<string, string>? OfKey { get; init; }

    public static SettingNames Of(ActorSystem system) =>
        system.Settings.Setup.Get<NamesSetup>() is { HasValue: true } setup ? setup.Value.Names : Default;

    /// <summary>Returns what gives an ActorSystem these names.</summary>
    public Setup AsSetup() => new NamesSetup(this);

    /// <summary>Returns a text with its keys of <c>reference.conf</c> as the reader sets them.</summary>
    public string Spell(string text) => OfKey is null
        ? text
        : Key().Replace(text, key => Setting.All.Any(one => one.Key == key.Value) ? OfKey(key.Value) : key.Value);

    [GeneratedRegex(@"(?<![\w./\\-])raft(?:\.[\w-]+)+")]
    private static partial Regex Key();

    private sealed class NamesSetup(SettingNames names) : Setup
    {
        public SettingNames Names => names;
    }
}
