using Akka.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>
/// The checked settings of one node; <c>reference.conf</c> documents each key. The constructor throws if a value is wrong or
/// contradicts another one, so that a node never starts on a bad configuration. <see cref="RaftOptions"/> is generated from its
/// properties.
/// </summary>
public sealed partial class RaftSettings
{
    private const int FrameOverhead = 16 * 1024;
    private const int EntryOverhead = 4 * 1024;
    private const int MaxMembers = 9;
    private const double DriftLimit = 0.5;

    /// <summary>Reads and checks the <c>raft</c> section.</summary>
    /// <param name="config">
    /// The configuration of the ActorSystem, with <see cref="RaftConfig.Reference"/> as its fallback.
    /// </param>
    /// <exception cref="RaftConfigurationException">A value is wrong; the message names the key.</exception>
    public RaftSettings(Config config)
    {
        var read = new SettingsReader(config);
        foreach (var setting in Setting.OfNode) setting.Read(read, this);
        Client = new ClientSettings(read);
        IsQuotaAutomatic = QuotaAttribute.IsAutomatic(read, "raft.max-state-bytes");
        SnapshotChunkBytes = Math.Min(SnapshotChunkBytes, MaxAppendBytes);
        if (IdempotencyKeyLifetime < Client.RequestTimeout) IdempotencyKeyLifetime = Client.RequestTimeout;
        Check(read.Bytes("akka.remote.dot-netty.tcp.maximum-frame-size", min: 1));
        CheckPlacement();
    }

    /// <summary>The Raft group.</summary>
    [GroupName("raft.group")]
    public GroupId Group { get; private init; }

    /// <summary>This node's stable name: 1 to 64 letters, digits, dots, dashes and underscores.</summary>
    [NodeName("raft.node-id")]
    public NodeId NodeId { get; private init; }

    /// <summary>
    /// All voting members as <c>n1=host:port</c>, including this node: 1 to 9; either this or <see cref="BootstrapExpect"/>. The
    /// address is that of the member's Akka.Remote.
    /// </summary>
    [Members("raft.members")]
    public IReadOnlyList<RaftMember> Members { get; private init; } = [];

    /// <summary>
    /// Instead of members: the number of nodes, 1 to 9, that find each other through Akka.Cluster and bootstrap a cluster
    /// together. The same on all nodes, and more than half of all nodes that may start. 0 turns it off.
    /// </summary>
    [Count("raft.bootstrap-expect", Min = 0)]
    public int BootstrapExpect { get; private init; }

    /// <summary>
    /// Time for which a blank node asks the others and listens for a leader before it bootstraps a cluster, alone or with
    /// discovered nodes; zero turns it off.
    /// </summary>
    [Duration("raft.bootstrap-delay", CanBeOff = true)]
    public TimeSpan BootstrapDelay { get; private init; }

    /// <summary>
    /// The permanent name of the cluster: 1 to 64 letters, digits, dots, dashes and underscores. If it is not set, the members
    /// generate one when they bootstrap the cluster.
    /// </summary>
    [ClusterName("raft.cluster-id")]
    public ClusterId? ConfiguredClusterId { get; private init; }

    /// <summary>
    /// The name under which the cluster keeps its journals in a database that other clusters or groups use, too: 1 to 64 letters,
    /// digits, dots, dashes and underscores. It must stay the same for the life of the journals.
    /// </summary>
    [ClusterName("raft.journal-cluster")]
    public ClusterId? JournalCluster { get; private init; }

    /// <summary>The name of the node's journal within its database.</summary>
    internal string PersistenceId => PersistenceIdOf(JournalCluster, Group, NodeId);

    /// <summary>
    /// Returns the name of a node's journal. No name has a slash, so a name with slashes is that of one node only.
    /// </summary>
    internal static string PersistenceIdOf(ClusterId? cluster, GroupId group, NodeId node) =>
        cluster is { } name ? $"{name}/{group}/{node}" : $"raft-{group}-{node}";

    /// <summary>
    /// Why the node's journal may lack something that the node promised, as a clause; null if nothing is known to be missing. The
    /// journals of the packages set this; with another one the host does. The node then votes again only after an entry of the
    /// log readmits it (docs/design/lost-journals.md).
    /// </summary>
    public string? JournalLoss { get => Attached.JournalLoss; init => Attached = Attached with { JournalLoss = value }; }

    /// <summary>
    /// Returns why the node's disk accepts nothing but what the group itself needs, as a clause such as "its disk is full"; null
    /// while the disk works. It is set like <see cref="JournalLoss"/>. The node then accepts no commands as a leader, lets
    /// another node lead if it can, and keeps serving reads (docs/design/journal.md).
    /// </summary>
    public Func<string?> WhyReadOnly { get => Attached.WhyReadOnly; init => Attached = Attached with { WhyReadOnly = value }; }

    /// <summary>Signs and verifies the log; null if it is not signed (docs/design/security.md).</summary>
    internal INodeKeys? Keys { get => Attached.Keys; init => Attached = Attached with { Keys = value }; }

    /// <summary>Whether the node only reads its journal and reports its status. It starts no state machine.</summary>
    internal bool OnlyReports { get => field || Keys is { CanSign: false }; init; }

    /// <summary>Set once, to continue without a majority that is gone for good; otherwise null.</summary>
    public ClusterRecovery? Recovery { get => Attached.Recovery; init => Attached = Attached with { Recovery = value }; }

    /// <summary>What the node has besides its configuration.</summary>
    internal NodeAttachments Attached { get; private set; } = new();

    /// <summary>Returns the same configuration with other attachments.</summary>
    internal RaftSettings Attach(NodeAttachments attachments)
    {
        var copy = (RaftSettings)MemberwiseClone();
        copy.Attached = attachments;
        return copy;
    }

    /// <summary>
    /// Shortest time without a leader before an election (Raft §5.2); at least twice <see cref="HeartbeatInterval"/>.
    /// </summary>
    [Duration("raft.election-timeout-min")]
    public TimeSpan ElectionTimeoutMin { get; private init; }

    /// <summary>Longest time without a leader before an election; above <see cref="ElectionTimeoutMin"/>.</summary>
    [Duration("raft.election-timeout-max")]
    public TimeSpan ElectionTimeoutMax { get; private init; }

    /// <summary>Interval between two heartbeats of a leader; well above a network round trip.</summary>
    [Duration("raft.heartbeat-interval")]
    public TimeSpan HeartbeatInterval { get; private init; }

    /// <summary>
    /// Time without requests after which a group hibernates, if its processes have several groups; zero turns it off. It needs
    /// <see cref="IsPreVoteOn"/>.
    /// </summary>
    [Duration("raft.hibernate-after", CanBeOff = true)]
    public TimeSpan HibernateAfter { get; private init; }

    /// <summary>
    /// Whether a node asks the others before it campaigns, and refuses to elect another leader while it is hearing from one
    /// (dissertation §9.6). The same on all nodes.
    /// </summary>
    [Flag("raft.pre-vote")]
    public bool IsPreVoteOn { get; private init; }

    /// <summary>Whether a node without a cluster that finds one asks its leader to add it.</summary>
    [Flag("raft.join")]
    public bool IsJoinOn { get; private init; }

    /// <summary>
    /// Nodes that join by themselves get a vote up to this number of voters. Any others replace a voter that is gone.
    /// </summary>
    [Count("raft.max-voters")]
    public int MaxVoters { get; private init; }

    /// <summary>
    /// Time after which a silent voter is replaced by a node that joined by itself, or removed if more are left than the cluster
    /// was formed with; zero turns it off.
    /// </summary>
    [Duration("raft.dead-node-timeout", CanBeOff = true)]
    public TimeSpan DeadNodeTimeout { get; private init; }

    /// <summary>
    /// Whether a leader without a majority or without a working disk steps down (dissertation §6.2). The same on all nodes.
    /// </summary>
    [Flag("raft.check-quorum")]
    public bool IsCheckQuorumOn { get; private init; }

    /// <summary>
    /// Which reads may rest on a lease, which trusts clocks (dissertation §6.4.1); needs <see cref="IsPreVoteOn"/> and
    /// <see cref="IsCheckQuorumOn"/> on all nodes.
    /// </summary>
    [LeaseReads("raft.lease-reads")]
    public LeaseReads LeaseReads { get; private init; }

    /// <summary>Whether any reads may rest on a lease.</summary>
    public bool AreLeaseReadsOn => LeaseReads != LeaseReads.Off;

    /// <summary>Whether every replica may answer linearizable reads from a lease.</summary>
    internal bool HasReadLeases => LeaseReads == LeaseReads.All;

    /// <summary>
    /// Maximum deviation of a node's clock, as a fraction of elapsed time: 0 to below 0.5. The same on all nodes.
    /// </summary>
    [Fraction("raft.max-clock-drift", DriftLimit)]
    public double MaxClockDrift { get; private init; }

    /// <summary>
    /// How long after a round of heartbeats that a majority answered no other leader can have been elected, on the leader's
    /// clock: the voters wait for <see cref="ElectionTimeoutMin"/> on theirs, which may be faster (dissertation §6.4.1).
    /// </summary>
    internal TimeSpan Lease => LessDrift(ElectionTimeoutMin);

    /// <summary>The part of <see cref="Lease"/> on which the read leases of all replicas rest.</summary>
    internal TimeSpan ReadLease =>
        LessDrift(ElectionTimeoutMin < ReadLeaseLimit.Longest ? ElectionTimeoutMin : ReadLeaseLimit.Longest);

    /// <summary>Whether this node wants to lead.</summary>
    [Choice<LeadershipPreference>("raft.leadership-preference")]
    public LeadershipPreference LeadershipPreference { get; private init; }

    /// <summary>Whether a leader transfers leadership when its host stops (dissertation §3.10).</summary>
    [Flag("raft.transfer-at-shutdown")]
    public bool IsTransferAtShutdownOn { get; private init; }

    /// <summary>How long a planned change of the leader waits for the old leader's work to end.</summary>
    [Duration("raft.leader-work-timeout")]
    public TimeSpan LeaderWorkTimeout { get; private init; }

    /// <summary>How long the group remembers an unused session, in log time (dissertation §6.3).</summary>
    [Duration("raft.session-timeout")]
    public TimeSpan SessionTimeout { get; private init; }

    /// <summary>Time after which the leader retries a failed delivery of an effect.</summary>
    [Duration("raft.effect-retry-interval")]
    public TimeSpan EffectRetryInterval { get; private init; }

    /// <summary>Limit up to which the pause doubles with each failure of the same effect.</summary>
    [Duration("raft.effect-backoff-max")]
    public TimeSpan EffectBackoffMax { get; private init; }

    /// <summary>When the first delivery of an effect is cancelled; it doubles each time that it expires.</summary>
    [Duration("raft.effect-timeout")]
    public TimeSpan EffectTimeout { get; private init; }

    /// <summary>Longest time for which the leader appends no entry while a timer waits.</summary>
    [Duration("raft.timer-checkpoint-interval")]
    public TimeSpan TimerCheckpointInterval { get; private init; }

    /// <summary>Maximum number of effects that the leader delivers at the same time; at least 1.</summary>
    [Count("raft.max-effects-in-progress")]
    public int MaxEffectsInProgress { get; private init; }

    /// <summary>
    /// How long the group remembers an idempotency key and its answer, in log time; a value below the client's request timeout is
    /// raised to it.
    /// </summary>
    [Duration("raft.idempotency-key-lifetime")]
    public TimeSpan IdempotencyKeyLifetime { get; private init; }

    /// <summary>Maximum number of sessions that the group remembers; at least 1.</summary>
    [Count("raft.max-sessions")]
    public int MaxSessions { get; private init; }

    /// <summary>Maximum number of replies that the group keeps for one session; at least 1.</summary>
    [Count("raft.max-session-replies")]
    public int MaxSessionReplies { get; private init; }

    /// <summary>Maximum number of bytes of the results that the group keeps for all sessions; at least 1.</summary>
    [Bytes("raft.max-session-bytes")]
    public int MaxSessionBytes { get; private init; }

    /// <summary>Maximum number of commands that a leader has accepted and not yet applied; at least 1.</summary>
    [Count("raft.max-pending-proposals")]
    public int MaxPendingProposals { get; private init; }

    /// <summary>Maximum number of bytes of those commands; at least <see cref="MaxCommandBytes"/>.</summary>
    [Bytes("raft.max-pending-bytes")]
    public int MaxPendingBytes { get; private init; }

    /// <summary>
    /// Maximum number of bytes of those commands in all groups of the process; at least <see cref="MaxPendingBytes"/>.
    /// </summary>
    [Bytes("raft.max-pending-bytes-of-process")]
    public int MaxPendingBytesOfProcess { get; private init; }

    /// <summary>
    /// Size of the state in bytes above which the leader refuses commands that need space; 0 for no quota. It applies to a state
    /// machine that implements <c>ISizedStateMachine</c>. With <c>auto</c> it is 8 GiB here, but the groups with a durable state
    /// store share a quota that follows the disk.
    /// </summary>
    [Quota("raft.max-state-bytes")]
    public long MaxStateBytes { get; private init; }

    /// <summary>Number of leases of the key-value store at which the leader grants no more; at least 1.</summary>
    [Count("raft.max-leases")]
    public int MaxLeases { get; private init; }

    /// <summary>Maximum number of queries that wait for an answer; at least 1.</summary>
    [Count("raft.max-pending-reads")]
    public int MaxPendingReads { get; private init; }

    /// <summary>Maximum size of a command in bytes; at least 4 KiB below <see cref="MaxAppendBytes"/>.</summary>
    [Bytes("raft.max-command-bytes")]
    public int MaxCommandBytes { get; private init; }

    /// <summary>Maximum size of the bytes of an entry that an append can carry.</summary>
    internal int MaxEntryBytes => MaxAppendBytes - EntryOverhead;

    /// <summary>Maximum number of entries in one append and in one journal event; at least 1.</summary>
    [Count("raft.max-append-entries")]
    public int MaxAppendEntries { get; private init; }

    /// <summary>Maximum encoded size of one append in bytes; at least 16 KiB below Akka.Remote's largest frame.</summary>
    [Bytes("raft.max-append-bytes")]
    public int MaxAppendBytes { get; private init; }

    /// <summary>Maximum number of unacknowledged appends to one follower; at least 1.</summary>
    [Count("raft.max-inflight-appends")]
    public int MaxInflightAppends { get; private init; }

    /// <summary>Maximum encoded size of those appends in bytes; at least <see cref="MaxAppendBytes"/>.</summary>
    [Bytes("raft.max-inflight-bytes")]
    public int MaxInflightBytes { get; private init; }

    /// <summary>Encoded size of the newest log entries that a node keeps in memory, in bytes.</summary>
    [Bytes("raft.log-cache-bytes")]
    public int LogCacheBytes { get; private init; }

    /// <summary>
    /// Encoded bytes of committed entries after which a node takes a snapshot by itself; with 0 it takes one only on request.
    /// </summary>
    [Bytes("raft.snapshot-after-bytes", Min = 0)]
    public int SnapshotAfterBytes { get; private init; }

    /// <summary>Number of entries that are kept although a snapshot replaces them, for followers that lack them.</summary>
    [Count("raft.snapshot-keep-entries", Min = 0)]
    public int SnapshotKeepEntries { get; private init; }

    /// <summary>Maximum encoded size of those entries in bytes.</summary>
    [Bytes("raft.snapshot-keep-bytes")]
    public int SnapshotKeepBytes { get; private init; }

    /// <summary>
    /// Maximum bytes of a snapshot in one journal event and in one message to a follower; a value above
    /// <see cref="MaxAppendBytes"/> is lowered to it.
    /// </summary>
    [Bytes("raft.snapshot-chunk-bytes")]
    public int SnapshotChunkBytes { get; private init; }

    /// <summary>Size of the newest changes that the node keeps for watches, in bytes.</summary>
    [Bytes("raft.watch-buffer-bytes")]
    public int WatchBufferBytes { get; private init; }

    /// <summary>Time to wait before the next snapshot after a state machine failed to write one.</summary>
    [Duration("raft.snapshot-retry-pause")]
    public TimeSpan SnapshotRetryPause { get; private init; }

    /// <summary>Maximum duration of a journal write; above that of the journal's circuit breaker.</summary>
    [Duration("raft.journal-timeout")]
    public TimeSpan JournalTimeout { get; private init; }

    /// <summary>Initial pause before restarting a node that stopped because its journal failed.</summary>
    [Duration("raft.restart-backoff-min")]
    public TimeSpan RestartBackoffMin { get; private init; }

    /// <summary>Longest pause before such a restart; at least <see cref="RestartBackoffMin"/>.</summary>
    [Duration("raft.restart-backoff-max")]
    public TimeSpan RestartBackoffMax { get; private init; }

    /// <summary>Time after which an open connection that delivers nothing is renewed.</summary>
    [Duration("raft.silent-link-timeout")]
    public TimeSpan SilentLinkTimeout { get; private init; }

    /// <summary>Maximum number of groups that are created at run time; at least 1.</summary>
    [Count("raft.max-groups")]
    public int MaxGroups { get; private init; }

    /// <summary>
    /// How often the leader of the system group checks whether the leaderships are spread evenly; zero turns it off.
    /// </summary>
    [Duration("raft.balance-interval", CanBeOff = true)]
    public TimeSpan BalanceInterval { get; private init; }

    /// <summary>
    /// How uneven the leaderships may be before some are transferred, as a fraction of a node's fair share: 0 to below 1.
    /// </summary>
    [Fraction("raft.balance-tolerance", 1)]
    public double BalanceTolerance { get; private init; }

    /// <summary>Whether an in-memory journal is allowed, for experiments.</summary>
    [Flag("raft.allow-in-memory-journal")]
    public bool AllowsInMemoryJournal { get; private init; }

    /// <summary>The settings of the group's clients.</summary>
    public ClientSettings Client { get; }

    /// <summary>Returns how long this node may wait, by its clock, to be done before another has waited this long.</summary>
    internal TimeSpan LessDrift(TimeSpan time) => time * ((1 - MaxClockDrift) / (1 + MaxClockDrift));
}
