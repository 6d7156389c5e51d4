using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Raft.Actors.Remote.Addresses;

namespace Raft.Actors.Remote.Joining;

/// <summary>
/// Logs that this process waits for its seed nodes, and that another process is silent. Akka.Cluster warns of both in its own
/// terms, which the log leaves out.
/// </summary>
internal sealed class MembershipReporter : ReceiveActor, IWithTimers
{
    /// <summary>Longer than a first seed node takes to form the cluster.</summary>
    private static readonly TimeSpan UsualWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongWait = TimeSpan.FromMinutes(1);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly string _seeds;
    private readonly string _advice;

    public MembershipReporter(JoiningOptions options)
    {
        _seeds = options.Discovered?.Name ?? string.Join(", ", options.Seeds);
        _advice = options.Discovered is null
            ? "Check that the first of them is running, and that RAFT_SEED_NODES or RAFT_MEMBERS has the right addresses"
            : "Check that the name lists all processes, also those that are not ready, this one as "
                + $"{HostPort.Of(_cluster.SelfAddress)}, and that they reach each other";
        Receive<Waited>(OnWaited);
        Receive<ClusterEvent.ReachabilityEvent>(OnReachability);
    }

    /// <summary>Set by Akka.NET.</summary>
    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IReachabilityEvent));
        Timers.StartSingleTimer(UsualWait, new Waited(IsLong: false), UsualWait);
        Timers.StartSingleTimer(LongWait, new Waited(IsLong: true), LongWait);
    }

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private static bool IsStopping => CoordinatedShutdown.Get(Context.System).ShutdownReason is not null;

    private void OnWaited(Waited waited)
    {
        if (IsStopping || _cluster.State.Members.Count > 0) return;
        if (waited.IsLong)
            _log.Warning("Still waiting to join the Akka cluster through {Seeds}. {Advice}", _seeds, _advice);
        else
            _log.Info("Waiting to join the Akka cluster through {Seeds}", _seeds);
    }

    private void OnReachability(ClusterEvent.ReachabilityEvent e)
    {
        if (IsStopping || e.Member.Status is not (MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up)) return;
        var address = HostPort.Of(e.Member.Address);
        if (e is ClusterEvent.UnreachableMember)
            _log.Warning("The process at {Address} does not respond to this or another one. Run raft doctor", address);
        else
            _log.Info("The process at {Address} responds again", address);
    }

    /// <summary>Some time has passed since the start.</summary>
    internal sealed record Waited(bool IsLong) : INoSerializationVerificationNeeded;
}
