using Raft.Actors.Protocol;

namespace Raft.Actors.Replication;

/// <summary>
/// Whether a learner has caught up (dissertation §4.2.1). It receives the log in rounds: each round ends with the entry that was
/// the last one when the round began. A learner whose round is shorter than an election timeout delays nobody when it gets a
/// vote. Pure.
/// </summary>
/// <param name="limit">The duration of a short round.</param>
/// <param name="target">The log's last index now.</param>
/// <param name="now">The current time.</param>
internal sealed class CatchUp(TimeSpan limit, LogIndex target, TimeSpan now)
{
    private LogIndex _target = target;
    private TimeSpan _beganAt = now;

    /// <summary>Whether the learner has caught up.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The learner has everything up to <paramref name="match"/>.</summary>
    /// <param name="match">Last index that the learner has.</param>
    /// <param name="lastIndex">The log's last index.</param>
    /// <param name="now">The current time.</param>
    public void OnMatch(LogIndex match, LogIndex lastIndex, TimeSpan now)
    {
        if (match < _target) return;
        IsDone = now - _beganAt <= limit;
        (_target, _beganAt) = (lastIndex, now);
    }
}
