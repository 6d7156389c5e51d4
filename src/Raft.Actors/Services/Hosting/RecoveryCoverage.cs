using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// Finds the groups that a recovery would lose. All other nodes start empty afterwards, so these are the groups of which the one
/// node has no replica, however healthy they are. <c>raft recover</c> and a service that starts both ask before they write.
/// </summary>
/// <param name="node">The node that is to continue the service.</param>
/// <param name="named">The groups that the program or the folder names.</param>
/// <param name="read">Reads the node's journal of a group.</param>
internal sealed class RecoveryCoverage(NodeId node, IReadOnlyList<GroupId> named, Func<GroupId, Task<StoredReplica>> read)
{
    public static readonly GroupId System = new(RaftGroups.SystemGroup);

    private const int MaxNamed = 100;

    /// <summary>Returns what would be lost and how to keep it, as a clause and a sentence; null if nothing would.</summary>
    /// <exception cref="IOException">The journal failed.</exception>
    public async Task<string?> WhyIncompleteAsync(ClusterRecovery recovery)
    {
        var system = named.Contains(System) ? await read(System).ConfigureAwait(false) : null;
        var catalog = CatalogOf(system).ToDictionary(entry => entry.Id);
        var lost = new List<GroupId>();
        foreach (var group in named.Union(catalog.Keys).Except(recovery.Abandoned))
        {
            var entry = catalog.GetValueOrDefault(group);
            if (entry is { IsDropped: true }) continue;
            var replica = group == System ? system! : await read(group).ConfigureAwait(false);

            // It has passed this check at an earlier start, and replicas may have moved since.
            if (replica.Cluster is { } cluster && recovery.HasBegun(cluster)) return null;

            // A replica that is arriving or has moved away may lack any number of entries.
            var isKept = replica.HasState && entry?.Placement?.Voters.Contains(node.Value) != false;

            // A new group takes writes before the catalogue learns that it has formed, but only once all its members have begun.
            var isUnborn = entry is { IsFormed: false } && entry.IsHostedBy(node) && replica.Cluster is null;
            if (!isKept && !isUnborn) lost.Add(group);
        }

        return lost.Count == 0 ? null : Describe(lost);
    }

    /// <summary>Returns the entries of a stored catalogue; none if there is no whole one.</summary>
    public static IReadOnlyList<CatalogEntry> CatalogOf(StoredReplica? system)
    {
        try
        {
            return system is { HasState: true } ? system.Groups() : [];
        }
        catch (FormatException)
        {
            // The snapshot matches its hash. So the service has no catalogue, and uses the name for a group of its own.
            return [];
        }
    }

    private string Describe(List<GroupId> lost) =>
        $"{node} has no usable replica of {string.Join(", ", lost.Take(MaxNamed))}"
        + (lost.Count > MaxNamed ? $" and {lost.Count - MaxNamed} more groups" : "")
        + (lost.Contains(System) ? ", so it can't know which groups the recovery would lose" : ", which the recovery would lose")
        + ". Keep all data folders, and choose a node that has every group. With placement, start all processes that are left, "
        + "and run raft recover --node URL --lost NAMES, which continues each group from its own best replica "
        + "(docs/operate/lost-majority.md)";
}
