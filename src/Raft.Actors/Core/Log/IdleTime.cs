using Raft.Actors.Protocol;

namespace Raft.Actors.Log;

/// <summary>
/// For how long a node has seen its group led since its log last changed. No entry has this time, so the node adds it to the log
/// time if it is elected. It is never more than the time since the last entry was made, so no timer fires early. Pure.
/// </summary>
internal sealed class IdleTime
{
    private (Term Term, TimeSpan At)? _heard;

    /// <summary>The time, by the node's monotonic clock.</summary>
    public TimeSpan Elapsed { get; private set; }

    /// <summary>The log has changed.</summary>
    public void Reset() => (Elapsed, _heard) = (TimeSpan.Zero, null);

    /// <summary>The node heard the leader of a term. If it heard that one before, it has led in between.</summary>
    public void OnLeaderHeard(Term term, TimeSpan at)
    {
        if (at < _heard?.At) return;
        if (_heard is { } before && before.Term == term) Elapsed += at - before.At;
        _heard = (term, at);
    }

    /// <summary>The node itself has led for so long since the last entry.</summary>
    public void OnSteppedDown(TimeSpan led) => (Elapsed, _heard) = (led, null);
}
