using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Monitoring;

/// <summary>Derives a group's activity from what its leader has committed between two polls.</summary>
internal sealed class ActivitySampler
{
    /// <summary>A late poll can be right before the next one, which is too short a time for a rate.</summary>
    private static readonly TimeSpan MinSpan = TimeSpan.FromMilliseconds(500);

    private NodeStatus? _leader;
    private TimeSpan? _polledAt;

    /// <summary>Takes the result of a poll. The sample has no numbers unless the same leader has answered both polls.</summary>
    /// <param name="views">The nodes' answers.</param>
    /// <param name="polledAt">When the poll began, on a monotonic clock.</param>
    /// <param name="at">The time of the sample.</param>
    /// <returns>Null if the last sample is too recent.</returns>
    public ActivitySample? Take(IEnumerable<NodeView> views, TimeSpan polledAt, DateTimeOffset at)
    {
        var span = polledAt - _polledAt;
        if (span < MinSpan) return null;

        // A leader of an older term was replaced, and does not know it yet.
        var leader = views.Select(view => view.Status).OfType<NodeStatus>()
            .Where(status => status.Role == RaftRole.Leader).MaxBy(status => status.Term);
        var before = _leader;
        (_leader, _polledAt) = (leader, polledAt);
        if (span is not { } time || before is null || leader is not { CommitDurations.Count: > 0 }
            || (leader.ClusterId, leader.Term) != (before.ClusterId, before.Term))
        {
            return new ActivitySample(at, null, null, null);
        }

        var durations = DurationHistogram.Between(before.CommitDurations, leader.CommitDurations);
        var count = durations.Counts.Sum();
        return count == 0
            ? new ActivitySample(at, 0, null, null)
            : new ActivitySample(at, count / time.TotalSeconds, durations.Quantile(0.5), durations.Quantile(0.99));
    }
}
