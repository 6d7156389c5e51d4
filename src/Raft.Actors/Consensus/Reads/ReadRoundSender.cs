using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Reads;

/// <summary>
/// Sends a leader's read rounds: to the followers that confirmed the last round, and to the other voters only if those are slow.
/// Regular heartbeats go to all, so the fastest followers take over, and a dead one delays one round.
/// </summary>
internal sealed class ReadRoundSender(NodeContext node, LeaderState leader, IHeartbeats heartbeats)
{
    private const int WaitsPerHeartbeat = 10;

    private long _confirmed;

    /// <summary>The newest round, unless all voters have been asked.</summary>
    private (long Round, TimeSpan SlowAt)? _narrow;

    /// <summary>Sends the round that the leader has just begun.</summary>
    public void Send()
    {
        var (hasQuorum, isNarrow) = (leader.HasPromptQuorum, false);
        foreach (var (id, progress) in leader.Followers)
        {
            if (!hasQuorum || progress.IsPrompt) Ask(id, progress);
            else isNarrow |= progress.IsVoter || progress.IsOutgoing;
        }

        // A timer for each round would cost much of what the spared messages gain.
        var wait = node.Settings.HeartbeatInterval / WaitsPerHeartbeat;
        _narrow = isNarrow ? (leader.Rounds.Newest, node.Now + wait) : null;
        if (isNarrow && !node.Timers.IsTimerActive(ReadRoundSlow.Instance)) node.Schedule(ReadRoundSlow.Instance, wait);
    }

    /// <summary>A quorum has answered this round or a newer one.</summary>
    public void OnConfirmed(long round)
    {
        round = Math.Min(round, leader.Rounds.Newest);
        if (round <= _confirmed) return;
        _confirmed = round;
        foreach (var progress in leader.Followers.Values)
            progress.IsPrompt = progress.Round >= round && progress.Counts && (progress.IsVoter || progress.IsOutgoing);
    }

    public void OnSlow()
    {
        if (_narrow is not var (round, slowAt) || round <= _confirmed) return;
        if (slowAt - node.Now is { Ticks: > 0 } left)
        {
            node.Schedule(ReadRoundSlow.Instance, left);
            return;
        }

        _narrow = null;
        foreach (var (id, progress) in leader.Followers)
        {
            if (!progress.IsPrompt) Ask(id, progress);
        }
    }

    public void End() => node.Timers.Cancel(ReadRoundSlow.Instance);

    /// <summary>A follower that owes many answers gets only the regular heartbeats, so that messages don't pile up.</summary>
    private void Ask(NodeId id, Progress progress)
    {
        if (progress.UnansweredRounds > node.Settings.MaxInflightAppends) return;
        progress.OnAsked(leader.Rounds.Newest);
        heartbeats.SendHeartbeat(id, progress);
    }
}

/// <summary>The followers that a leader asks first may not have answered its read round in time.</summary>
internal sealed record ReadRoundSlow
{
    public static readonly ReadRoundSlow Instance = new();
}
