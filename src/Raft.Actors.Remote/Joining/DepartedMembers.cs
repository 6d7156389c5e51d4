using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Raft.Actors.Groups;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Addresses;

namespace Raft.Actors.Remote.Joining;

/// <summary>
/// Removes processes that are gone for good from the Akka cluster, because while they are unreachable no other process can join
/// or leave properly. This does not affect the members of the Raft group, which only Raft decides on.
/// </summary>
internal sealed class DepartedMembers : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly PeerProofs _proofs = PeerProofs.Of(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<Member, DateTimeOffset> _unreachableSince = [];
    private readonly HashSet<NodeId> _duplicates = [];

    /// <param name="discovered">The processes of a service; null for a process that has seed nodes.</param>
    public DepartedMembers(DiscoveredProcesses? discovered) => Receive<Tick>(_ => Look(discovered?.Listed));

    /// <summary>Set by Akka.NET.</summary>
    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), Interval);

    private void Look(IReadOnlyList<HostPort>? listed)
    {
        var state = _cluster.State;
        var now = Context.System.Scheduler.Now;
        foreach (var back in _unreachableSince.Keys.Except(state.Unreachable).ToArray()) _unreachableSince.Remove(back);
        foreach (var member in state.Unreachable) _unreachableSince.TryAdd(member, now);

        AkkaMember[] members = [.. state.Members.Order(Member.AgeOrdering).Select(m => Of(m, now))];
        foreach (var gone in Departures.Find(members).Union(listed is null ? [] : Departures.Unlisted(members, listed)))
        {
            _log.Info("{Address} is gone and is removed from the Akka cluster", HostPort.Of(gone.Address));
            _cluster.Down(gone.Address);
        }

        var duplicates = Departures.Duplicates(members).ToArray();
        _duplicates.IntersectWith(duplicates.Select(t => t.Node));
        foreach (var (node, older, younger) in duplicates.Where(t => _duplicates.Add(t.Node)))
            _log.Warning(
                "Two processes run as node {Node}: {Older} and {Younger}. Give each its own node id and data folder",
                node, HostPort.Of(older), HostPort.Of(younger));
    }

    private AkkaMember Of(Member member, DateTimeOffset now) => new(
        member.Address, ClusterDirectory.NodeOf(member), member.Status,
        _unreachableSince.TryGetValue(member, out var since) ? now - since : null, _proofs.Transport?.NodeAt(member.Address));

    private sealed record Tick : INoSerializationVerificationNeeded;
}
