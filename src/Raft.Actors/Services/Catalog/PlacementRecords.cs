using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>Where the replicas of a group are. The group's own log decides who votes, and this follows it.</summary>
/// <param name="Voters">The voters.</param>
/// <param name="Version">Log index of the command that wrote this.</param>
internal sealed record GroupPlacement(IReadOnlyList<string> Voters, long Version = 0)
{
    /// <summary>The group's cluster; null until it has had a leader.</summary>
    public string? Cluster { get; init; }

    /// <summary>The move that is under way; null if there is none.</summary>
    public ReplicaMove? Move { get; init; }

    /// <summary>Above which the survivor of a recovery begins; null unless an operator has said so.</summary>
    public HistoryFloor? Floor { get; init; }

    /// <summary>Returns <see cref="Cluster"/> as an id.</summary>
    public ClusterId? ClusterId() => Cluster is null ? null : new ClusterId(Cluster);

    /// <summary>Returns whether a process runs a node of the group.</summary>
    public bool Includes(string node) => Voters.Contains(node) || Move?.To == node;
}

/// <summary>One change of a group's voters.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="From">The process that loses its replica; null if the group gains one.</param>
/// <param name="To">The process that gets a replica; null if the group loses one.</param>
/// <param name="Reason">Why, as a clause.</param>
internal sealed record ReplicaMove(string Group, string? From, string? To, string Reason)
{
    /// <summary>Returns the voters of the group after the move.</summary>
    public IReadOnlyList<string> After(IEnumerable<string> voters) =>
        [.. voters.Where(voter => voter != From && voter != To).Concat(To is null ? [] : [To])];
}

/// <summary>What placement knows besides the groups.</summary>
/// <param name="Cluster">The system group's cluster. After a restore or an offline recovery, all placements are void.</param>
/// <param name="Version">Log index of the command that wrote this.</param>
/// <param name="Processes">The processes, ordered by name.</param>
/// <param name="Notes">What the owners of sets of groups have noted.</param>
internal sealed record PlacementTable(
    string Cluster, long Version, IReadOnlyList<ProcessEntry> Processes, IReadOnlyList<StoredNote> Notes)
{
    /// <summary>
    /// The note that is not empty once <see cref="Draining.Needed"/> counts; no set can have this name. Release 0.3 accepted
    /// every drain, so the entries before it must be applied in that way.
    /// </summary>
    public const string DrainsNote = "(drains)";

    /// <summary>Returns whether <see cref="Draining.Needed"/> counts.</summary>
    public bool ChecksDrains() => Notes.Any(note => note is { Name: DrainsNote, Bytes.IsEmpty: false });

    /// <summary>Returns a process; null if it is unknown.</summary>
    public ProcessEntry? Find(string node) => Processes.FirstOrDefault(process => process.Node == node);
}

/// <summary>A process, as the planner last found it.</summary>
/// <param name="Node">The name of its nodes.</param>
/// <param name="Zone">Its zone; empty for none.</param>
/// <param name="Machine">Its machine; empty if that is unknown.</param>
internal sealed record ProcessEntry(string Node, string Zone, string Machine)
{
    /// <summary>Whether an operator wants it to have no replicas.</summary>
    public bool IsDrained { get; init; }

    /// <summary>Whether it was told to stop, and waited for its replicas to move when it last answered.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>Whether it has been silent for <c>raft.rebuild-after</c>.</summary>
    public bool IsDead { get; init; }

    /// <summary>Returns whether it may get replicas.</summary>
    public bool Stays() => !IsDrained && !IsLeaving && !IsDead;
}

/// <param name="Name">The name of a set of groups.</param>
/// <param name="Version">Log index of the command that wrote the note; in a command, that of the note that it replaces.</param>
/// <param name="Bytes">The note.</param>
internal sealed record StoredNote(string Name, long Version, ReadOnlyMemory<byte> Bytes);

/// <summary>A command of placement: exactly one property is set.</summary>
internal sealed record PlacementCommand
{
    /// <summary>Begins placement in this cluster of the system group, unless it has begun.</summary>
    public string? Begin { get; init; }

    /// <summary>Adds or updates a process. Whether it is drained stays as it is.</summary>
    public ProcessEntry? Process { get; init; }

    /// <summary>Forgets the process with this name, unless it has replicas.</summary>
    public string? Forget { get; init; }

    /// <summary>Drains a process, or ends that.</summary>
    public Draining? Drain { get; init; }

    /// <summary>Replaces the placement of a group.</summary>
    public Placing? Place { get; init; }

    /// <summary>Drops the group with this <see cref="CatalogEntry.Created"/>, unless it has had a leader.</summary>
    public long? DropUnformed { get; init; }

    /// <summary>Drops the group with this <see cref="CatalogEntry.Created"/>, which the program no longer has.</summary>
    public long? DropUnused { get; init; }

    /// <summary>Replaces a note, unless another command has done so.</summary>
    public StoredNote? Note { get; init; }

    /// <summary>Changes nothing. With its entry, each journal records that the entries before it are committed.</summary>
    public bool IsSeal { get; init; }
}

/// <param name="Node">The process.</param>
/// <param name="IsDrained">Whether it is to have no replicas.</param>
internal sealed record Draining(string Node, bool IsDrained)
{
    /// <summary>The drain is refused if fewer other processes stay; 0 in the commands of release 0.3.</summary>
    public int Needed { get; init; }
}

/// <param name="Created">Identifies the group.</param>
/// <param name="Placement">The new placement, with the version of the one that it replaces, or 0 for none.</param>
internal sealed record Placing(long Created, GroupPlacement Placement);
