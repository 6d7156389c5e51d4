using Raft.Actors.Catalog;
using Raft.Simulation.Catalog;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Placing;

/// <summary>What must hold when a plan has ended. It does not ask the planner.</summary>
/// <param name="catalog">The catalogue.</param>
/// <param name="groups">The groups.</param>
/// <param name="hasZones">Whether the processes have zones, which count more than even shares.</param>
internal sealed class SettledPlacement(CatalogPage catalog, IReadOnlyList<SimulatedGroup> groups, bool hasZones)
{
    private readonly ProcessEntry[] _staying = [.. catalog.Table?.Processes.Where(process => process.Stays()) ?? []];

    /// <summary>Returns what does not hold; null if all does.</summary>
    public string? Problem()
    {
        var hosts = groups[0].Nodes.Count;
        if (catalog.Table?.Processes.Count(process => !process.IsDead) != hosts) return "the catalogue lacks a process that runs";
        if (groups.Select(ProblemOf).FirstOrDefault(problem => problem is not null) is { } first) return first;
        int[] held = [.. _staying.Select(process => catalog.Entries.Count(entry => entry.Placement!.Includes(process.Node)))];
        return !hasZones && held.Max() - held.Min() > 1 ? $"the processes hold {string.Join(", ", held)} replicas" : null;
    }

    private string? ProblemOf(SimulatedGroup group)
    {
        var id = group.Settings.Group;
        if (catalog.Entries.FirstOrDefault(entry => entry.Id == id) is not { Placement: { Move: null } placement } listed)
            return $"group {id} is not placed, or still moves: {Recovery.StatesOf(group)}";
        var voters = _staying.Where(process => placement.Voters.Contains(process.Node)).ToArray();
        var where = $"group {id} is on {string.Join(", ", placement.Voters)}";
        if (voters.Length != placement.Voters.Count || voters.Length != Math.Min(CatalogGroups.Replicas, _staying.Length))
            return $"{where}, and the processes that stay are {string.Join(", ", _staying.Select(process => process.Node))}";
        if (voters.DistinctBy(voter => voter.Zone).Count() < _staying.DistinctBy(process => process.Zone).Count())
            return $"{where}, although another zone has room";
        var members = group.Nodes.First(node => placement.Includes(node.Name)).View.State.Members;
        if (members is not { IsChanging: false }
            || !members.All.Select(m => m.Node.Value).ToHashSet().SetEquals(placement.Voters))
            return $"{where}, but its members are {members}";
        foreach (var node in group.Nodes.Cast<SimulatedReplica>())
        {
            var isVoter = placement.Includes(node.Name);
            if (isVoter && node.View is not { HasLostData: false, State: { IsRunning: true, Leader: not null } })
                return $"{where}, but {node} does not serve it: {Recovery.StatesOf(group)}";
            if (!isVoter && (node.IsOccupied || node.Disk.HasData || listed.IsHostedBy(node.View.Id)))
                return $"{where}, but {node} {(node.IsOccupied ? "runs it" : $"is listed or has {node.Disk.Rows} rows of it")}";
        }

        return null;
    }
}
