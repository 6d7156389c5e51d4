namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>How much one move takes along. Its slots wait for as long as that is copied.</summary>
/// <param name="Bytes">The size of the actors and their events.</param>
/// <param name="Actors">The number of actors.</param>
/// <param name="SlotBytes">A larger slot moves alone, up to this size; beyond it, the slot stays.</param>
/// <param name="IndexedActors">The number of keys that the leader reads into memory at a time, unless one slot has more.</param>
internal sealed record MoveLimits(int Bytes, int Actors, int SlotBytes, int IndexedActors)
{
    public static MoveLimits Default { get; } = new(1 << 20, 4096, 256 << 20, 250_000);
}
