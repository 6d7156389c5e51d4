using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Slots;

/// <summary>How the slots, to which the names of actors hash, are spread over the groups.</summary>
/// <param name="Groups">The groups, in the order of their numbers.</param>
/// <param name="Moves">The moves under way.</param>
/// <param name="IsSpread">Whether each slot is in one group, and each of these groups has its share.</param>
/// <param name="Obstacle">The same as <see cref="BlockedReason"/>.</param>
public sealed record SlotsStatus(
    IReadOnlyList<GroupShare> Groups, IReadOnlyList<MovingSlots> Moves, bool IsSpread, string? Obstacle)
{
    /// <summary>Why no group can be added or no slot can move now, as sentences; or null.</summary>
    public string? BlockedReason => Obstacle;

    /// <summary>
    /// The groups that did not answer. Their slots are those that the planner last published, their moves are missing, and
    /// <see cref="IsSpread"/> is false.
    /// </summary>
    public IReadOnlyList<string> SilentGroups { get; init; } = [];

    internal static SlotsStatus Of(int firstGroups, GroupSlots?[] answers, SlotsNote note, Func<int, string> nameOf)
    {
        var census = new SlotCensus(firstGroups, [.. answers.Select(one => one ?? new GroupSlots { Owners = note.Owners })]);
        string[] silent = [.. answers.Index().Where(group => group.Item is null).Select(group => nameOf(group.Index))];
        MovingSlots[] moves =
        [
            .. census.Groups.Index().Where(group => group.Item.Outgoing is not null).Select(group => new MovingSlots(
                nameOf(group.Index), nameOf(group.Item.Outgoing.Target), SlotRange.Of(group.Item.Outgoing.Slots).Count)),
        ];
        var obstacle = silent.Length == 0 ? note.Obstacle : $"No leader of {string.Join(", ", silent)} answers. {note.Obstacle}";
        return new SlotsStatus(
            [.. census.Counts.Select((slots, group) => new GroupShare(nameOf(group), slots))],
            moves,
            silent.Length + moves.Length == 0 && census.IsWhole && SlotPlanner.Next(census.Counts) is null,
            obstacle.Length > 0 ? obstacle.TrimEnd() : null)
        {
            SilentGroups = silent,
        };
    }
}

/// <summary>The slots of a group.</summary>
/// <param name="Group">The name of the Raft group.</param>
/// <param name="Slots">The number of its slots.</param>
public sealed record GroupShare(string Group, int Slots);

/// <summary>Slots that have left a group, and are not yet known to have arrived.</summary>
/// <param name="Source">The group that they have left.</param>
/// <param name="Target">The group that gets them.</param>
/// <param name="Slots">Their number.</param>
public sealed record MovingSlots(string Source, string Target, int Slots);
