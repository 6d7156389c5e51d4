using Raft.Actors.Protocol;

namespace Raft.Actors.Replication;

/// <summary>
/// Decides whether a leader's next batch waits until the one before is committed. A batch costs far more than an entry, so a busy
/// leader gains by fewer batches. But the wait is a round trip, so it needs a quorum nearby (docs/design/node.md). Pure.
/// </summary>
internal sealed class BatchPace
{
    /// <summary>After a smaller batch, too few proposals would arrive during the wait to repay it.</summary>
    public const int MinEntries = 4;

    /// <summary>More than a round trip within a region, and less than one between regions.</summary>
    public static readonly TimeSpan MaxRoundTrip = TimeSpan.FromMilliseconds(2);

    private (long Number, TimeSpan BeganAt) _round;
    private LogIndex _awaited = LogIndex.Zero;

    /// <summary>Returns whether the next batch has to wait.</summary>
    public bool Waits(LogIndex commitIndex) => commitIndex < _awaited;

    /// <summary>A heartbeat round begins.</summary>
    public void OnRound(long round, TimeSpan now) => _round = (round, now);

    /// <summary>A follower answers. One quick answer is enough, because a busy node is slow however near it is.</summary>
    public void OnAnswer(Progress follower, long round, TimeSpan now) =>
        follower.IsNear |= round == _round.Number && now - _round.BeganAt <= MaxRoundTrip;

    /// <summary>The leader has appended all its proposals, and has a quorum nearby.</summary>
    public void OnAppended(EntryBatch batch)
    {
        if (batch.Count >= MinEntries) _awaited = batch[^1].Index;
    }
}
