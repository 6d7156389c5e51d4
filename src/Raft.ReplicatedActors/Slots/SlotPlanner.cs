using Raft.Actors.Placement;

namespace Raft.ReplicatedActors.Slots;

/// <summary>Says how many groups a service needs, and which slots move next. Pure.</summary>
internal static class SlotPlanner
{
    /// <summary>
    /// Returns the number of groups, within the limit and none fewer than there are. One group is the cheapest, and enough while
    /// all processes hold it and its leader keeps up. Otherwise each process gets one, or more if they would be too large.
    /// </summary>
    /// <param name="groups">The groups that exist.</param>
    /// <param name="processes">The processes that can hold replicas.</param>
    /// <param name="maxGroups">The number up to which groups are added.</param>
    /// <param name="load">What the groups hold and do.</param>
    /// <param name="splitAtBytes">The average size that the groups should not exceed; 0 for any.</param>
    public static int GroupsWanted(int groups, int processes, int maxGroups, SetLoad load = default, long splitAtBytes = 0)
    {
        var forProcesses = groups > 1 || processes > load.Replicas || load.IsLopsided ? processes : 1;
        var forSize = splitAtBytes == 0 ? 1 : ((load.Bytes - 1) / splitAtBytes) + 1;
        return (int)Math.Max(groups, Math.Min(Math.Max(forProcesses, forSize), maxGroups));
    }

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
