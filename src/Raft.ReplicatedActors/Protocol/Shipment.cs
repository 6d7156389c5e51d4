namespace Raft.ReplicatedActors.Protocol;

/// <summary>Slots that have left their group, on their way to the next one.</summary>
/// <param name="Source">The group that they have left.</param>
/// <param name="Version">Its version.</param>
/// <param name="Move">The slots and their target.</param>
/// <param name="Cargo">What moves with them.</param>
/// <param name="IsWanted">Whether this process still leads the source; from any thread.</param>
internal sealed record Shipment(int Source, int Version, SlotMove Move, ReadOnlyMemory<byte> Cargo, Func<bool> IsWanted);
