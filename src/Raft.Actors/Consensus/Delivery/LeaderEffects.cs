using Raft.Actors.Applying;
using Raft.Actors.Hibernation;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Sessions;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Transfers;

namespace Raft.Actors.Delivery;

/// <summary>
/// The leader hands out the effects of committed commands; no other node does. While some wait for their time, it writes the log
/// time to the log now and then, because a node that restarts knows no other. It also does so for idempotency keys, which only
/// an entry removes.
/// </summary>
internal sealed class LeaderEffects(
    NodeContext node, IRaftState state, LeaderState leader, ILeaderLog log, StateMachineLink machine, LeadershipTransfer transfer,
    LeaderHibernation hibernation)
{
    /// <summary>A key that is late takes only space, so an idle group rarely wakes for one.</summary>
    private static readonly TimeSpan KeyRecordInterval = TimeSpan.FromHours(1);

    private readonly TimeSpan _ledSince = leader.Clock.At(node.Now);

    /// <summary>The log time for which the timer is set.</summary>
    private TimeSpan _recordAt;
    private LogIndex _lastRecord;

    /// <summary>The log time since the last entry.</summary>
    public TimeSpan UnrecordedTime => leader.Clock.At(node.Now) - state.Log.LastTime;

    /// <summary>
    /// Asks the state machine for effects. A new leader waits until the first entry of its term is committed (Raft §8): before
    /// that it does not know which effects its predecessor has delivered.
    /// </summary>
    public void OnTakeEffects(TakeEffects take)
    {
        if (state.Cluster.IsDrill())
        {
            node.Answer(new DueEffects([], NextIn: null));
            return;
        }

        // Replicated actors have added the lead of the application's clock to their delays. Other state machines have not.
        var time = leader.Clock.At(node.Now) + (machine.Decides ? node.Settings.Attached.Clock?.Lead() ?? default : default);
        var get = new GetEffects(node.Sender, state.Cluster, time, take.Wanted) { LedSince = _ledSince };
        if (state.CommitIndex < leader.FirstIndexOfTerm) node.Answer(new DueEffects([], NextIn: node.Settings.HeartbeatInterval));
        else machine.TakeEffects(get);
    }

    public void OnApplied(EntriesApplied applied)
    {
        if (RecordAfter(applied.HasTimers, applied.Keys) is not { } after) return;
        if (!node.Timers.IsTimerActive(TimeRecordDue.Instance) || DueAt(after) < _recordAt) AwaitTimeRecord(after);
    }

    public void OnTimeRecordDue()
    {
        if (RecordAfter(machine.HasTimers, machine.Quota.Keys) is not { } after) return;
        if (UnrecordedTime >= after && !transfer.IsUnderWay) AppendTime();
        AwaitTimeRecord(after);
    }

    /// <summary>Appends the log time if timers wait.</summary>
    public void RecordTime()
    {
        if (machine.HasTimers) AppendTime();
    }

    public void OnSteppedDown() => node.Timers.Cancel(TimeRecordDue.Instance);

    /// <summary>The group can hibernate again at once. Like a deletion, the expiry of keys may use the reserve.</summary>
    private void AppendTime()
    {
        var left = machine.Quota.Keys.ExpireIn;
        if (left <= TimeSpan.Zero ? machine.LastApplied < _lastRecord : UnrecordedTime < node.Settings.HeartbeatInterval) return;
        if (node.Settings.WhyReadOnly() is not null && !(left <= UnrecordedTime && node.Settings.Attached.IsOnReserve())) return;
        hibernation.Interrupt();
        log.Append(EntryKind.NoOp);
        _lastRecord = state.Log.LastIndex;
    }

    /// <summary>Returns how long after the last entry the log time is recorded; null if nothing waits for it.</summary>
    private TimeSpan? RecordAfter(bool hasTimers, KeyUse keys) => (keys.ExpireIn, node.Settings.TimerCheckpointInterval) switch
    {
        ({ Ticks: <= 0 }, _) => TimeSpan.Zero,
        (_, var interval) when hasTimers => interval,
        ({ } left, var interval) => left < interval ? interval : left < KeyRecordInterval ? left : KeyRecordInterval,
        _ => null,
    };

    private TimeSpan DueAt(TimeSpan after)
    {
        var (due, soonest) = (state.Log.LastTime + after, leader.Clock.At(node.Now) + node.Settings.HeartbeatInterval);
        return due > soonest ? due : soonest;
    }

    private void AwaitTimeRecord(TimeSpan after)
    {
        _recordAt = DueAt(after);
        node.Schedule(TimeRecordDue.Instance, _recordAt - leader.Clock.At(node.Now));
    }
}

/// <summary>The log time may have to be written to the log.</summary>
internal sealed record TimeRecordDue
{
    public static readonly TimeRecordDue Instance = new();
}
