using System.Collections.Concurrent;
using Raft.Actors.Protocol;

namespace Raft.Host.Dev;

/// <summary>The cut links between nodes. A link is always cut in both directions. Thread-safe.</summary>
internal sealed class DevLinks
{
    private readonly ConcurrentDictionary<(NodeId From, NodeId To), bool> _cuts = new();
    private readonly ConcurrentDictionary<int, NodeId> _ports = new();

    /// <summary>The cut links by name, each once.</summary>
    public IEnumerable<(NodeId From, NodeId To)> Cuts =>
        _cuts.Keys.OrderBy(c => c.From.Value, StringComparer.Ordinal).ThenBy(c => c.To.Value, StringComparer.Ordinal);

    /// <summary>Registers the port of a node on this machine.</summary>
    public void Know(NodeId node, int port) => _ports[port] = node;

    /// <summary>Returns the node that listens on a port; null if none does.</summary>
    public NodeId? NodeAt(int? port) => port is { } known && _ports.TryGetValue(known, out var node) ? node : null;

    /// <summary>Cuts a link. Does nothing if it is already cut.</summary>
    public void Cut(NodeId a, NodeId b) => _cuts[Link(a, b)] = true;

    /// <summary>Heals a link.</summary>
    public void Heal(NodeId a, NodeId b) => _cuts.TryRemove(Link(a, b), out _);

    /// <summary>Heals all links.</summary>
    public void HealAll() => _cuts.Clear();

    /// <summary>Returns whether the link from a node to a port is cut.</summary>
    public bool IsCut(NodeId from, int? port) => NodeAt(port) is { } to && _cuts.ContainsKey(Link(from, to));

    private static (NodeId From, NodeId To) Link(NodeId a, NodeId b) =>
        string.CompareOrdinal(a.Value, b.Value) < 0 ? (a, b) : (b, a);
}
