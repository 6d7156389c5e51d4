namespace Raft.ReplicatedActors.Inspection;

/// <summary>A page of a list of actors.</summary>
/// <param name="Actors">The actors, ordered by their names in ordinal order.</param>
/// <param name="Next">The name after which the next page starts; null if this is the last page.</param>
public sealed record ActorPage(IReadOnlyList<ListedActor> Actors, string? Next)
{
    /// <summary>The groups that this page lacks. Empty without <see cref="ActorInspector.WithPartialLists"/>.</summary>
    public IReadOnlyList<string> SilentGroups { get; init; } = [];
}

/// <summary>An actor in a list.</summary>
/// <param name="Name">The actor's name.</param>
/// <param name="Group">The Raft group that hosts the actor.</param>
/// <param name="Bytes">The size of its state in bytes.</param>
public sealed record ListedActor(string Name, string Group, long Bytes);
