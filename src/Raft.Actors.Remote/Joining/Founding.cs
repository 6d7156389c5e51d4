using Raft.Actors.Remote.Addresses;

namespace Raft.Actors.Remote.Joining;

/// <summary>
/// Decides whether a process forms the Akka cluster of discovered processes, none of which has one. Seed nodes leave that to the
/// first in the list, but here the list changes, and its first process may be dead. A second cluster costs its processes a
/// restart, so a process first waits for the answers of the others. Time is counted in the joiner's ticks.
/// </summary>
/// <param name="self">The address of this process.</param>
internal sealed class Founding(HostPort self)
{
    /// <summary>How long a process waits for listed processes that do not answer, and how long an answer counts.</summary>
    public const int TimeoutTicks = 8;

    private readonly Dictionary<HostPort, int> _answeredAt = [];
    private readonly Dictionary<HostPort, int> _listedAt = [];

    /// <summary>Records that a process has answered.</summary>
    public void OnAnswer(HostPort process, int tick)
    {
        if (_listedAt.ContainsKey(process)) _answeredAt[process] = tick;
    }

    /// <summary>Records the result of a look-up.</summary>
    public void OnListed(IReadOnlyList<HostPort> listed, int tick)
    {
        foreach (var process in listed) _listedAt.TryAdd(process, tick);
        foreach (var gone in _listedAt.Keys.Except(listed).ToArray())
        {
            _listedAt.Remove(gone);
            _answeredAt.Remove(gone);
        }
    }

    /// <summary>
    /// Returns whether this process is listed, and has the lowest address among those that answer. One that hears none of the
    /// others is probably cut off, and forms nothing.
    /// </summary>
    public bool IsFounder(int tick)
    {
        var others = _listedAt.Keys.Where(process => process != self)
            .ToLookup(process => _answeredAt.TryGetValue(process, out var at) && tick - at < TimeoutTicks);
        return _listedAt.ContainsKey(self)
            && others[true].All(answering => string.CompareOrdinal($"{self}", $"{answering}") < 0)
            && others[false].All(silent => others[true].Any() && tick - _listedAt[silent] >= TimeoutTicks);
    }
}
