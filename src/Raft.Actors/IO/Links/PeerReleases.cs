using System.Collections.Concurrent;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// Knows which nodes run a release before 0.5, with which this one forms no cluster (docs/design/upgrades.md). Up to 0.5, no
/// message names its release, but a process tells the hash of its protocol in its diagnostics. Thread-safe.
/// </summary>
internal sealed class PeerReleases
{
    /// <summary>The release that this process names in its probes: 6 for 0.6.</summary>
    public const int Own = 6;

    /// <summary>For each node that has told its protocol: its release if that is refused, or else null.</summary>
    private readonly ConcurrentDictionary<NodeId, string?> _told = new();

    /// <summary>Returns why a node's RPC is refused, as a clause; null if its release is not known to be too old.</summary>
    public string? Problem(RaftRpc rpc) => (IsOfFirstRelease(rpc) ? "0.1" : _told.GetValueOrDefault(rpc.From)) is { } release
        ? $"{rpc.From} runs release {release}, and a rolling upgrade starts from 0.5. Stop all nodes, and then start the new "
            + "release on each: it opens their data"
        : null;

    /// <summary>A node whose release is refused is asked at each probe, because it comes back with another.</summary>
    /// <returns>Whether to ask the sender for its diagnostics.</returns>
    public bool OnProbe(LinkProbe probe)
    {
        if (probe.Release == 0) return !_told.TryGetValue(probe.From, out var refused) || refused is not null;
        _told.TryRemove(probe.From, out _);
        return false;
    }

    public void OnDiagnostics(NodeDiagnostics diagnostics) =>
        _told[diagnostics.NodeId] = diagnostics.Versions.FirstOrDefault(version => version.Name == "protocol")?.Text switch
        {
            "536c7bf7" => "0.2",
            "580c5d5d" => "0.3",
            "46a4d977" => "0.4",
            _ => null,
        };

    /// <summary>That release sends no probes. All later ones describe their journal in these RPCs.</summary>
    private static bool IsOfFirstRelease(RaftRpc rpc) =>
        rpc.Journal == default && rpc is AppendEntries or AppendAccepted or RequestVote or VoteGranted or PreVoteGranted;
}
