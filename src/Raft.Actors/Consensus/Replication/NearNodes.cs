using System.Collections.Concurrent;
using Raft.Actors.Protocol;

namespace Raft.Actors.Replication;

/// <summary>
/// The nodes that some leader of this process has found near (<see cref="BatchPace"/>). A leader that is busy from the start
/// would never find that out itself. Thread-safe.
/// </summary>
internal sealed class NearNodes
{
    /// <summary>Far more than a cluster has. Only replaced nodes add up to it.</summary>
    private const int Max = 1024;

    private readonly ConcurrentDictionary<NodeId, string> _addresses = new();

    /// <summary>Returns whether a node is near. Once in time is enough, because a busy node is slow however near it is.</summary>
    /// <param name="node">A node that has acknowledged entries.</param>
    /// <param name="address">Its address. At another one it may be anywhere.</param>
    /// <param name="isInTime">Whether it has done so in time.</param>
    public bool Learn(NodeId node, string address, bool isInTime)
    {
        if (!isInTime) return _addresses.TryGetValue(node, out var known) && known == address;
        if (_addresses.Count >= Max) _addresses.Clear();
        _addresses[node] = address;
        return true;
    }
}
