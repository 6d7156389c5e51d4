using System.Collections.Concurrent;
using Raft.Actors.Protocol;

namespace Raft.Actors.Membership;

/// <summary>
/// The addresses of nodes. It is only an address book: Raft alone decides which nodes are members of a group. A node keeps its
/// last known address until a newer one is reported, so nodes still find each other while nothing reports addresses. An address
/// belongs to one node, the one that reported it last. An address that was fixed by configuration stays, unless the log names
/// a successor at it and the process there reports to be that one. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var directory = new NodeDirectory(RaftMember.ParseList("n1=10.0.0.1:4053,n2=10.0.0.2:4053"));
/// directory.Put(RaftMember.Parse("n2=10.0.0.7:4053"));
/// </code>
/// </example>
public sealed class NodeDirectory
{
    /// <summary>The maximum number of nodes; further nodes are ignored. It is a multiple of the size of any group.</summary>
    public const int MaxNodes = 256;

    private readonly ConcurrentDictionary<NodeId, RaftMember> _addresses = new();
    private readonly HashSet<NodeId> _fixed = [];

    /// <summary>Who is at a fixed address: according to the log, and according to the process there.</summary>
    private readonly HashSet<RaftMember> _named = [];
    private readonly Dictionary<string, NodeId> _reported = [];
    private readonly List<RaftMember> _withheld = [];
    private readonly Lock _changes = new();
    private volatile IReadOnlyList<RaftMember> _known = [];
    private volatile bool _hasJoined;
    private volatile Discovery _discovery;

    /// <summary>Creates a directory.</summary>
    /// <param name="known">The initial addresses.</param>
    public NodeDirectory(IEnumerable<RaftMember> known)
    {
        foreach (var member in known) Put(member);
    }

    /// <summary>Raised when a node gets an address or a different one, on the thread that reported it.</summary>
    public event Action<RaftMember>? Changed;

    /// <summary>All nodes that have an address, ordered by name.</summary>
    public IReadOnlyList<RaftMember> Known => _known;

    /// <summary>Whether there can be nodes that are not known yet. The host sets it before a node starts.</summary>
    internal Discovery Discovery
    {
        get => _hasJoined && _discovery == Discovery.AskingSeeds ? Discovery.Open : _discovery;
        set => _discovery = value;
    }

    /// <summary>
    /// Returns whether an address that may be outdated can be used now. The host sets it before a node starts, and calls
    /// <see cref="ReviewWithheld"/> when the answers may have changed.
    /// </summary>
    internal Func<RaftMember, bool> MayDial { get; set; } = static _ => true;

    /// <summary>The process is in an Akka cluster: in that of its seed nodes, or in its own because none answered.</summary>
    internal void OnJoined() => _hasJoined = true;

    /// <summary>The address of a node; null if it is unknown.</summary>
    /// <param name="node">The node.</param>
    public RaftMember? Find(NodeId node) => _addresses.GetValueOrDefault(node);

    /// <summary>
    /// Records a node's newest address. Nothing changes if the node or the address is fixed, or if a new node would exceed
    /// <see cref="MaxNodes"/>.
    /// </summary>
    /// <param name="member">The node and its address.</param>
    public void Put(RaftMember member)
    {
        lock (_changes)
        {
            if (FixedAt(member.Address) is not null) _reported[member.Address] = member.Id;
            if (_fixed.Contains(member.Id) || (FixedAt(member.Address) is not null && !TryRelease(member))) return;
            if (_addresses.Count >= MaxNodes && !_addresses.ContainsKey(member.Id)) return;
            if (!TrySet(member)) return;
        }

        Changed?.Invoke(member);
    }

    /// <summary>
    /// Records an address that may be outdated: neither the node nor the address may be known. Another node can have the address
    /// by now, and would no longer be reached.
    /// </summary>
    /// <param name="member">The node and its address.</param>
    internal void PutIfNew(RaftMember member)
    {
        lock (_changes)
        {
            if (_addresses.Count >= MaxNodes || _addresses.ContainsKey(member.Id)) return;
            if (FixedAt(member.Address) is null && !MayDial(member))
            {
                if (_withheld.Count < 2 * MaxNodes && !_withheld.Contains(member)) _withheld.Add(member);
                return;
            }

            if (FixedAt(member.Address) is not null && _named.Count < MaxNodes) _named.Add(member);
            if (_known.Any(m => m.Address == member.Address) && !TryRelease(member)) return;
            TrySet(member);
        }

        Changed?.Invoke(member);
    }

    /// <summary>Records the addresses that <see cref="MayDial"/> has refused and now allows.</summary>
    internal void ReviewWithheld()
    {
        RaftMember[] withheld;
        lock (_changes)
        {
            withheld = [.. _withheld];
            _withheld.Clear();
        }

        foreach (var member in withheld) PutIfNew(member);
    }

    /// <summary>Fixes a configured address. Later reports that name this node or this address are ignored.</summary>
    /// <param name="member">The node and its address.</param>
    internal void Fix(RaftMember member)
    {
        lock (_changes)
        {
            _fixed.Add(member.Id);
            if (!TrySet(member)) return;
        }

        Changed?.Invoke(member);
    }

    private NodeId? FixedAt(string address) => _known.FirstOrDefault(m => m.Address == address && _fixed.Contains(m.Id))?.Id;

    /// <summary>
    /// Frees a fixed address for a successor. It takes both sources: the log can be outdated, and a report can be wrong.
    /// </summary>
    private bool TryRelease(RaftMember successor) =>
        _named.Contains(successor)
        && _reported.TryGetValue(successor.Address, out var reported) && reported == successor.Id
        && FixedAt(successor.Address) is { } former && _fixed.Remove(former);

    private bool TrySet(RaftMember member)
    {
        if (Find(member.Id) == member) return false;
        foreach (var former in _known.Where(m => m.Id != member.Id && m.Address == member.Address))
            _addresses.Remove(former.Id, out _);
        _addresses[member.Id] = member;
        _known = [.. _addresses.Values.OrderBy(m => m.Id.Value, StringComparer.Ordinal)];
        return true;
    }
}
