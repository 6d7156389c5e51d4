using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Monitoring;

/// <summary>
/// Publishes the state of a node: at once when its role, term or leader changes, and ten times a second while somebody watches
/// and its indexes move. It learns everything from messages, so the node does not depend on it.
/// </summary>
/// <param name="mediator">The DistributedPubSub mediator.</param>
/// <param name="node">The node actor.</param>
/// <param name="self">The node's name.</param>
/// <param name="group">The node's group.</param>
/// <param name="telemetry">The node's telemetry.</param>
internal sealed class StatePublisher(IActorRef mediator, IActorRef node, NodeId self, GroupId group, NodeTelemetry telemetry)
    : UntypedActor, IWithTimers, IDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ActivityInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a request of a monitor is valid. Monitors repeat it once a second.</summary>
    private static readonly TimeSpan Interest = TimeSpan.FromSeconds(4);

    private CommitMeter? _meter;
    private object? _published;
    private TimeSpan _wantedUntil;
    private TimeSpan _watchedUntil;

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Clock => Context.System.Scheduler.MonotonicClock;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RoleChanged or NodeHalted: Look(); break;
            case NodeStatus now: OnStatus(now, isNew: !TransitionDetector.AreSame(_published as NodeStatus, now)); break;
            case NodeDown down: OnStatus(down, isNew: !down.Equals(_published)); break;
            case MonitoringRequested wanted: OnWanted(wanted); break;
            case LookDue: OnLookDue(); break;
            case ActivityDue: OnActivityDue(); break;
            default: Unhandled(message); break;
        }
    }

    protected override void PreStart() => node.Tell(ListenToRole.Instance);

    public void Dispose() => _meter?.Dispose();

    private void Look() => node.Tell(GetStatus.Instance);

    private void OnStatus(object status, bool isNew)
    {
        _published = status;
        if (isNew) Publish(status);
    }

    private void Publish(object news) => mediator.Tell(new Publish(MonitoringTopics.Nodes(group), news));

    private void OnWanted(MonitoringRequested wanted)
    {
        _wantedUntil = Clock + Interest;
        if (wanted.IsWatched) _watchedUntil = _wantedUntil;
        if (wanted.IsWatched && !Timers.IsTimerActive(nameof(LookDue)))
            Timers.StartPeriodicTimer(nameof(LookDue), new LookDue(), TimeSpan.Zero, LookInterval);
        if (_meter is not null) return;
        _meter = new CommitMeter(telemetry);
        Timers.StartPeriodicTimer(nameof(ActivityDue), new ActivityDue(), TimeSpan.Zero, ActivityInterval);
        Look();
    }

    private void OnLookDue()
    {
        if (Clock > _watchedUntil) Timers.Cancel(nameof(LookDue));
        else Look();
    }

    private void OnActivityDue()
    {
        if (Clock > _wantedUntil)
        {
            Timers.Cancel(nameof(ActivityDue));
            _meter?.Dispose();
            _meter = null;
        }
        else if (_meter?.Drain(Clock) is { } activity && _published is NodeStatus { Role: RaftRole.Leader } leader)
        {
            Publish(new LeaderActivity(self, leader.Term, activity.PerSecond, activity.P50, activity.P99));
        }
    }

    private sealed record LookDue : INoSerializationVerificationNeeded;

    private sealed record ActivityDue : INoSerializationVerificationNeeded;
}
