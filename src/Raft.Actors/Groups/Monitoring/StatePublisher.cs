using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;

namespace Raft.Actors.Monitoring;

/// <summary>
/// Publishes the state of a node: at once when its role, term or leader changes, and ten times a second while somebody watches
/// and its indexes move. It learns everything from messages, so the node does not depend on it.
/// </summary>
/// <param name="mediator">The DistributedPubSub mediator.</param>
/// <param name="node">The node actor.</param>
/// <param name="group">The node's group.</param>
internal sealed class StatePublisher(IActorRef mediator, IActorRef node, GroupId group) : UntypedActor, IWithTimers
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a request of a monitor is valid. Monitors repeat it once a second.</summary>
    private static readonly TimeSpan Interest = TimeSpan.FromSeconds(4);

    private object? _published;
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
            default: Unhandled(message); break;
        }
    }

    protected override void PreStart() => node.Tell(ListenToRole.Instance);

    private void Look() => node.Tell(GetStatus.Instance);

    private void OnStatus(object status, bool isNew)
    {
        _published = status;
        if (isNew) mediator.Tell(new Publish(MonitoringTopics.Nodes(group), status));
    }

    private void OnWanted(MonitoringRequested wanted)
    {
        if (!wanted.IsWatched) return;
        _watchedUntil = Clock + Interest;
        if (!Timers.IsTimerActive(nameof(LookDue)))
            Timers.StartPeriodicTimer(nameof(LookDue), new LookDue(), TimeSpan.Zero, LookInterval);
    }

    private void OnLookDue()
    {
        if (Clock > _watchedUntil) Timers.Cancel(nameof(LookDue));
        else Look();
    }

    private sealed record LookDue : INoSerializationVerificationNeeded;
}
