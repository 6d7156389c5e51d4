using Raft.Actors.Runtime;

namespace Raft.Actors.Reads;

/// <summary>
/// Notices that the machine was suspended: its monotonic clock stands still meanwhile, and its wall clock does not. A wall clock
/// that is set forward looks the same, and only costs the current lease.
/// </summary>
internal sealed class Suspensions(NodeContext node)
{
    /// <summary>More than the resolution of either clock.</summary>
    private static readonly TimeSpan Noise = TimeSpan.FromMilliseconds(20);

    private long _offset = node.WallClock.UtcTicks - node.Now.Ticks;
    private TimeSpan _noticedAt = TimeSpan.MinValue;

    /// <summary>Returns whether the monotonic clock has run ever since a time.</summary>
    /// <param name="time">The time, on that clock.</param>
    /// <param name="now">What that clock has just shown.</param>
    public bool NoneSince(TimeSpan time, TimeSpan now)
    {
        var offset = node.WallClock.UtcTicks - now.Ticks;
        if (offset - _offset > Noise.Ticks) _noticedAt = node.Now;
        _offset = offset;
        return time > _noticedAt;
    }
}
