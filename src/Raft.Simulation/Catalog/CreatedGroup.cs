using Raft.Actors.Catalog;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Catalog;

/// <summary>A group that was created in the run. It is bootstrapped at most once, so that it never has two histories.</summary>
internal sealed class CreatedGroup
{
    public const string FormedOnce = "a group is formed once";

    private readonly Action<Violation> _found;
    private (CreatedNode Node, ClusterId Cluster)? _first;

    public CreatedGroup(CatalogEntry entry, IEnumerable<CatalogMachine> machines, Action<Violation> found)
    {
        (Entry, _found) = (entry, found);
        Nodes = [.. machines.Select(machine => new CreatedNode(this, machine))];
    }

    public CatalogEntry Entry { get; }

    /// <summary>The place for a node on each host.</summary>
    public IReadOnlyList<CreatedNode> Nodes { get; }

    /// <summary>Whether a reconciler knows that it was dropped.</summary>
    public bool IsDropped { get; set; }

    /// <summary>The number of times that a node has written to which cluster it belongs.</summary>
    public long Formations { get; private set; }

    /// <summary>Gets each event that a node has stored; null for nobody.</summary>
    public Action<RaftEvent>? OnStored { get; set; }

    /// <summary>The leader, if all hosts have a voter that follows it.</summary>
    public NodeId? Leader => Nodes[0].Member?.Leader is { } leader && this[leader].Member?.Role == RaftRole.Leader
        && Nodes.All(node => HasGrown(node) && node.Member is { AwaitsReadmission: false } member && member.Leader == leader)
            ? leader
            : null;

    public CreatedNode this[NodeId id] => Nodes.First(node => node.Id == id);

    /// <summary>Whether a majority that remembers everything is left if a node loses its journal now.</summary>
    public bool MayLoseDisk(CreatedNode victim) =>
        IsDropped || victim.Disk is { Rows: 0, IsIdle: true }
        || (Nodes.Any(HasGrown) && 2 * Nodes.Count(node => node != victim && !node.HasLostData) > Nodes.Count);

    public void OnFormed(CreatedNode node, ClusterId cluster)
    {
        Formations++;
        var first = _first ??= (node, cluster);
        if (first.Cluster == cluster) return;
        _found(new Violation(
            FormedOnce,
            CreatedGroups.Source,
            $"{first.Node.Id} has formed group {Entry.Id} as cluster {first.Cluster}",
            $"{node.Id} has formed it as cluster {cluster}"));
    }

    /// <summary>Whether a node knows it to be committed that all hosts vote.</summary>
    private bool HasGrown(CreatedNode node) =>
        node.Member is { Members.IsChanging: false, CommitIndex.Value: > 0 } member
        && member.Members.VoterIds.Length == Nodes.Count && member.CommitIndex == member.Entries.LastIndex;
}
