using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Runtime;

/// <summary>What the parts of a node need of its actor and its process. It has nothing of Raft's state.</summary>
/// <param name="actor">The context of the node's actor; all calls are made on its thread.</param>
/// <param name="timers">The node's actor, which owns the timers.</param>
/// <param name="logger">The logger of the node's actor.</param>
internal sealed class NodeContext(IActorContext actor, IWithTimers timers, ILoggingAdapter logger)
{
    private const int MaxWarnings = 64;

    private readonly IScheduler _clock = actor.System.Scheduler;
    private readonly HashSet<string> _warnings = [];

    public required RaftSettings Settings { get; init; }

    public required IPeers Peers { get; init; }

    public required NodeTelemetry Telemetry { get; init; }

    public required UnusedNumbers Numbers { get; init; }

    public NodeId Id => Settings.NodeId;

    /// <summary>The time on the node's monotonic clock.</summary>
    public TimeSpan Now => _clock.MonotonicClock;

    /// <summary>The time on the wall clock. It may end a lease early, and no other rule of Raft depends on it.</summary>
    public DateTimeOffset WallClock => _clock.Now;

    public ILoggingAdapter Logger => logger;

    public ITimerScheduler Timers => timers.Timers;

    public IActorRef Self => actor.Self;

    /// <summary>The sender of the current message.</summary>
    public IActorRef Sender => actor.Sender;

    /// <summary>The node's supervisor.</summary>
    public IActorRef Parent => actor.Parent;

    /// <summary>The leader would drop a request that this process sends in the name of another one.</summary>
    public bool MayForward => !Peers.Proofs.AreRequired || Sender.Path.Address.HasLocalScope;

    /// <summary>Schedules a message to the node itself, in place of the same one that was scheduled before.</summary>
    public void Schedule(object message, TimeSpan delay) => Timers.StartSingleTimer(message, message, delay);

    /// <summary>
    /// Answers a client in the supervisor's name. That reference stays valid when this node restarts, and the supervisor answers
    /// in the meantime.
    /// </summary>
    public void Answer(object reply) => Sender.Tell(reply, Parent);

    /// <summary>Tells a client to look for the leader.</summary>
    public void Redirect(IEnumerable<long> requestIds) =>
        Answer(new ClientReplies([.. requestIds.Select(id => new NotLeader(id))]));

    /// <summary>Logs each distinct warning once, because a misconfigured peer repeats its messages many times a second.</summary>
    public void WarnOnce(string warning)
    {
        if (_warnings.Count < MaxWarnings && _warnings.Add(warning)) logger.Warning(warning);
    }

    /// <summary>Passes on the addresses that the log names. What other sources have told takes precedence.</summary>
    public void LearnAddresses(ClusterConfiguration members)
    {
        foreach (var member in members.All)
        {
            if (member.Address.Length > 0) Peers.Learn(member.Node, member.Address);
        }
    }

    public void Stop() => actor.Stop(actor.Self);

    /// <summary>The sender is a client, which may leave at any time without a warning in the log.</summary>
    public void NoteClient()
    {
        if (Sender.Path.Address.HasGlobalScope) RemoteClients.Of(actor.System).Add(Sender.Path.Address);
    }
}
