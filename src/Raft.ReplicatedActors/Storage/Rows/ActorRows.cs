using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage.Rows;

/// <summary>The stored collections of one actor.</summary>
/// <param name="Collections">They never change.</param>
internal sealed record ActorRows(IReadOnlyList<CollectionSize> Collections)
{
    /// <summary>For a state that is not applied yet, or no longer current: how its rows differ from the stored ones.</summary>
    public RowOverlay? Overlay { get; init; }

    public long Bytes => Collections.Sum(collection => collection.Bytes);
}
