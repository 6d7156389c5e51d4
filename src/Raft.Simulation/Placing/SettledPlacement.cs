using Raft.Actors.Catalog;
using Raft.Simulation.Catalog;

namespace Raft.Simulation.Placing;

/// <summary>What must hold when a plan has ended. It does not ask the planner.</summary>
/// <param name="catalog">The catalogue.</param>
/// <param name="groups">The groups.</param>
/// <param name="hasZones">Whether the processes have zones, which count more than even shares.</param>
internal sealed class SettledPlacement(CatalogPage catalog, IReadOnlyList<PlacedGroup> groups, bool hasZones)
{
    private readonly ProcessEntry[] _staying = [.. catalog.Table?.Processes.Where(process => process.Stays()) ?? []];

    /// <summary>Returns what does not hold; null if all does.</summary>
    public string? Problem()
    {
        var hosts = groups[0].Nodes.Nodes.Count;
        if (catalog.Table?.Processes.Count(process => !process.IsDead) != hosts) return "the catalogue lacks a process that runs";
        if (groups.Select(ProblemOf).FirstOrDefault(problem => problem is not null) is { } first) return first;
        int[] held = [.. _staying.Select(process => catalog.Entries.Count(entry => entry.Placement!.Includes(process.Node)))];
        return !hasZones && held.Max() - held.Min() > 1 ? $"the processes hold {string.Join(", ", held)} replicas" : null;
    }

    private static string Describe(CreatedNode node) =>
        !node.IsRunning ? $"{node.Id} runs no node"
        : node.Member is not { } member ? $"{node.Id} has no cluster"
        : $"{node.Id} is {member.Role} of {member.Members} in term {member.Term} with a log to "
            + $"{member.Entries.LastIndex}, committed to {member.CommitIndex}"
            + (member.AwaitsReadmission ? ", and awaits readmission" : "");

    private string? ProblemOf(PlacedGroup group)
    {
        if (catalog.Entries.FirstOrDefault(
            entry => entry.Name == group.Name) is not { Placement: { Move: null } placement } listed)
            return $"group {group.Name} is not placed, or still moves: {string.Join("; ", group.Nodes.Nodes.Select(Describe))}";
        var voters = _staying.Where(process => placement.Voters.Contains(process.Node)).ToArray();
        var where = $"group {group.Name} is on {string.Join(", ", placement.Voters)}";
        if (voters.Length != placement.Voters.Count || voters.Length != Math.Min(PlacedGroups.Replicas, _staying.Length))
            return $"{where}, and the processes that stay are {string.Join(", ", _staying.Select(process => process.Node))}";
        if (voters.DistinctBy(voter => voter.Zone).Count() < _staying.DistinctBy(process => process.Zone).Count())
            return $"{where}, although another zone has room";
        if (group.Members is not { IsChanging: false } members
            || !members.All.Select(m => m.Node.Value).ToHashSet().SetEquals(placement.Voters))
            return $"{where}, but its members are {group.Members}";
        foreach (var node in group.Nodes.Nodes)
        {
            var isServing = node.Member is { AwaitsReadmission: false, Leader: not null } member && node.IsRunning
                && member.LastApplied == group.Nodes.Nodes.Max(other => other.Member?.Entries.LastIndex);
            if (placement.Includes(node.Id.Value)
                ? !isServing : node.IsRunning || node.Disk.Rows > 1 || listed.IsHostedBy(node.Id))
                return $"{where}, but {node.Id} {(placement.Includes(node.Id.Value) ? "does not serve it" : "has data of it")}";
        }

        return null;
    }
}
