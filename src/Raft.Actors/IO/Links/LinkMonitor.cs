using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Dispatching;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// Renews connections that are open but useless. Akka.Remote can go on exchanging its own heartbeats over a connection from which
/// it no longer reads messages (docs/design/bootstrap.md). The monitors of all processes send each other probes; a probe also
/// says whether its sender hears the receiver. A monitor that detects silence in either direction closes the connection that its
/// own process opened. Each connection was opened by one of the two processes, so one of them closes it. An ActorSystem has one
/// monitor for all its groups, which also sends and receives the batches of their RPCs.
/// </summary>
internal sealed class LinkMonitor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RaftSettings _settings;
    private readonly SharedLinks _links;
    private readonly PeerLinks _peers;
    private readonly OpenLinks _open = OpenLinks.Of(Context.System);
    private readonly Dictionary<NodeId, LinkWatch> _watches = [];
    private readonly Dictionary<NodeId, LinkProbe> _told = [];

    /// <param name="settings">The node's name and <c>raft.silent-link-timeout</c>.</param>
    /// <param name="links">The nodes of all groups, and the state of the connections to them.</param>
    public LinkMonitor(RaftSettings settings, SharedLinks links)
    {
        _settings = settings;
        _links = links;
        _peers = links.Peers;
        Receive<LinkProbe>(OnProbe);
        Receive<NodeDiagnostics>(OnDiagnostics);
        Receive<LookNow>(_ => LookAtAll());
        Receive<RpcBatch>(batch => _links.Deliver(batch, Sender.Path.Address));
        Receive<BatchDue>(due => Send(due.Batcher));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private TimeSpan Interval => _settings.SilentLinkTimeout / LinkWatch.MaxMisses;

    protected override void PreStart()
    {
        if (!_open.AreKnown)
            _log.Warning(
                "{Node} can't renew silent connections: akka.remote.dot-netty.tcp.applied-adapters lacks raft-links.",
                _settings.NodeId);
        LookAtAll();
    }

    /// <summary>Under load, a batch also waits for the work of other threads. Otherwise it saves waking one.</summary>
    private static void Send(RpcBatcher batcher)
    {
        if (batcher.IsBusy) RunBatch.Queue(new ActionRunnable(batcher.Send));
        else batcher.Send();
    }

    private void OnProbe(LinkProbe probe)
    {
        if (!IsFrom(probe.From)) return;
        _peers.Heard(probe.From);
        _told[probe.From] = probe;
        if (_links.Releases.OnProbe(probe) && _links.Known.Where(member => member.Id == probe.From).ToArray() is [var peer])
            _links.DiagnosticsOf(_settings.Group, peer).Tell(GetDiagnostics.Instance);
    }

    private void OnDiagnostics(NodeDiagnostics diagnostics)
    {
        if (IsFrom(diagnostics.NodeId)) _links.Releases.OnDiagnostics(diagnostics);
    }

    private bool IsFrom(NodeId node) => _links.IsKnown(node) && PeerProofs.Of(Context.System).Is(Sender.Path.Address, node);

    private void LookAtAll()
    {
        var others = _links.Known.Where(m => m.Id != _settings.NodeId).ToArray();
        foreach (var gone in _watches.Keys.Except(others.Select(m => m.Id)).ToArray())
        {
            _watches.Remove(gone);
            _told.Remove(gone);
            _peers.Forget(gone);
        }

        foreach (var member in others) LookAt(member);
        _links.SignalTo(others);

        // A one-shot timer, so that a process that was suspended does not make up for missed checks.
        Timers.StartSingleTimer(LookNow.Instance, LookNow.Instance, Interval);
    }

    private void LookAt(RaftMember member)
    {
        var isHeard = _peers.HeardSinceLastCheck(member.Id);
        bool? hearsNothing = _told.Remove(member.Id, out var probe) ? probe.HearsNothing : null;
        var link = _open.Find(member.Host, member.Port);
        link?.Check();
        if (!_watches.TryGetValue(member.Id, out var watch)) _watches[member.Id] = watch = new LinkWatch();
        _peers.Watched(member.Id);
        var rest = watch.Rest;
        switch (watch.Look(new LinkView(link?.Number, link?.Received ?? 0, isHeard, hearsNothing)))
        {
            case LinkVerdict.RenewSilent: Renew(member.Id, link!, $"{member.Id} has been silent", rest); break;
            case LinkVerdict.RenewUnheard: Renew(member.Id, link!, $"{member.Id} has received nothing", rest); break;
            case LinkVerdict.Keep: break;
        }

        _links.To(member).Groups = _links.Groups;
        if (probe is not null) _links.To(member).OnProbe(probe);
        _links.To(member).Check(isProbed: hearsNothing is not null);
        _links.MonitorOf(member).Tell(
            new LinkProbe(_settings.NodeId, !isHeard) { TakesClientMessages = true, Release = PeerReleases.Own });
    }

    private void Renew(NodeId peer, Link link, string why, int rest)
    {
        link.Disassociate("no messages get through", _log);

        // A peer that was never heard may still dial this node's former address. The doctor notices if that lasts.
        if (!_peers.WasEverHeard(peer)) return;
        _log.Warning(
            "{Node} renews its connection to {Peer}, which is open although {Why} for {Silence} s. It waits at least {Rest} s "
            + "before it renews the connection again.",
            _settings.NodeId,
            peer,
            why,
            _settings.SilentLinkTimeout.TotalSeconds,
            (rest * Interval).TotalSeconds);
        _peers.Renewed(peer, Context.System.Scheduler.MonotonicClock);
    }

    /// <summary>Checks all connections.</summary>
    public sealed record LookNow
    {
        public static readonly LookNow Instance = new();
    }
}
