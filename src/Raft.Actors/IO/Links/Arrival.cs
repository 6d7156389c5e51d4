using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// Decides for whom a process that has just started still waits. If its address is a DNS name, the cache of a peer may keep its
/// former IP address. It then reaches that peer, but not the reverse, so the two are no majority and no third node may stop.
/// Thread-safe.
/// </summary>
/// <param name="host">The host under which the others address this process.</param>
internal sealed class Arrival(string? host)
{
    /// <summary>Longer than caches keep the addresses of pods. A peer that is silent for longer has another reason.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private volatile bool _isOver = host is "localhost" || Uri.CheckHostName(host) != UriHostNameType.Dns;

    /// <summary>Returns the peers to wait for. Once there are none, there never are any again.</summary>
    /// <param name="sinceStart">The age of the process.</param>
    /// <param name="unheard">The peers that it has connected to, and has never heard.</param>
    public IReadOnlyList<NodeId> Awaited(TimeSpan sinceStart, IEnumerable<NodeId> unheard)
    {
        if (!_isOver && sinceStart < MaxWait && unheard.ToArray() is [_, ..] awaited) return awaited;
        _isOver = true;
        return [];
    }
}
