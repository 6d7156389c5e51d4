namespace Raft.ReplicatedActors.Slots;

/// <summary>How the slots, to which the names of actors hash, are spread over the groups.</summary>
/// <param name="Groups">The groups, in the order of their numbers.</param>
/// <param name="Moves">The moves under way.</param>
/// <param name="IsSpread">Whether each slot is in one group, and each of these groups has its share.</param>
/// <param name="Obstacle">Why the newest attempt to add a group or to move slots has failed, as a sentence; or null.</param>
public sealed record SlotsStatus(
    IReadOnlyList<GroupShare> Groups, IReadOnlyList<MovingSlots> Moves, bool IsSpread, string? Obstacle);

/// <summary>The slots of a group.</summary>
/// <param name="Group">The name of the Raft group.</param>
/// <param name="Slots">The number of its slots.</param>
public sealed record GroupShare(string Group, int Slots);

/// <summary>Slots that have left a group, and are not yet known to have arrived.</summary>
/// <param name="Source">The group that they have left.</param>
/// <param name="Target">The group that gets them.</param>
/// <param name="Slots">Their number.</param>
public sealed record MovingSlots(string Source, string Target, int Slots);
