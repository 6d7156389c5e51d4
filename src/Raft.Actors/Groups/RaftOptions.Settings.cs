// Written by ./dev settings, from RaftSettings, ClientSettings and reference.conf: change those.
namespace Raft.Actors.Configuration;

public sealed partial class RaftOptions
{
    /// <summary>This node's stable name: 1 to 64 letters, digits, dots, dashes and underscores. No default.</summary>
    public string? NodeId { get; set; }

    /// <summary>
    /// All voting members as <c>n1=host:port</c>, including this node: 1 to 9; either this or <see cref="BootstrapExpect"/>. The
    /// address is that of the member's Akka.Remote. No default.
    /// </summary>
    public string[]? Members { get; set; }

    /// <summary>
    /// Instead of members: the number of nodes, 1 to 9, that find each other through Akka.Cluster and bootstrap a cluster
    /// together. The same on all nodes, and more than half of all nodes that may start. 0 turns it off. Default 0.
    /// </summary>
    public int? BootstrapExpect { get; set; }

    /// <summary>
    /// Time for which a blank node asks the others and listens for a leader before it bootstraps a cluster, alone or with
    /// discovered nodes; zero turns it off. Default 3 s.
    /// </summary>
    public TimeSpan? BootstrapDelay { get; set; }

    /// <summary>
    /// The permanent name of the cluster: 1 to 64 letters, digits, dots, dashes and underscores. If it is not set, the members
    /// generate one when they bootstrap the cluster. No default.
    /// </summary>
    public string? ClusterId { get; set; }

    /// <summary>
    /// The name under which the cluster keeps its journals in a database that other clusters or groups use, too: 1 to 64 letters,
    /// digits, dots, dashes and underscores. It must stay the same for the life of the journals. No default.
    /// </summary>
    public string? JournalCluster { get; set; }

    /// <summary>
    /// Shortest time without a leader before an election (Raft §5.2); at least twice <see cref="HeartbeatInterval"/>. Default 500
    /// ms.
    /// </summary>
    public TimeSpan? ElectionTimeoutMin { get; set; }

    /// <summary>Longest time without a leader before an election; above <see cref="ElectionTimeoutMin"/>. Default 1 s.</summary>
    public TimeSpan? ElectionTimeoutMax { get; set; }

    /// <summary>Interval between two heartbeats of a leader; well above a network round trip. Default 100 ms.</summary>
    public TimeSpan? HeartbeatInterval { get; set; }

    /// <summary>
    /// Time without requests after which a group hibernates, if its processes have several groups; zero turns it off. It needs
    /// <see cref="PreVote"/>. Default 10 s.
    /// </summary>
    public TimeSpan? HibernateAfter { get; set; }

    /// <summary>
    /// Whether a node asks the others before it campaigns, and refuses to elect another leader while it is hearing from one
    /// (dissertation §9.6). The same on all nodes. Default on.
    /// </summary>
    public bool? PreVote { get; set; }

    /// <summary>Whether a node without a cluster that finds one asks its leader to add it. Default off.</summary>
    public bool? Join { get; set; }

    /// <summary>
    /// Nodes that join by themselves get a vote up to this number of voters. Any others replace a voter that is gone. Default 5.
    /// </summary>
    public int? MaxVoters { get; set; }

    /// <summary>
    /// Time after which a silent voter is replaced by a node that joined by itself, or removed if more are left than the cluster
    /// was formed with; zero turns it off. Default 0 h.
    /// </summary>
    public TimeSpan? DeadNodeTimeout { get; set; }

    /// <summary>
    /// Whether a leader without a majority or without a working disk steps down (dissertation §6.2). The same on all nodes.
    /// Default on.
    /// </summary>
    public bool? CheckQuorum { get; set; }

    /// <summary>
    /// Which reads may rest on a lease, which trusts clocks (dissertation §6.4.1); needs <see cref="PreVote"/> and
    /// <see cref="CheckQuorum"/> on all nodes. Default off.
    /// </summary>
    public LeaseReads? LeaseReads { get; set; }

    /// <summary>
    /// Maximum deviation of a node's clock, as a fraction of elapsed time: 0 to below 0.5. The same on all nodes. Default 0.02.
    /// </summary>
    public double? MaxClockDrift { get; set; }

    /// <summary>Whether this node wants to lead. Default <see cref="Protocol.LeadershipPreference.Neutral"/>.</summary>
    public Protocol.LeadershipPreference? LeadershipPreference { get; set; }

    /// <summary>Whether a leader transfers leadership when its host stops (dissertation §3.10). Default on.</summary>
    public bool? TransferAtShutdown { get; set; }

    /// <summary>How long a planned change of the leader waits for the old leader's work to end. Default 3 s.</summary>
    public TimeSpan? LeaderWorkTimeout { get; set; }

    /// <summary>How long the group remembers an unused session, in log time (dissertation §6.3). Default 1 h.</summary>
    public TimeSpan? SessionTimeout { get; set; }

    /// <summary>Time after which the leader retries a failed delivery of an effect. Default 1 s.</summary>
    public TimeSpan? EffectRetryInterval { get; set; }

    /// <summary>Limit up to which the pause doubles with each failure of the same effect. Default 30 s.</summary>
    public TimeSpan? EffectBackoffMax { get; set; }

    /// <summary>When the first delivery of an effect is cancelled; it doubles each time that it expires. Default 15 s.</summary>
    public TimeSpan? EffectTimeout { get; set; }

    /// <summary>Longest time for which the leader appends no entry while a timer waits. Default 60 s.</summary>
    public TimeSpan? TimerCheckpointInterval { get; set; }

    /// <summary>Maximum number of effects that the leader delivers at the same time; at least 1. Default 256.</summary>
    public int? MaxEffectsInProgress { get; set; }

    /// <summary>
    /// How long the group remembers an idempotency key and its answer, in log time; a value below the client's request timeout is
    /// raised to it. Default 24 h.
    /// </summary>
    public TimeSpan? IdempotencyKeyLifetime { get; set; }

    /// <summary>Maximum number of sessions that the group remembers; at least 1. Default 16,384.</summary>
    public int? MaxSessions { get; set; }

    /// <summary>Maximum number of replies that the group keeps for one session; at least 1. Default 16,384.</summary>
    public int? MaxSessionReplies { get; set; }

    /// <summary>
    /// Maximum number of bytes of the results that the group keeps for all sessions; at least 1. Default 64 MiB.
    /// </summary>
    public int? MaxSessionBytes { get; set; }

    /// <summary>Maximum number of commands that a leader has accepted and not yet applied; at least 1. Default 16,384.</summary>
    public int? MaxPendingProposals { get; set; }

    /// <summary>Maximum number of bytes of those commands; at least <see cref="MaxCommandBytes"/>. Default 64 MiB.</summary>
    public int? MaxPendingBytes { get; set; }

    /// <summary>
    /// Maximum number of bytes of those commands in all groups of the process; at least <see cref="MaxPendingBytes"/>. Default
    /// 256 MiB.
    /// </summary>
    public int? MaxPendingBytesOfProcess { get; set; }

    /// <summary>
    /// Size of the state in bytes above which the leader refuses commands that need space; 0 for no quota. It applies to a state
    /// machine that implements <c>ISizedStateMachine</c>. With <c>auto</c> it is 8 GiB here, but the groups with a durable state
    /// store share a quota that follows the disk. Default <c>auto</c>.
    /// </summary>
    public long? MaxStateBytes { get; set; }

    /// <summary>
    /// Number of leases of the key-value store at which the leader grants no more; at least 1. Default 100,000.
    /// </summary>
    public int? MaxLeases { get; set; }

    /// <summary>Maximum number of queries that wait for an answer; at least 1. Default 16,384.</summary>
    public int? MaxPendingReads { get; set; }

    /// <summary>Maximum size of a command in bytes; at least 4 KiB below <see cref="MaxAppendBytes"/>. Default 384 KiB.</summary>
    public int? MaxCommandBytes { get; set; }

    /// <summary>Maximum number of entries in one append and in one journal event; at least 1. Default 2,048.</summary>
    public int? MaxAppendEntries { get; set; }

    /// <summary>
    /// Maximum encoded size of one append in bytes; at least 16 KiB below Akka.Remote's largest frame. Default 512 KiB.
    /// </summary>
    public int? MaxAppendBytes { get; set; }

    /// <summary>Maximum number of unacknowledged appends to one follower; at least 1. Default 64.</summary>
    public int? MaxInflightAppends { get; set; }

    /// <summary>Maximum encoded size of those appends in bytes; at least <see cref="MaxAppendBytes"/>. Default 16 MiB.</summary>
    public int? MaxInflightBytes { get; set; }

    /// <summary>Encoded size of the newest log entries that a node keeps in memory, in bytes. Default 8 MiB.</summary>
    public int? LogCacheBytes { get; set; }

    /// <summary>
    /// Encoded bytes of committed entries after which a node takes a snapshot by itself; with 0 it takes one only on request.
    /// Default 64 MiB.
    /// </summary>
    public int? SnapshotAfterBytes { get; set; }

    /// <summary>
    /// Number of entries that are kept although a snapshot replaces them, for followers that lack them. Default 4,096.
    /// </summary>
    public int? SnapshotKeepEntries { get; set; }

    /// <summary>Maximum encoded size of those entries in bytes. Default 8 MiB.</summary>
    public int? SnapshotKeepBytes { get; set; }

    /// <summary>
    /// Maximum bytes of a snapshot in one journal event and in one message to a follower; a value above
    /// <see cref="MaxAppendBytes"/> is lowered to it. Default 256 KiB.
    /// </summary>
    public int? SnapshotChunkBytes { get; set; }

    /// <summary>Size of the newest changes that the node keeps for watches, in bytes. Default 16 MiB.</summary>
    public int? WatchBufferBytes { get; set; }

    /// <summary>Time to wait before the next snapshot after a state machine failed to write one. Default 10 s.</summary>
    public TimeSpan? SnapshotRetryPause { get; set; }

    /// <summary>Maximum duration of a journal write; above that of the journal's circuit breaker. Default 30 s.</summary>
    public TimeSpan? JournalTimeout { get; set; }

    /// <summary>Initial pause before restarting a node that stopped because its journal failed. Default 200 ms.</summary>
    public TimeSpan? RestartBackoffMin { get; set; }

    /// <summary>Longest pause before such a restart; at least <see cref="RestartBackoffMin"/>. Default 10 s.</summary>
    public TimeSpan? RestartBackoffMax { get; set; }

    /// <summary>Time after which an open connection that delivers nothing is renewed. Default 10 s.</summary>
    public TimeSpan? SilentLinkTimeout { get; set; }

    /// <summary>Maximum number of groups that are created at run time; at least 1. Default 10,000.</summary>
    public int? MaxGroups { get; set; }

    /// <summary>
    /// How often the leader of the system group checks whether the leaderships are spread evenly; zero turns it off. Default 10
    /// s.
    /// </summary>
    public TimeSpan? BalanceInterval { get; set; }

    /// <summary>
    /// How uneven the leaderships may be before some are transferred, as a fraction of a node's fair share: 0 to below 1. Default
    /// 0.2.
    /// </summary>
    public double? BalanceTolerance { get; set; }

    /// <summary>Whether an in-memory journal is allowed, for experiments. Default off.</summary>
    public bool? AllowInMemoryJournal { get; set; }

    /// <summary>
    /// Time after which a command or query that has not returned makes the node not live; zero turns it off. Default 30 s.
    /// </summary>
    public TimeSpan? ApplyTimeout { get; set; }

    /// <summary>
    /// An existing folder in which the node notes the command that it is applying, to name one that ends the process. If it is
    /// empty, that is the folder of <c>WithSqliteJournal</c> or <c>WithPostgresJournal</c>; other journals have none. No default.
    /// </summary>
    public string? ApplyMarkerFolder { get; set; }

    /// <summary>
    /// Commands that the state machine does not get, such as <c>1234-9f3a61c2</c>, separated by commas. Name only those that stop
    /// every node, and the same on all nodes. No default.
    /// </summary>
    public string? SkipCommands { get; set; }

    /// <summary>
    /// Only nodes with the same number compare their results and states; 0 turns that off. Raise it with a program that writes
    /// other bytes for the same commands. Default 1.
    /// </summary>
    public int? ComparisonVersion { get; set; }

    /// <summary>
    /// Log time between two comparisons of the whole state, if that is typed or canonical; zero turns them off. The same on all
    /// nodes. Default 600 s.
    /// </summary>
    public TimeSpan? StateCheckInterval { get; set; }

    /// <summary>
    /// Whether the group has <see cref="Replicas"/> voters on processes that a planner chooses, instead of a node in each
    /// process. The same on all nodes, and it can't be turned off again. Default off.
    /// </summary>
    public bool? Placement { get; set; }

    /// <summary>With placement: the number of voters of the group, 1 to 9. Default 3.</summary>
    public int? Replicas { get; set; }

    /// <summary>With placement: the zone of this process. The replicas of a group avoid sharing one. No default.</summary>
    public string? Zone { get; set; }

    /// <summary>
    /// With placement: the machine of this process, if that is not its host name. The replicas of a group avoid sharing one. No
    /// default.
    /// </summary>
    public string? Machine { get; set; }

    /// <summary>
    /// With placement: the time after which the replicas of a silent process are rebuilt elsewhere. Default 300 s.
    /// </summary>
    public TimeSpan? RebuildAfter { get; set; }

    /// <summary>
    /// With placement: how long a process that stops waits until its replicas are elsewhere; with zero it keeps them. Default 0
    /// h.
    /// </summary>
    public TimeSpan? DrainOnStop { get; set; }

    /// <summary>With placement: the maximum number of replicas that move at the same time; at least 1. Default 4.</summary>
    public int? MaxMoves { get; set; }

    /// <summary>With placement: how often the planner asks all processes for their replicas. Default 1 s.</summary>
    public TimeSpan? PlacementInterval { get; set; }

    /// <summary>
    /// With placement: the fraction of its memory and of its disk that a process must have free to get more replicas. Default
    /// 0.1.
    /// </summary>
    public double? MinFreeSpace { get; set; }

    /// <summary>Where the node keeps a large state. Default <see cref="StateStoreMode.Auto"/>.</summary>
    public StateStoreMode? StateStore { get; set; }

    /// <summary>
    /// Size of the state in bytes from which on a durable state store takes it over from the journal. Default 16 MiB.
    /// </summary>
    public int? StateStoreAfterBytes { get; set; }

    /// <summary>
    /// Memory in bytes that all state stores of the process share; 0 for a quarter of what the process may use. Default 0.
    /// </summary>
    public long? StateCacheBytes { get; set; }

    /// <summary>
    /// The name in <see cref="JournalCluster"/> once more, to let a cluster begin in a database that has only others. No default.
    /// </summary>
    public string? NewJournalCluster { get; set; }

    /// <summary>
    /// Stored groups, and kinds of groups created at run time, that the program no longer names, separated by commas. Any other
    /// such group stops the start. No default.
    /// </summary>
    public string? UnusedGroups { get; set; }

    /// <summary>
    /// Groups that may begin empty after the backup of a single other group was restored, separated by commas. No default.
    /// </summary>
    public string? EmptyGroups { get; set; }

    internal IEnumerable<(string Key, object? Value)> Keys =>
    [
        ("node-id", NodeId),
        ("members", Members),
        ("bootstrap-expect", BootstrapExpect),
        ("bootstrap-delay", BootstrapDelay),
        ("cluster-id", ClusterId),
        ("journal-cluster", JournalCluster),
        ("election-timeout-min", ElectionTimeoutMin),
        ("election-timeout-max", ElectionTimeoutMax),
        ("heartbeat-interval", HeartbeatInterval),
        ("hibernate-after", HibernateAfter),
        ("pre-vote", PreVote),
        ("join", Join),
        ("max-voters", MaxVoters),
        ("dead-node-timeout", DeadNodeTimeout),
        ("check-quorum", CheckQuorum),
        ("lease-reads", LeaseReads),
        ("max-clock-drift", MaxClockDrift),
        ("leadership-preference", LeadershipPreference),
        ("transfer-at-shutdown", TransferAtShutdown),
        ("leader-work-timeout", LeaderWorkTimeout),
        ("session-timeout", SessionTimeout),
        ("effect-retry-interval", EffectRetryInterval),
        ("effect-backoff-max", EffectBackoffMax),
        ("effect-timeout", EffectTimeout),
        ("timer-checkpoint-interval", TimerCheckpointInterval),
        ("max-effects-in-progress", MaxEffectsInProgress),
        ("idempotency-key-lifetime", IdempotencyKeyLifetime),
        ("max-sessions", MaxSessions),
        ("max-session-replies", MaxSessionReplies),
        ("max-session-bytes", MaxSessionBytes),
        ("max-pending-proposals", MaxPendingProposals),
        ("max-pending-bytes", MaxPendingBytes),
        ("max-pending-bytes-of-process", MaxPendingBytesOfProcess),
        ("max-state-bytes", MaxStateBytes),
        ("max-leases", MaxLeases),
        ("max-pending-reads", MaxPendingReads),
        ("max-command-bytes", MaxCommandBytes),
        ("max-append-entries", MaxAppendEntries),
        ("max-append-bytes", MaxAppendBytes),
        ("max-inflight-appends", MaxInflightAppends),
        ("max-inflight-bytes", MaxInflightBytes),
        ("log-cache-bytes", LogCacheBytes),
        ("snapshot-after-bytes", SnapshotAfterBytes),
        ("snapshot-keep-entries", SnapshotKeepEntries),
        ("snapshot-keep-bytes", SnapshotKeepBytes),
        ("snapshot-chunk-bytes", SnapshotChunkBytes),
        ("watch-buffer-bytes", WatchBufferBytes),
        ("snapshot-retry-pause", SnapshotRetryPause),
        ("journal-timeout", JournalTimeout),
        ("restart-backoff-min", RestartBackoffMin),
        ("restart-backoff-max", RestartBackoffMax),
        ("silent-link-timeout", SilentLinkTimeout),
        ("max-groups", MaxGroups),
        ("balance-interval", BalanceInterval),
        ("balance-tolerance", BalanceTolerance),
        ("allow-in-memory-journal", AllowInMemoryJournal),
        ("apply-timeout", ApplyTimeout),
        ("apply-marker-folder", ApplyMarkerFolder),
        ("skip-commands", SkipCommands),
        ("comparison-version", ComparisonVersion),
        ("state-check-interval", StateCheckInterval),
        ("placement", Placement),
        ("replicas", Replicas),
        ("zone", Zone),
        ("machine", Machine),
        ("rebuild-after", RebuildAfter),
        ("drain-on-stop", DrainOnStop),
        ("max-moves", MaxMoves),
        ("placement-interval", PlacementInterval),
        ("min-free-space", MinFreeSpace),
        ("state-store", StateStore),
        ("state-store-after-bytes", StateStoreAfterBytes),
        ("state-cache-bytes", StateCacheBytes),
        ("new-journal-cluster", NewJournalCluster),
        ("unused-groups", UnusedGroups),
        ("empty-groups", EmptyGroups),
    ];
}
