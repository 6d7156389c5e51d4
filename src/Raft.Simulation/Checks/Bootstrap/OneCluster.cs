using Raft.Actors.Events;

namespace Raft.Simulation.Checks.Bootstrap;

/// <summary>
/// However nodes discover each other, all nodes that belong to a cluster belong to the same one, and are its voters or were added
/// to it.
/// </summary>
internal sealed class OneCluster() : Check("one cluster", "docs/design/bootstrap.md")
{
    private (NodeView Node, ClusterFormed Formed)? _first;

    /// <inheritdoc/>
    public override void OnWritten(ClusterView cluster, NodeView node, IReadOnlyList<RaftEvent> events)
    {
        for (var i = 0; i < events.Count; i++)
        {
            if (events[i] is ClusterFormed formed)
            {
                Compare(cluster, node, formed);
                var journal = JournalAt(events, i) ?? node.Disk.Self?.Journal;
                if (formed.Members is { } members && members.Find(node.Id)?.Journal != journal)
                    throw Violated(
                        $"cluster {formed.Cluster} of {members} does not have {node} with journal {journal}",
                        $"{node} belongs to it");
            }
            else if (events[i] is ReadmissionSought sought) Compare(cluster, node, sought.Formed);
        }
    }

    /// <summary>The node's journal at an event: a disk that lost data shows all that it still has at once.</summary>
    private static long? JournalAt(IReadOnlyList<RaftEvent> events, int index)
    {
        for (var i = index - 1; i >= 0; i--)
        {
            if (events[i] is JournalBegun begun) return begun.Self.Journal;
            if (events[i] is ReadmissionSought sought) return sought.Self.Journal;
        }

        return null;
    }

    private void Compare(ClusterView cluster, NodeView node, ClusterFormed formed)
    {
        Examine();
        _first ??= (node, formed);
        var first = _first.Value;
        if (formed.Members is not null && formed.Cluster == first.Formed.Cluster) return;
        if (formed.Cluster != first.Formed.Cluster || !formed.Voters.SequenceEqual(first.Formed.Voters))
            throw Violated($"{first.Node} belongs to {Words(first.Formed)}", $"{node} belongs to {Words(formed)}");
        if (!formed.Voters.Contains(node.Id) || formed.Voters.Count != cluster.VoterCount)
            throw Violated($"{cluster.VoterCount} nodes make a cluster", $"{node} belongs to {Words(formed)}");
    }

    private static string Words(ClusterFormed formed) => $"cluster {formed.Cluster} of {string.Join(", ", formed.Voters)}";
}
