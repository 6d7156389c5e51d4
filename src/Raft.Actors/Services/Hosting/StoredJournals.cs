using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>Finds the journals that a node has before it starts, and refuses names with which it would overlook them.</summary>
internal sealed class StoredJournals
{
    private const string ClusterKey = "raft.journal-cluster";

    private readonly ActorSystem _system;
    private readonly IReportingJournal _journal;
    private readonly Config[] _groups;

    /// <summary>The <c>raft.journal-cluster</c> of each group of the program; empty if it is not set.</summary>
    private readonly Dictionary<string, string> _clusters = [];

    private StoredJournals(ActorSystem system, IReportingJournal journal, Config[] groups, string node)
    {
        (_system, _journal, _groups, Node) = (system, journal, groups, new NodeId(node));
        foreach (var group in groups) _clusters[group.GetString("raft.group")] = group.GetString(ClusterKey, "");
    }

    public NodeId Node { get; }

    private JournalNames InFolder => new(JournalSetup.FolderOf(_system) ?? "", _journal.Names, Node.Value);

    /// <summary>Returns null for a journal that can't be listed, and without a valid node id, which the groups refuse.</summary>
    /// <exception cref="RaftConfigurationException">The journal can't be opened.</exception>
    public static StoredJournals? Of(ActorSystem system, RaftSetup program)
    {
        if (program.Groups.Count == 0 || JournalSetup.JournalOf(system) is not { } journal) return null;
        Config[] groups = [.. program.Groups.Select(group => RaftConfig.ForGroup(system.Settings.Config, group.Id))];
        var node = groups[0].GetString("raft.node-id", "");
        return NameRule.IsValid(node) ? new StoredJournals(system, journal, groups, node) : null;
    }

    /// <summary>Returns a refusal with the keys that it advises as a host spells them.</summary>
    public static string Reword(string refusal, Func<string, string> nameOf) => Regex.Replace(
        refusal, @"\braft\.((unused|empty)-groups|(new-)?journal-cluster|placement|members)(?![\w-])", key => nameOf(key.Value));

    /// <summary>Returns the values of a key for the program's groups.</summary>
    public IEnumerable<string> ValuesOf(string key) => _groups.Select(group => group.GetString(key, "")).Distinct();

    /// <exception cref="RaftConfigurationException">The node has another name than its data, or its cluster has.</exception>
    public void RequireOwnNames()
    {
        var used = InFolder;
        var why = used.WhyOverlooked(_clusters.GetValueOrDefault, ClusterKey)
            ?? (used.All is [] ? _clusters.Values.Distinct().Select(WhyNotNew).FirstOrDefault(one => one is not null) : null);
        if (why is not null) throw new RaftConfigurationException(why);

        // An earlier release has let the node start under both names, and only the operator knows which one has the data.
        if (used.All.GroupBy(journal => journal.Group).FirstOrDefault(twins => twins.Count() > 1) is { } both)
            Logging.GetLogger(_system, typeof(StoredJournals)).Warning(
                "{Node} has the journals {Journals}. Only the one that raft.journal-cluster chooses is used.",
                Node, string.Join(" and ", both.Select(journal => journal.Name)));
    }

    /// <summary>Returns the journals with the node's name. One may be that of a node whose name ends in the same way.</summary>
    /// <exception cref="RaftConfigurationException">The database can't be read.</exception>
    public NamedJournal[] List()
    {
        var clusters = _clusters.Values.Union(InFolder.All.Select(journal => journal.Cluster));
        return new JournalNames("", [.. clusters.SelectMany(Of)], Node.Value).All;
    }

    /// <summary>A new folder knows nothing, so the database has to tell whether the service has been there.</summary>
    private string? WhyNotNew(string cluster)
    {
        if (Of(cluster) is [var first, ..] own)
        {
            string[] nodes = [.. _groups.SelectMany(MembersOf)];
            return nodes is [] || nodes.Append(Node.Value).Distinct().Any(node => new JournalNames("", own, node).All is not [])
                ? null
                : $"The database has the journal {first}, and none of any node in raft.members, so they would begin empty. "
                    + "Correct their names; or for a further cluster, set raft.journal-cluster and raft.new-journal-cluster.";
        }

        var all = _journal.StoredWith("");
        if (all.FirstOrDefault(name => !IsSetAside(name)) is not { } other || all.Any(name => ClusterOf(name) == cluster)
            || (cluster.Length > 0 && ValuesOf("raft.new-journal-cluster").Contains(cluster)))
            return null;
        var (keep, name) = (ClusterOf(other) is { Length: > 0 } its ? $"set {ClusterKey} to {its}" : $"remove {ClusterKey}",
            cluster.Length > 0 ? $"raft.new-journal-cluster to {cluster}" : "that key and raft.new-journal-cluster to a name");
        return $"The database has the journal {other}, and none of this cluster, which would begin empty. If that is its data, "
            + $"{keep}. If this is a further cluster, set {name} for its first start.";
    }

    private string[] Of(string cluster) =>
        [.. _journal.StoredWith(cluster.Length > 0 ? $"{cluster}/" : "raft-")
            .Where(name => !IsSetAside(name) && ClusterOf(name) == cluster)];

    private static IEnumerable<string> MembersOf(Config group) =>
        new SettingsReader(group).Members("raft.members").Select(member => member.Id.Value);

    /// <summary>A restore or a recovery puts a further part before the names of the journals that it replaces.</summary>
    private static bool IsSetAside(string name) => name.AsSpan().Count('/') % 2 == 1;

    private static string ClusterOf(string name) => name.Split('/') is [.., var cluster, _, _] ? cluster : "";
}
