using System.Text.Json.Serialization;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>A group that was created at run time, as the system group knows it.</summary>
/// <param name="Name">The group's name. A group that is created later can have it again.</param>
/// <param name="Kind">The kind of its state machine.</param>
/// <param name="Created">Log index of the command that created the group. It is part of everything that the group stores.</param>
/// <param name="Members">The members that bootstrap the group, as <c>n1=host:port</c>. Later only the group's log counts.</param>
/// <param name="Hosts">The nodes that may have a journal of the group.</param>
/// <param name="IsDropped">Whether the group was dropped. The entry remains until all hosts have deleted their journals.</param>
internal sealed record CatalogEntry(
    string Name, string Kind, long Created, IReadOnlyList<string> Members, IReadOnlyList<string> Hosts, bool IsDropped = false)
{
    /// <summary>The longest name. The group's id has the log index, too, and is no longer than other ids.</summary>
    public const int MaxName = 40;

    /// <summary>
    /// Among the hosts of a group that has had a leader; no node can have this name. Earlier versions would refuse a command of
    /// its own for that, and drop a property from their snapshots, so their catalogues would differ.
    /// </summary>
    public const string FormedMark = "(formed)";

    /// <summary>Whether the program names the group, which placement has recorded. Its id is then its name.</summary>
    public bool IsOfProgram { get; init; }

    /// <summary>Where its replicas are; null without placement, and until the planner has found them.</summary>
    public GroupPlacement? Placement { get; init; }

    /// <summary>Whether the group has had a leader. Then no node bootstraps it again.</summary>
    [JsonIgnore]
    public bool IsFormed => Hosts.Contains(FormedMark);

    /// <summary>Whether the program needs it: it names the group, or its set. Only such kinds have a space.</summary>
    [JsonIgnore]
    public bool BelongsToProgram => Kind.Contains(' ', StringComparison.Ordinal);

    /// <summary>Whether the group is one of a set, such as the groups of the replicated actors.</summary>
    [JsonIgnore]
    public bool IsOfSet => Kind.StartsWith(KindOfSet(""), StringComparison.Ordinal);

    /// <summary>The name under which the group's nodes run. No other group ever gets it.</summary>
    [JsonIgnore]
    public GroupId Id => new(IsOfProgram ? Name : $"{Name}.{Created}");

    /// <summary>Returns the kind of the groups of a set.</summary>
    public static string KindOfSet(string set) => $"set {set}";

    /// <summary>Whether a group can have this name.</summary>
    public static bool IsName(string name) => name.Length <= MaxName && NameRule.IsValid(name);

    /// <exception cref="GroupRefusedException">No group can have this name.</exception>
    public static void RequireName(string name)
    {
        if (!IsName(name))
            throw new GroupRefusedException(
                $"'{name}' is not a valid name for a group: use 1 to {MaxName} letters, digits, dots, dashes and underscores.");
    }

    /// <summary>Whether a node may have a journal of the group.</summary>
    public bool IsHostedBy(NodeId node) => Hosts.Contains(node.Value);
}
