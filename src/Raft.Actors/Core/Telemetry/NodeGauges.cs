using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Telemetry;

/// <summary>
/// A node's gauges. The actor publishes its newest state and reader threads take it, so neither waits for the other. A stopped
/// node reports nothing.
/// </summary>
internal sealed class NodeGauges
{
    private readonly MetricSource _source;
    private readonly Series _own;
    private NodeReading? _node;
    private readonly SharedObservable _role;
    private LeaderReading? _leader;
    private IStateMachineAlarms? _alarms;
    private ILeaseCounts? _leases;

    /// <param name="source">The node's part of the metrics.</param>
    /// <param name="own">Labels of every measurement.</param>
    public NodeGauges(MetricSource source, Series own)
    {
        (_source, _own) = (source, own);
        _role = Observe("raft.role", null, "0 follower, 1 candidate, 2 leader.", node => (long)node.Role);
        Observe("raft.term", "{term}", "The node's current term.", node => node.Term.Value);
        Observe("raft.commit.index", "{entry}", "Last index known to be committed.", n => n.CommitIndex.Value);
        Observe("raft.applied.index", "{entry}", "Last index that the state machine applied.", n => n.LastApplied.Value);
        Observe("raft.log.last_index", "{entry}", "Index of the last entry in its log.", n => n.LastIndex.Value);
        Observe("raft.state.size", "By", "Size of the state; 0 if the state machine does not know it.", n => n.StateBytes);
        Observe("raft.alarm.no_leader", null, "1 while the node knows no leader.", n => n.KnowsLeader ? 0 : 1);
        Observe("raft.alarm.space", null, "1 while the quota or the disk is full.", n => n.LacksSpace ? 1 : 0);
        Observe("raft.alarm.tampering", null, "1 once the node has found tampering.", n => n.FoundTampering ? 1 : 0);
        Observe("raft.alarm.leader_work", null, "1 while work for the leader fails.", n => n.Jobs?.Alarm is null ? 0 : 1);
        Observe("raft.alarm.apply", null, "1 while the state machine hangs.", _ => Alarms?.IsStuck == true ? 1 : 0);
        Observe("raft.alarm.divergence", null, "1 while replicas differ.", _ => Alarms?.Differing.Any() == true ? 1 : 0);
        source.Gauge(
            "raft.divergence.index", "{entry}", "Index at which the peer's replica was first seen to differ.", ReadDifferences);
        source.Gauge(
            "raft.queue.length", "{item}", "Items waiting in the node, by queue, and appends in flight by peer.", ReadQueues);
        source.Gauge(
            "raft.peer.lag", "{entry}", "Entries of the leader's log that the peer lacks.", () => PerPeer(own, peer => peer.Lag));
        source.Gauge(
            "raft.peer.stalled",
            "s",
            "How long the peer has lacked committed entries without receiving any, whether it answers or not.",
            () => PerPeer(own, peer => (long)Stalled(peer).TotalSeconds));
        source.Gauge("raft.backup.age", "s", "Age of the last point that can be restored.", ReadBackupAge);
        source.Gauge("raft.backup.alarm", null, "1 if the backups fail, or would fail later.", ReadBackupAlarm);
        source.Gauge("raft.leases", "{lease}", "Leases of the store.", () => OfLeases(all => all.Leases));
        source.Counter(
            "raft.leases.expired", "{lease}", "Expiries that the node has applied.", () => OfLeases(all => all.Expired));
        source.Gauge("raft.locks", "{lock}", "Locks that are held.", () => OfLeases(all => all.Locks));
        source.Gauge("raft.locks.waiters", "{waiter}", "Contenders that wait for a lock.", () => OfLeases(all => all.Waiters));
    }

    /// <summary>Whether anything listens.</summary>
    public bool AreRead => _role.Enabled;

    /// <summary>The node's newest state; null if it has stopped.</summary>
    public NodeReading? Node
    {
        set
        {
            Volatile.Write(ref _node, value);
            if (value is not { Role: RaftRole.Leader }) Leader = null;
        }
    }

    /// <summary>The alarms of the node's state machine; null before it has one.</summary>
    public IStateMachineAlarms? Alarms
    {
        private get => Volatile.Read(ref _alarms);
        set => Volatile.Write(ref _alarms, value);
    }

    /// <summary>The leases and locks of the node's state machine; null if it has none.</summary>
    public ILeaseCounts? Leases
    {
        set => Volatile.Write(ref _leases, value);
    }

    /// <summary>The leader's newest state; null if the node does not lead.</summary>
    public LeaderReading? Leader
    {
        set => Volatile.Write(ref _leader, value);
    }

    /// <summary>The leader publishes nothing until it wakes up, and absent members stay stalled meanwhile.</summary>
    /// <param name="elapsed">Returns the time since this call, on any thread.</param>
    public void OnHibernates(Func<TimeSpan> elapsed)
    {
        if (Volatile.Read(ref _leader) is { } leader) Leader = leader with { Hibernated = elapsed };
    }

    private TimeSpan Stalled(PeerReading peer) =>
        peer.Lag > 0 && Volatile.Read(ref _leader)?.Hibernated is { } elapsed ? peer.Stalled + elapsed() : peer.Stalled;

    private SharedObservable Observe(string name, string? unit, string description, Func<NodeReading, long> value) =>
        _source.Gauge(name, unit, description, () => Volatile.Read(ref _node) is { } node ? [new(value(node), _own)] : []);

    private IEnumerable<Reading> OfLeases(Func<ILeaseCounts, long> value) =>
        Volatile.Read(ref _node) is not null && Volatile.Read(ref _leases) is { } leases ? [new(value(leases), _own)] : [];

    private IEnumerable<Reading> ReadBackupAge() =>
        Volatile.Read(ref _node)?.BackupAge is { } age ? [new((long)age().TotalSeconds, _own)] : [];

    private IEnumerable<Reading> ReadBackupAlarm() =>
        Volatile.Read(ref _node) is { BackupAge: not null } node ? [new(node.HasBackupAlarm ? 1 : 0, _own)] : [];

    private IEnumerable<Reading> ReadQueues()
    {
        if (Volatile.Read(ref _node) is not { } node) return [];
        var own = new List<Reading>
        {
            Queue("unwritten", node.Unwritten),
            Queue("unapplied", node.CommitIndex.Value - node.LastApplied.Value),
            Queue("queries", node.Queries),
        };
        if (Volatile.Read(ref _leader) is { } leader)
        {
            own.Add(Queue("proposals", leader.Proposals));
            own.Add(Queue("reads", leader.Reads));
            own.AddRange(PerPeer(_own.With("raft.queue", "inflight"), peer => peer.Inflight));
        }

        return own;
    }

    private IEnumerable<Reading> ReadDifferences() =>
        from found in (Volatile.Read(ref _node) is null ? null : Alarms?.Differing) ?? []
        select new Reading(found.Index.Value, _own.With(RaftTelemetry.PeerTag, found.Node.Value));

    private Reading Queue(string name, long length) => new(length, _own.With("raft.queue", name));

    private IEnumerable<Reading> PerPeer(Series series, Func<PeerReading, long> value) =>
        from peer in Volatile.Read(ref _leader)?.Peers ?? []
        select new Reading(value(peer), series.With(RaftTelemetry.PeerTag, peer.Peer.Value));
}

/// <summary>A node's state at one moment.</summary>
/// <param name="Role">Its role.</param>
/// <param name="Term">Its term.</param>
/// <param name="CommitIndex">Last index known to be committed.</param>
/// <param name="LastApplied">Last index applied.</param>
/// <param name="LastIndex">Index of its last entry.</param>
/// <param name="Unwritten">Changes that are not on disk yet.</param>
/// <param name="Queries">Queries that its state machine has not answered.</param>
internal sealed record NodeReading(
    RaftRole Role, Term Term, LogIndex CommitIndex, LogIndex LastApplied, LogIndex LastIndex, long Unwritten, int Queries)
{
    public bool KnowsLeader { get; init; }

    /// <summary>The size of its state.</summary>
    public long StateBytes { get; init; }

    /// <summary>Whether the state exceeds its quota, or the disk is full.</summary>
    public bool LacksSpace { get; init; }

    /// <summary>Whether it has found tampering with a signed log.</summary>
    public bool FoundTampering { get; init; }

    /// <summary>The work for the leader, which can fail while the node gets no message.</summary>
    public LeaderJobs? Jobs { get; init; }

    /// <summary>Returns the present age of the backups on any thread, as it rises without messages too; null for none.</summary>
    public Func<TimeSpan>? BackupAge { get; init; }

    public bool HasBackupAlarm { get; init; }
}

/// <summary>A leader's state at one moment.</summary>
/// <param name="Proposals">Accepted commands that are not applied.</param>
/// <param name="Reads">Linearizable reads that are not confirmed.</param>
/// <param name="Peers">The state of its followers.</param>
internal sealed record LeaderReading(int Proposals, int Reads, IReadOnlyList<PeerReading> Peers)
{
    /// <summary>Returns for how long the leader has hibernated since; null if it is awake.</summary>
    public Func<TimeSpan>? Hibernated { get; init; }
}

/// <summary>A leader's view of one follower at one moment.</summary>
/// <param name="Peer">The follower.</param>
/// <param name="Inflight">Appends that are not answered.</param>
/// <param name="Lag">Entries of the leader's log that are not known to be on the follower's disk.</param>
/// <param name="Stalled">How long the follower has lacked committed entries without receiving any.</param>
internal readonly record struct PeerReading(NodeId Peer, int Inflight, long Lag, TimeSpan Stalled);
