using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Raft.Actors.Protocol;

namespace Raft.Actors.Monitoring;

/// <summary>
/// Receives what nodes publish, polls the nodes once a second, and updates <see cref="RaftMonitor"/>. Polling covers nodes that
/// DistributedPubSub does not reach: while one node is unreachable, Akka.Cluster does not admit a restarted process.
/// </summary>
/// <param name="mediator">Delivers what nodes publish; nobody without DistributedPubSub.</param>
/// <param name="monitor">The monitor to update.</param>
/// <param name="group">The group.</param>
/// <param name="pollAll">Requests the status of all nodes.</param>
internal sealed class MonitoringHub(
    IActorRef mediator, RaftMonitor monitor, GroupId group, Func<TimeSpan, Task<IReadOnlyList<NodeView>>> pollAll)
    : UntypedActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The pause between polls for readers if nodes can't publish, so that no countdown seems to end.</summary>
    private static readonly TimeSpan WatchedPause = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// Maximum number of nodes that are accepted before their address is known; a multiple of the size of any group.
    /// </summary>
    public const int MaxUnpolled = 64;

    /// <summary>When each node last published something since the last poll; at most <see cref="MaxUnpolled"/> nodes.</summary>
    private readonly Dictionary<NodeId, TimeSpan> _publishedAt = [];

    /// <summary>The readers that wait for a poll which has not begun yet.</summary>
    private readonly List<PollWanted> _waiting = [];
    private readonly ActivitySampler _activity = new();
    private bool _isPolling;

    /// <summary>Whether the poll of this second has yet to begin, because an earlier one still runs.</summary>
    private bool _isDue;

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Clock => Context.System.Scheduler.MonotonicClock;

    private static DateTimeOffset Time => Context.System.Scheduler.Now;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case NodeStatus status: OnPublished(status.NodeId, status, down: null); break;
            case NodeDown down: OnPublished(down.NodeId, status: null, down); break;
            case Polled polled: OnPolled(polled); break;
            case Tick: OnTick(); break;
            case Look: Poll(); break;
            case Watched: RequestPublishing(); break;
            case PollWanted wanted:
                _waiting.Add(wanted);
                Poll();
                break;
            case SubscribeAck or LeaderActivity: break;
            default: Unhandled(message); break;
        }
    }

    protected override void PreStart()
    {
        mediator.Tell(new Subscribe(MonitoringTopics.Nodes(group), Self));
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TimeSpan.Zero, Interval);
    }

    protected override void PostStop() => monitor.End();

    private void OnPublished(NodeId node, NodeStatus? status, NodeDown? down)
    {
        if (_publishedAt.Count >= MaxUnpolled && !_publishedAt.ContainsKey(node)) return;
        var at = Time;
        _publishedAt[node] = Clock;
        monitor.Change(state => state.PutPublished(node, status, down, at));
    }

    private void OnTick()
    {
        RequestPublishing();
        _isDue = true;
        Poll();
    }

    private void Poll()
    {
        if (_isPolling) return;
        var begun = new Polled(Clock, IsSampled: _isDue, Views: [], Wanted: [.. _waiting]);
        (_isPolling, _isDue) = (true, false);
        _waiting.Clear();
        pollAll(Interval).PipeTo(Self, success: views => begun with { Views = views }, failure: _ => begun);
    }

    private void RequestPublishing() =>
        mediator.Tell(new Publish(
            MonitoringTopics.Wanted, new MonitoringRequested(monitor.Readers.Count > 0) { Group = group }));

    /// <summary>What a node has published since the poll began is newer than its answer, or than its silence.</summary>
    private void OnPolled(Polled polled)
    {
        _isPolling = false;
        var at = Time;
        var news = polled.Views
            .Where(v => !(_publishedAt.TryGetValue(v.Node.NodeId, out var published) && published >= polled.Since))
            .ToArray();
        var published = _publishedAt.Where(h => h.Value >= polled.Since).Select(h => h.Key);
        var known = polled.Views.Select(s => s.Node.NodeId).Concat(published).ToHashSet();
        monitor.Change(state => news.SelectMany(s => state.Put(s, at)).ToArray());
        monitor.Change(state => state.Keep(known));
        if (polled.IsSampled && _activity.Take(polled.Views, polled.Since, at) is { } sample)
            monitor.Change(state => state.Add(sample));
        foreach (var (node, _) in _publishedAt.Where(h => h.Value < polled.Since).ToArray()) _publishedAt.Remove(node);
        monitor.OnPolled();
        foreach (var wanted in polled.Wanted) wanted.Done.TrySetResult();
        if (_waiting.Count > 0 || _isDue) Poll();
        else if (mediator.IsNobody() && monitor.Readers.Count > 0)
            Timers.StartSingleTimer(nameof(Look), new Look(), WatchedPause);
    }

    /// <summary>A reader wants to begin with the present state.</summary>
    internal sealed record PollWanted(TaskCompletionSource Done) : INoSerializationVerificationNeeded;

    /// <summary>A reader subscribed.</summary>
    internal sealed class Watched : INoSerializationVerificationNeeded
    {
        public static readonly Watched Instance = new();
    }

    private sealed record Tick : INoSerializationVerificationNeeded;

    private sealed record Look : INoSerializationVerificationNeeded;

    private sealed record Polled(TimeSpan Since, bool IsSampled, IReadOnlyList<NodeView> Views, IReadOnlyList<PollWanted> Wanted)
        : INoSerializationVerificationNeeded;
}
