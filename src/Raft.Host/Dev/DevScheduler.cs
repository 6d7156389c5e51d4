using Akka.Actor.Internal;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Execution;
using Raft.Actors.Nodes;
using Raft.Actors.Remote.Dispatching;

namespace Raft.Host.Dev;

/// <summary>
/// The scheduler of a <c>raft dev</c> node. The Raft node, its clients, and its state machine, which times the leases, get the
/// time of the <see cref="DevClock"/>. All other actors get the real time, so that connections, gossip and the dashboard work
/// while Raft stands still. Metrics measure with the high-resolution clock, which is always the real one.
/// </summary>
/// <param name="config">The configuration of the ActorSystem.</param>
/// <param name="log">The log for exceptions of scheduled actions.</param>
internal sealed class DevScheduler(Config config, ILoggingAdapter log) : QuietScheduler(config, log)
{
    private readonly QuietScheduler _raft = new(config, log, DevProcess.Of(config).Motion.Clock);

    protected override QuietScheduler OfCaller =>
        InternalCurrentActorCellKeeper.Current?.Props.Type is { } actor
        && (actor == typeof(RaftNode) || actor == typeof(RaftClientActor) || actor == typeof(StateMachineActor))
            ? _raft
            : this;

    public override void Dispose()
    {
        _raft.Dispose();
        base.Dispose();
    }
}
