namespace Raft.ReplicatedActors.Slots;

/// <summary>Says how many groups a service needs, and which slots move next. Pure.</summary>
internal static class SlotPlanner
{
    /// <summary>Returns the number of groups: one for each process, within the limit, and none fewer than there are.</summary>
    /// <param name="groups">The groups that exist.</param>
    /// <param name="processes">The processes that can hold replicas.</param>
    /// <param name="maxGroups">The number up to which groups are added.</param>
    public static int GroupsWanted(int groups, int processes, int maxGroups) => Math.Max(groups, Math.Min(processes, maxGroups));

    /// <summary>
    /// Returns the next move: from a group with more than its share to a later one with less, so no slot moves twice. The
    /// earliest group is filled first. Then, if groups are added halfway, no group lacks slots that only later ones could give.
    /// </summary>
    /// <param name="slots">The number of slots of each group.</param>
    /// <returns>Null if nothing is left to move.</returns>
    public static PlannedMove? Next(IReadOnlyList<int> slots)
    {
        var (share, larger) = Math.DivRem(slots.Sum(), slots.Count);
        int SurplusOf(int group) => slots[group] - share - (group < larger ? 1 : 0);

        var source = Enumerable.Range(0, slots.Count).FirstOrDefault(group => SurplusOf(group) > 0, slots.Count);
        for (var target = source + 1; target < slots.Count; target++)
        {
            if (SurplusOf(target) < 0) return new PlannedMove(source, target, Math.Min(SurplusOf(source), -SurplusOf(target)));
        }

        return null;
    }
}

/// <summary>Slots that shall move. The source takes as many steps for them as their size needs.</summary>
/// <param name="Source">The group that has them.</param>
/// <param name="Target">The group that gets them.</param>
/// <param name="Slots">Their number.</param>
internal readonly record struct PlannedMove(int Source, int Target, int Slots);
