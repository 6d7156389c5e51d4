using System.Text.Json.Serialization;

namespace Raft.Actors.Catalog;

/// <summary>A command of the catalogue: exactly one property is set. All are unset in a command of a newer version.</summary>
internal sealed record CatalogCommand
{
    /// <summary>Creates a group. The same command again changes nothing.</summary>
    public CreateGroup? Create { get; init; }

    /// <summary>Drops the group with this name.</summary>
    public string? Drop { get; init; }

    /// <summary>A node is about to begin a journal of a group.</summary>
    public NodeOfGroup? Begins { get; init; }

    /// <summary>A node has deleted its journal of a group that was dropped, or whose replica has moved away.</summary>
    public NodeOfGroup? Deleted { get; init; }

    /// <summary>Changes where replicas are, or what is known of the processes.</summary>
    public PlacementCommand? Placement { get; init; }
}

/// <param name="Name">The group's name.</param>
/// <param name="Kind">The kind of its state machine.</param>
/// <param name="Members">Its first members, as <c>n1=host:port</c>.</param>
/// <param name="Limit">The command is refused if there are as many groups.</param>
internal sealed record CreateGroup(string Name, string Kind, IReadOnlyList<string> Members, int Limit)
{
    /// <summary>Whether the members are its replicas, and other processes get no node.</summary>
    public bool IsPlaced { get; init; }

    /// <inheritdoc cref="CatalogEntry.IsOfProgram"/>
    public bool IsOfProgram { get; init; }
}

/// <param name="Created">Identifies the group; see <see cref="CatalogEntry.Created"/>.</param>
/// <param name="Node">The node's name.</param>
internal sealed record NodeOfGroup(long Created, string Node);

/// <param name="Entry">The group that the command concerns; null if there is none.</param>
/// <param name="Refused">Why nothing was changed, as a sentence; null if the command was accepted.</param>
internal sealed record CatalogResult(CatalogEntry? Entry, string? Refused = null);

/// <summary>Requests the groups, a page at a time.</summary>
/// <param name="After">Only groups that were created after this log index.</param>
/// <param name="Max">The number of groups to return at most; 0 for a whole page, which earlier versions always return.</param>
internal sealed record CatalogQuery(long After, int Max = 0);

/// <param name="Entries">The groups in the order of their creation, also dropped ones; empty after the last one.</param>
internal sealed record CatalogPage(IReadOnlyList<CatalogEntry> Entries)
{
    /// <summary>In the first page and in a snapshot: what placement knows besides the groups; null without placement.</summary>
    public PlacementTable? Table { get; init; }
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(CatalogCommand))]
[JsonSerializable(typeof(CatalogResult))]
[JsonSerializable(typeof(CatalogQuery))]
[JsonSerializable(typeof(CatalogPage))]
internal sealed partial class CatalogJson : JsonSerializerContext;
