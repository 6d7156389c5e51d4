namespace Raft.ReplicatedActors.Protocol;

/// <summary>Slots that have left their group, on their way to the next one.</summary>
/// <param name="Source">The group that they have left.</param>
/// <param name="Version">Its version.</param>
/// <param name="Move">The slots and their target.</param>
/// <param name="Data">What moves with them.</param>
/// <param name="IsWanted">Whether this process still leads the source; from any thread.</param>
internal sealed record SlotHandoff(int Source, int Version, SlotMove Move, ReadOnlyMemory<byte> Data, Func<bool> IsWanted);
