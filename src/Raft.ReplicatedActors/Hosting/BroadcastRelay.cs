using System.IO.Hashing;
using System.Text;
using Akka.Actor;
using Google.Protobuf;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>
/// Connects a process's <see cref="BroadcastHub"/> to those of the others. A frame goes up as a query and down as a report: the
/// transport lets a client send the former, and an earlier release, which lacks the actor, can read and drop both.
/// </summary>
internal sealed class BroadcastRelay : IBroadcastNetwork
{
    private readonly ActorSystem _system;
    private readonly string _name;
    private readonly NodeId? _self;
    private readonly GroupNodes _nodes;

    /// <summary>The actor may get a frame before its creation has returned.</summary>
    private readonly Lazy<IActorRef> _actor;

    /// <param name="system">The ActorSystem.</param>
    /// <param name="actors">The name of the replicated actors.</param>
    /// <param name="nodes">Knows the addresses of the nodes.</param>
    /// <param name="self">The process's node; null in a client.</param>
    /// <param name="requestTimeout">How long a client waits for a node.</param>
    /// <param name="portOf">Returns the program's way to the hub, which has the filters.</param>
    public BroadcastRelay(
        ActorSystem system, string actors, GroupNodes nodes, NodeId? self, TimeSpan requestTimeout,
        Func<BroadcastHub, BroadcastPort> portOf)
    {
        (_system, _name, _nodes, _self) = (system, $"replicated-actors-{actors}-broadcasts", nodes, self);
        var unique = $"{ProcessMetrics.ScopeOf(system)} {actors} {system.Scheduler.Now.UtcTicks} {Environment.ProcessId}";
        (Id, RequestTimeout) = (XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(unique)), requestTimeout);
        var hub = new BroadcastHub(this, HeapBudget.OfProcess);
        Port = portOf(hub);
        hub.Check = Port.CheckForClientAsync;
        _actor = new(() => system.ActorOf(Props.Create(() => new Receiver(hub)), _name));
        _ = _actor.Value;
        var (metrics, series) = (new MetricSource(ProcessMetrics.Of(system)), new Series(Group: null, self?.Value ?? ""));
        metrics.Counter(
            "raft.actor.broadcast.sent",
            "{message}",
            "Messages of broadcasts that have set out at this node.",
            () => [new Reading(hub.Sent, series)]);
        metrics.Counter(
            "raft.actor.broadcast.dropped",
            "{message}",
            "Messages of broadcasts that were dropped for a slow watcher or a slow process.",
            () => [new Reading(hub.Dropped, series)]);
    }

    public BroadcastPort Port { get; }

    public ulong Id { get; }

    public bool IsClient => _self is null;

    public TimeSpan Now => _system.Scheduler.HighResMonotonicClock;

    public TimeSpan RequestTimeout { get; }

    public IEnumerable<string> Nodes => _nodes.Ids.Where(node => node != _self).Select(node => node.Value);

    public void Send(string node, BroadcastFrame frame)
    {
        try
        {
            var query = new ClientQuery([new Query(RequestId: 1, frame.ToByteArray())], ReadConsistency.Stale);
            _nodes.ActorNamed(new NodeId(node), _name).Tell(query, _actor.Value);
        }
        catch (NoSuchNodeException)
        {
            // Another node has just taken its address, and the next tick ends the session.
        }
    }

    public void RequestFlush() => _actor.Value.Tell(Signal.Flush, ActorRefs.NoSender);

    private enum Signal
    {
        Flush,
        Tick,
    }

    private sealed class Receiver(BroadcastHub hub) : UntypedActor, IWithTimers
    {
        public ITimerScheduler Timers { get; set; } = null!;

        protected override void OnReceive(object message)
        {
            var (sender, self) = (Sender, Self);
            switch (message)
            {
                case Signal.Flush: hub.Flush(); break;
                case Signal.Tick: hub.Tick(); break;
                case ClientQuery { Queries: [var query] } when Read(query.Payload) is { } frame:
                    hub.OnUp(frame, reply => sender.Tell(new ProcessReported(reply.ToByteArray()), self));
                    break;
                case ProcessReported report when Read(report.Report) is { } frame: hub.OnDown(frame); break;
                default: Unhandled(message); break;
            }

            if (!Timers.IsTimerActive(Signal.Tick) && hub.IsActive)
                Timers.StartSingleTimer(Signal.Tick, Signal.Tick, BroadcastLimits.Tick);
        }

        /// <summary>The hub outlives a failure of this actor.</summary>
        protected override void PreRestart(Exception reason, object message) => Self.Tell(Signal.Flush);

        protected override void PostStop() => hub.Stop();

        private static BroadcastFrame? Read(ReadOnlyMemory<byte> bytes)
        {
            try
            {
                return BroadcastFrame.Parser.ParseFrom(bytes.Span);
            }
            catch (InvalidProtocolBufferException)
            {
                return null;
            }
        }
    }
}
