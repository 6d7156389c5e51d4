namespace Raft.Simulation.Checks;

/// <summary>
/// The state that a check keeps for each node. A cluster has a handful of nodes, so a linear search is faster than hashing.
/// </summary>
/// <typeparam name="T">The type of the state.</typeparam>
internal sealed class PerNode<T>
    where T : new()
{
    private NodeView[] _nodes = [];
    private T[] _memories = [];

    /// <summary>Returns the state for this node, creating it at the first call.</summary>
    public ref T this[NodeView node]
    {
        get
        {
            var nodes = _nodes;
            for (var i = 0; i < nodes.Length; i++)
            {
                if (ReferenceEquals(nodes[i], node)) return ref _memories[i];
            }

            (_nodes, _memories) = ([.. _nodes, node], [.. _memories, new T()]);
            return ref _memories[^1];
        }
    }
}
