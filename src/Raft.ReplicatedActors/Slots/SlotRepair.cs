using Google.Protobuf;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Slots;

/// <summary>
/// Repeats the steps of moves that a recovered group lacks, so that each slot has one owner again. The groups may have answered
/// at different times: a step that was not missing after all changes nothing (docs/design/group-recovery.md).
/// </summary>
internal static class SlotRepair
{
    /// <summary>Returns whether a group can trust its slots: it has never given any away, or they were compared since.</summary>
    /// <param name="set">The groups. Without processes, this process has not read the note yet.</param>
    /// <param name="group">The group's number.</param>
    /// <param name="generation">How often it was recovered.</param>
    public static bool IsDone(IGroupSet set, int group, int generation) => generation == 0
        || (set.Processes > 0 && SlotsNote.Parser.ParseFrom(set.Note.Bytes.Span).Generations is var compared
            && (group >= compared.Count || compared[group] >= generation));

    /// <summary>Returns the next step, and the group that takes it; null if none is missing.</summary>
    /// <param name="firstGroups">The number of first groups.</param>
    /// <param name="groups">The slots of each group. None has a handoff under way.</param>
    public static (int Group, MoveStep Step)? Next(int firstGroups, IReadOnlyList<GroupSlots> groups)
    {
        SlotMap[] maps = [.. groups.Select(group => SlotMap.Of(group.Owners))];
        for (var source = 0; source < maps.Length; source++)
        {
            for (var target = Math.Max(source + 1, firstGroups); target < maps.Length; target++)
            {
                // The source has forgotten a handoff. The target, whose actors are newer, ignores the data of the second one.
                var kept = maps[source].SlotsOf(source, firstGroups).SelectMany(maps[target].RunsIn);
                if (kept.FirstOrDefault(run => run.Value > 0).Slots is { Count: > 0 } twice)
                {
                    var begin = new BeginHandoff { Moves = groups[source].Moves, Target = target, Forgotten = twice.ToSpan() };
                    begin.TargetFormat = groups[target].Format;
                    return (source, new MoveStep { Begin = begin });
                }

                // The target has forgotten a handoff, whose data the source has dropped.
                var given = maps[source].SlotsOf(target, firstGroups).SelectMany(maps[target].RunsIn);
                if (given.FirstOrDefault(run => run.Value == 0).Slots is { Count: > 0 } orphans)
                {
                    var empty = new HandoffData { Shared = new SnapshotHeader() }.ToByteString();
                    var part = new HandoffPart { Slots = orphans.ToSpan(), Length = empty.Length, Bytes = empty };
                    return (target, new MoveStep { Part = part });
                }
            }
        }

        return null;
    }
}
