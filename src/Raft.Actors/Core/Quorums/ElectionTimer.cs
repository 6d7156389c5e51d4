using Raft.Actors.Protocol;

namespace Raft.Actors.Quorums;

/// <summary>
/// Decides when a node that hears no leader starts an election, and how long it protects the leader that it hears (leader
/// stickiness). Pure.
/// </summary>
/// <param name="min">The shortest timeout.</param>
/// <param name="max">The longest timeout.</param>
/// <param name="random">Draws the timeouts.</param>
internal sealed class ElectionTimer(TimeSpan min, TimeSpan max, Random random)
{
    private TimeSpan _startedAt;
    private TimeSpan _leaderHeardAt;
    private TimeSpan _leasedUntil = TimeSpan.MinValue;

    /// <summary>The current timeout.</summary>
    public TimeSpan Timeout { get; private set; }

    /// <summary>Whether no timeout runs, because the node hibernates.</summary>
    public bool IsSuspended { get; private set; }

    /// <summary>Draws a timeout, which starts now (Raft §5.2).</summary>
    /// <param name="now">The current time.</param>
    /// <param name="preference">The node's leadership preference.</param>
    public TimeSpan Start(TimeSpan now, LeadershipPreference preference)
    {
        var spread = max - min;
        var timeout = min + (random.NextDouble() * spread);

        // Its own vote waits like the others that it would give.
        if (_leasedUntil > now + min) timeout += _leasedUntil - now - min;

        // A node that avoids leading lets the others go first.
        if (preference == LeadershipPreference.Avoid) timeout += max;
        (Timeout, _startedAt, IsSuspended) = (timeout, now, false);
        return timeout;
    }

    /// <summary>Ends the timeout until the next start.</summary>
    public void Suspend() => IsSuspended = true;

    /// <summary>
    /// Draws a timeout that started when the leader was last heard. At least the random part of it is left, so that nodes that
    /// wake up together do not all campaign. While a lease may rest on this node, all of it is left.
    /// </summary>
    /// <param name="heardAt">When a signal of the leader's process last arrived; null if none has.</param>
    /// <param name="now">The current time.</param>
    /// <param name="preference">The node's leadership preference.</param>
    /// <returns>The part that is left.</returns>
    public TimeSpan Resume(TimeSpan? heardAt, TimeSpan now, LeadershipPreference preference)
    {
        if (heardAt > _leaderHeardAt) _leaderHeardAt = heardAt.Value;
        var timeout = Start(now, preference);
        var silence = now - _leaderHeardAt;
        if (now >= _leasedUntil) _startedAt -= silence < min ? silence : min;
        return Left(now);
    }

    /// <summary>The remaining part of the current timeout.</summary>
    public TimeSpan Left(TimeSpan now)
    {
        var left = _startedAt + Timeout - now;
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    /// <summary>The node has started, and does not know when it last heard a leader, or what its timeout was then.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="mayHavePromised">Whether a read lease may rest on what it did before.</param>
    public void OnStarted(TimeSpan now, bool mayHavePromised)
    {
        _leaderHeardAt = now;
        if (mayHavePromised) _leasedUntil = now + ReadLeaseLimit.Longest;
    }

    /// <summary>The node handled a message from its leader.</summary>
    public void OnLeaderHeard(TimeSpan now) => _leaderHeardAt = now;

    /// <summary>The node has stepped down, and its leadership is leased until this time.</summary>
    public void OnSteppedDown(TimeSpan leasedUntil)
    {
        if (leasedUntil > _leasedUntil) _leasedUntil = leasedUntil;
    }

    /// <summary>
    /// Whether the node has heard its leader within the shortest election timeout. A restarted node does not know whether it had
    /// heard one, so it behaves as if it had. So does a former leader until its lease ends: it is one of the majority on which
    /// that rests.
    /// </summary>
    public bool IsLeaderHeard(TimeSpan now) => now - _leaderHeardAt < min || now < _leasedUntil;
}
