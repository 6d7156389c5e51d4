using System.Text.RegularExpressions;

namespace Raft.Actors.Inspection;

/// <summary>The journals that a node has used in its data folder. They show whether its settings lead to its data.</summary>
internal sealed class JournalNames(string folder, IEnumerable<string> persistenceIds, string node)
{
    private readonly string _node = node;
    private readonly string? _first = persistenceIds.Min(StringComparer.Ordinal);
    private readonly Match[] _names = [.. persistenceIds.Order(StringComparer.Ordinal)
        .Select(id => Regex.Match(id, $"^(?:([^/]+)/|raft-)(.+)[-/]{Regex.Escape(node)}$")).Where(name => name.Success)];

    /// <summary>The groups of the journals, in order.</summary>
    public string[] Groups => [.. _names.Select(GroupOf).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Returns a sentence if the node has no journal in the clusters, and warns if a group has several.</summary>
    /// <param name="clusters">The node's values of <c>raft.journal-cluster</c>, each empty if it is not set.</param>
    /// <param name="setting">What the user calls that setting.</param>
    /// <param name="warn">Receives the warning.</param>
    public string? WhyOverlooked(IEnumerable<string> clusters, string setting, Action<string> warn)
    {
        if (_names is [] && _first is not null)
            return $"{folder} has the journal {_first} of another node, and none of {_node}. Start each node with its own "
                + "folder; a restored one belongs to the first of --members.";
        if (_names is [var first, ..] && !clusters.Intersect(_names.Select(name => name.Groups[1].Value)).Any())
            return $"{folder} has the journal {first}, which this node would overlook. To keep its data, "
                + (first.Groups[1].Success ? $"set {setting} to {first.Groups[1]}" : $"remove {setting}")
                + "; or to begin empty, move the folder away.";
        if (_names.GroupBy(GroupOf).FirstOrDefault(names => names.Count() > 1) is { } twins)
            warn($"{folder} has the journals {string.Join(" and ", twins)}. Only the one that {setting} chooses is used.");
        return null;
    }

    private static string GroupOf(Match name) => name.Groups[2].Value;
}
