using Raft.Actors.Protocol;

namespace Raft.Actors.Replication;

/// <summary>
/// Decides whether a leader's next batch waits until the one before is committed. A batch costs far more than an entry, so a busy
/// leader gains by fewer batches. But the wait is a round trip, so it needs a quorum nearby (docs/design/node.md). Pure.
/// </summary>
internal sealed class BatchPace
{
    /// <summary>After a smaller batch, too few proposals would arrive during the wait to repay it.</summary>
    private const int MinEntries = 4;

    /// <summary>More than a sync and a round trip within a region, and less than a round trip between regions.</summary>
    private static readonly TimeSpan MaxRoundTrip = TimeSpan.FromMilliseconds(5);

    private (LogIndex Last, TimeSpan At)? _newest;
    private LogIndex _awaited = LogIndex.Zero;

    /// <summary>Returns whether the next batch has to wait.</summary>
    public bool Waits(LogIndex commitIndex) => commitIndex < _awaited;

    /// <summary>The leader has appended a batch.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="mayWait">Whether no proposal is left, and a quorum is near.</param>
    /// <param name="now">The current time.</param>
    public void OnAppended(EntryBatch batch, bool mayWait, TimeSpan now)
    {
        _newest = (batch[^1].Index, now);
        if (mayWait && batch.Count >= MinEntries) _awaited = _newest.Value.Last;
    }

    /// <summary>
    /// Returns whether the acknowledgement of a follower shows that it is near. Heartbeats would not tell: they wait for those of
    /// other groups.
    /// </summary>
    public bool IsInTime(Progress follower, TimeSpan now) =>
        _newest is var (last, at) && follower.Match >= last && now - at <= MaxRoundTrip;
}
