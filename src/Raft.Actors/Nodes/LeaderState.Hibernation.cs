using Raft.Actors.Protocol;

namespace Raft.Actors.Nodes;

/// <summary>When the group may hibernate.</summary>
internal sealed partial class LeaderState
{
    private (long Round, TimeSpan At)? _proposal;

    /// <summary>
    /// When the group was last used, or last failed to hibernate. An election does not count: when a process starts with a
    /// thousand groups, most of them may hibernate at once.
    /// </summary>
    public TimeSpan UsedAt { get; private set; }

    /// <summary>Whether the leader and all followers hibernate.</summary>
    public bool IsHibernating { get; private set; }

    /// <summary>The followers' processes, if all followers have answered the proposal by hibernating; otherwise null.</summary>
    public IReadOnlyList<(NodeId Node, long Epoch)>? Agreement =>
        _proposal is { } proposal && Followers.Values.All(f => f.Hibernates.Round >= proposal.Round)
            ? [.. Followers.Select(f => (f.Key, f.Value.Hibernates.Epoch))]
            : null;

    /// <summary>The group is used, so it does not hibernate now.</summary>
    public void OnUsed(TimeSpan now) => (UsedAt, _proposal) = (now, null);

    /// <summary>
    /// Proposes to hibernate with the current heartbeat round. Followers that do not agree in time get heartbeats again, which
    /// also wakes the others.
    /// </summary>
    /// <returns>False if there was no agreement in time.</returns>
    public bool ProposeHibernation(TimeSpan now)
    {
        _proposal ??= (Rounds.Newest, now);
        if (now - _proposal.Value.At <= _settings.ElectionTimeoutMin) return true;
        OnUsed(now);
        return false;
    }

    /// <summary>The leader appends an entry of its own. The followers have to agree again after it.</summary>
    public void Interrupt(TimeSpan now)
    {
        _proposal = null;
        if (IsHibernating) WakeUp(now);
    }

    /// <summary>All nodes hibernate.</summary>
    public void Hibernate() => (IsHibernating, _proposal) = (true, null);

    /// <summary>
    /// The leader sends heartbeats again. Its followers' processes were heard until now. What they promised in their last answers
    /// has expired, so there is no lease before the next round.
    /// </summary>
    public void WakeUp(TimeSpan now)
    {
        IsHibernating = false;
        Rounds.OnPauseEnded(now);
        foreach (var progress in Followers.Values) progress.OnRound(progress.Round, now);
    }
}
