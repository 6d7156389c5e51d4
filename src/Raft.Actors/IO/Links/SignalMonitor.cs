using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// Sends the signals of this process to the others at each heartbeat interval, and receives theirs. It wakes nodes that hibernate
/// when the signals of the process with which they do so end, or are of another epoch, and when a process without which they do
/// so is heard again (docs/design/groups.md).
/// </summary>
internal sealed class SignalMonitor : ReceiveActor, IWithTimers
{
    private readonly NodeId _self;
    private readonly TimeSpan _interval;
    private readonly ProcessSignals _signals;
    private readonly PeerProofs _proofs = PeerProofs.Of(Context.System);
    private readonly Func<IEnumerable<IActorRef>> _others;

    /// <summary>The nodes by the signals that they rely on, so that a check costs the same however many there are.</summary>
    private readonly Dictionary<(NodeId With, long Epoch, TimeSpan Timeout), HashSet<IActorRef>> _hibernating = [];

    /// <summary>The leaders by the absent member for which they wait.</summary>
    private readonly Dictionary<NodeId, HashSet<IActorRef>> _waiting = [];

    /// <param name="self">The name of this process's nodes.</param>
    /// <param name="interval">The interval between two signals.</param>
    /// <param name="signals">Knows which signals have arrived.</param>
    /// <param name="others">Returns the monitors of the other processes; none if no group can hibernate.</param>
    public SignalMonitor(NodeId self, TimeSpan interval, ProcessSignals signals, Func<IEnumerable<IActorRef>> others)
    {
        (_self, _interval, _signals, _others) = (self, interval, signals, others);
        signals.Monitor = Self;
        Receive<ProcessSignal>(OnSignal);
        Receive<HibernatesWith>(OnHibernates);
        Receive<HibernatesWithout>(OnHibernates);
        Receive<SignalDue>(_ => OnSignalDue());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart() => OnSignalDue();

    private void OnSignal(ProcessSignal signal)
    {
        if (!_proofs.Is(Sender.Path.Address, signal.From)) return;
        _signals.OnSignal(signal, Now);
        if (!_waiting.Remove(signal.From, out var leaders)) return;
        foreach (var leader in leaders) leader.Tell(WakeUp.Instance);
    }

    private void OnHibernates(HibernatesWith node)
    {
        var signals = (node.With, node.Epoch, node.Timeout);
        if (!_hibernating.TryGetValue(signals, out var nodes)) _hibernating[signals] = nodes = [];
        nodes.Add(node.Node);
    }

    private void OnHibernates(HibernatesWithout leader)
    {
        if (!_waiting.TryGetValue(leader.Absent, out var leaders)) _waiting[leader.Absent] = leaders = [];
        leaders.Add(leader.Node);
    }

    private void OnSignalDue()
    {
        var signal = new ProcessSignal(_self, _signals.Epoch);
        foreach (var other in _others()) other.Tell(signal);
        foreach (var (key, nodes) in _hibernating.ToArray())
        {
            if (_signals.HeardAt(key.With, key.Epoch) is { } at && Now - at < key.Timeout) continue;
            _hibernating.Remove(key);
            foreach (var node in nodes) node.Tell(WakeUp.Instance);
        }

        Timers.StartSingleTimer(SignalDue.Instance, SignalDue.Instance, _interval);
    }

    private sealed record SignalDue
    {
        public static readonly SignalDue Instance = new();
    }
}

/// <summary>Tells the <see cref="SignalMonitor"/> that a node hibernates while signals of another process arrive.</summary>
/// <param name="Node">The node, which gets <see cref="WakeUp"/>.</param>
/// <param name="With">The node of the other process.</param>
/// <param name="Epoch">The epoch of the other process.</param>
/// <param name="Timeout">How long the other process may be silent.</param>
internal sealed record HibernatesWith(IActorRef Node, NodeId With, long Epoch, TimeSpan Timeout);

/// <summary>Tells the <see cref="SignalMonitor"/> that a leader hibernates while another process is silent.</summary>
/// <param name="Node">The leader, which gets <see cref="WakeUp"/>.</param>
/// <param name="Absent">The node of the other process.</param>
internal sealed record HibernatesWithout(IActorRef Node, NodeId Absent);

/// <summary>A condition of a node's hibernation has ended. A node that does not hibernate ignores it.</summary>
internal sealed record WakeUp
{
    public static readonly WakeUp Instance = new();
}
