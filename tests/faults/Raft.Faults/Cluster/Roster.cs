namespace Raft.Faults.Cluster;

/// <summary>The numbers of the members, in ascending order. Faults change them while clients use them.</summary>
/// <param name="nodes">The first members.</param>
internal sealed class Roster(IEnumerable<int> nodes)
{
    private volatile int[] _nodes = [.. nodes.Order()];

    /// <summary>The members at this moment.</summary>
    public IReadOnlyList<int> Nodes => _nodes;

    /// <summary>Returns the member that follows a node, which may be gone; the first one follows the last.</summary>
    public int After(int node)
    {
        var nodes = _nodes;
        return nodes.FirstOrDefault(other => other > node, nodes[0]);
    }

    /// <summary>A node has become a member.</summary>
    public void Add(int node) => _nodes = [.. _nodes.Append(node).Order()];

    /// <summary>A node is no longer a member.</summary>
    public void Remove(int node) => _nodes = [.. _nodes.Where(other => other != node)];
}
