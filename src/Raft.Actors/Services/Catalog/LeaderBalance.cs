using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>
/// Decides which leadership to transfer next, so that the nodes have equal parts of the groups and of their writes. Each transfer
/// makes the sum of the squares of these parts smaller, so with constant load the transfers end. Pure.
/// </summary>
internal static class LeaderBalance
{
    /// <summary>
    /// The writes per second that cost as much as an idle group: about a thousandth of a core (docs/design/groups.md).
    /// </summary>
    private const double WritesPerLeadership = 20;

    /// <summary>
    /// A group moves only if it is at most this part of the difference. Otherwise it would soon move back, when its load changes.
    /// </summary>
    private const double MaxShare = 0.75;

    /// <summary>Returns the next transfer; null if none is needed, or if this is no time for one.</summary>
    /// <param name="groups">All groups.</param>
    /// <param name="nodes">The nodes that answer, and whether they want to lead.</param>
    /// <param name="tolerance">The difference between two nodes that remains, as a fraction of a node's fair part.</param>
    public static LeaderMove? Next(
        IReadOnlyCollection<LedGroup> groups, IReadOnlyDictionary<NodeId, LeadershipPreference> nodes, double tolerance)
    {
        if (groups.Any(group => group.Leader is null || group.IsChanging || !group.Members.All(nodes.ContainsKey))) return null;
        var parts = groups.SelectMany(group => group.Members).Distinct().ToDictionary(node => node, _ => 0.0);
        foreach (var group in groups) parts[group.Leader!.Value] = parts.GetValueOrDefault(group.Leader.Value) + WeightOf(group);
        var least = tolerance * parts.Values.Sum() / Math.Max(1, parts.Count);
        return
        (
            from led in groups
            where !led.IsFixed
            let @from = led.Leader!.Value
            from to in led.Members
            where to != @from && nodes[to] == nodes.GetValueOrDefault(@from)
            let difference = parts[@from] - parts[to]
            let weight = WeightOf(led)
            where difference >= least && weight <= MaxShare * difference
            orderby weight * (difference - weight) descending, led.Id.Value, to.Value
            select new LeaderMove(led.Id, @from, to)
        ).FirstOrDefault();
    }

    private static double WeightOf(LedGroup group) => 1 + (group.WritesPerSecond / WritesPerLeadership);
}

/// <summary>A group, as far as the balance of leaderships is concerned.</summary>
/// <param name="Id">The group.</param>
/// <param name="Leader">The leader; null if it is unknown.</param>
/// <param name="Members">The voters.</param>
/// <param name="WritesPerSecond">The commands per second that the group commits.</param>
/// <param name="IsChanging">Whether the members are changing.</param>
/// <param name="IsFixed">Whether the leadership stays where it is, because the last transfer failed.</param>
internal sealed record LedGroup(
    GroupId Id,
    NodeId? Leader,
    IReadOnlyList<NodeId> Members,
    double WritesPerSecond = 0,
    bool IsChanging = false,
    bool IsFixed = false);

/// <summary>A leadership that should be transferred.</summary>
/// <param name="Group">The group.</param>
/// <param name="From">The leader.</param>
/// <param name="To">The next leader.</param>
internal sealed record LeaderMove(GroupId Group, NodeId From, NodeId To);
