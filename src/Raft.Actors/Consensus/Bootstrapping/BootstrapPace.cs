using System.Collections.Concurrent;
using Raft.Actors.Protocol;

namespace Raft.Actors.Bootstrapping;

/// <summary>
/// Limits how often the nodes of a process that have no cluster repeat their messages. The repetitions of a thousand groups would
/// delay the answers until all plans have expired. Thread-safe.
/// </summary>
internal sealed class BootstrapPace
{
    /// <summary>So many nodes repeat their messages within one interval.</summary>
    private const double NodesPerInterval = 200;

    private readonly ConcurrentDictionary<GroupId, bool> _negotiating = new();

    /// <summary>Counts a node among those that negotiate, and returns the time until it repeats its messages.</summary>
    /// <param name="group">The node's group.</param>
    /// <param name="interval">The time while few nodes negotiate.</param>
    public TimeSpan Next(GroupId group, TimeSpan interval)
    {
        _negotiating[group] = true;
        return interval * Math.Max(1, _negotiating.Count / NodesPerInterval);
    }

    /// <summary>A node has a cluster, or it has stopped.</summary>
    public void End(GroupId group) => _negotiating.TryRemove(group, out _);
}
