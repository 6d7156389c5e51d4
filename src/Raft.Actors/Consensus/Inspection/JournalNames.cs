using System.Text.RegularExpressions;

namespace Raft.Actors.Inspection;

/// <summary>The journals of a node among some names. They show whether its settings lead to its data.</summary>
internal sealed class JournalNames(string folder, IEnumerable<string> persistenceIds, string node)
{
    private readonly string _node = node;
    private readonly string? _first = persistenceIds.Min(StringComparer.Ordinal);

    /// <summary>The node's journals, in order.</summary>
    public NamedJournal[] All { get; } =
    [
        .. from id in persistenceIds.Order(StringComparer.Ordinal)
           let name = Regex.Match(id, $"^(?:([^/]+)/|raft-)([^/]+)[-/]{Regex.Escape(node)}$")
           where name.Success
           select new NamedJournal(id, name.Groups[1].Value, name.Groups[2].Value),
    ];

    /// <summary>The groups of the journals, in order.</summary>
    public string[] Groups => [.. All.Select(journal => journal.Group).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Returns a sentence if the folder is another node's, or has a group only under another cluster's name.</summary>
    /// <param name="clusterOf">
    /// Returns a group's <c>raft.journal-cluster</c>: empty if it is not set, and null if the program lacks the group.
    /// </param>
    /// <param name="setting">What the user calls that setting.</param>
    public string? WhyOverlooked(Func<string, string?> clusterOf, string setting)
    {
        if (All is [] && _first is not null)
            return $"{folder} has the journal {_first} of another node, and none of {_node}. Start each node with its own "
                + "folder; a restored one belongs to the first of --members.";
        return All.GroupBy(journal => journal.Group)
            .FirstOrDefault(group => clusterOf(group.Key) is { } own && group.All(journal => journal.Cluster != own))
            ?.First() is { } first
            ? $"{folder} has the journal {first.Name}, which this node would overlook. To keep its data, "
                + (first.Cluster.Length > 0 ? $"set {setting} to {first.Cluster}" : $"remove {setting}")
                + "; or to begin empty, move the folder away."
            : null;
    }
}

/// <summary>A journal, as its name describes it.</summary>
/// <param name="Name">Its persistence id.</param>
/// <param name="Cluster">Its <c>raft.journal-cluster</c>; empty for none.</param>
/// <param name="Group">The id of its group.</param>
internal sealed record NamedJournal(string Name, string Cluster, string Group);
