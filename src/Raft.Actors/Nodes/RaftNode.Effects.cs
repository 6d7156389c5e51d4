using Raft.Actors.StateMachines;

namespace Raft.Actors.Nodes;

/// <summary>
/// The leader hands out the effects of committed commands; no other node does. While some wait for their time, it writes the log
/// time to the log now and then, because a node that restarts knows no other.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>
    /// Asks the state machine for effects. A new leader waits until the first entry of its term is committed (Raft §8): before
    /// that it does not know which effects its predecessor has delivered.
    /// </summary>
    private void OnTakeEffects(LeaderState leader, TakeEffects take)
    {
        if (_commitIndex < leader.FirstIndexOfTerm) Answer(new DueEffects([], NextIn: _settings.HeartbeatInterval));
        else _machine.TakeEffects(new GetEffects(Sender, Cluster, leader.Clock.At(Now), take.Wanted));
    }

    private void OnApplied(LeaderState leader, EntriesApplied applied)
    {
        leader.OnApplied(applied.LastApplied);
        if (applied.HasTimers && !Timers.IsTimerActive(CheckpointDue.Instance)) AwaitCheckpoint(leader);
    }

    private TimeSpan UnrecordedTime(LeaderState leader) => leader.Clock.At(Now) - _log.LastTime;

    private void AwaitCheckpoint(LeaderState leader)
    {
        var left = _settings.TimerCheckpointInterval - UnrecordedTime(leader);
        var wait = left > _settings.HeartbeatInterval ? left : _settings.HeartbeatInterval;
        Timers.StartSingleTimer(CheckpointDue.Instance, CheckpointDue.Instance, wait);
    }

    private void OnCheckpointDue(LeaderState leader)
    {
        if (!_machine.HasTimers) return;
        if (UnrecordedTime(leader) >= _settings.TimerCheckpointInterval && !_transfer.IsUnderWay) Checkpoint(leader);
        AwaitCheckpoint(leader);
    }

    /// <summary>Appends the log time if timers wait. That is no use of the group, which can hibernate again at once.</summary>
    private void Checkpoint(LeaderState leader)
    {
        if (!_machine.HasTimers || UnrecordedTime(leader) < _settings.HeartbeatInterval) return;
        if (_settings.WhyReadOnly() is not null) return;
        if (leader.IsHibernating) StartHeartbeatTimer();
        leader.Interrupt(Now);
        AppendNoOp(leader);
    }
}
