namespace Raft.Actors.Protocol;

/// <summary>The three roles of a Raft node (Raft §5.1, Figure 4).</summary>
public enum RaftRole
{
    /// <summary>Answers leaders and candidates.</summary>
    Follower = 0,

    /// <summary>Requests votes.</summary>
    Candidate = 1,

    /// <summary>Accepts requests and replicates them.</summary>
    Leader = 2,
}

/// <summary>Requests a node's <see cref="NodeStatus"/>. Every role answers at once.</summary>
internal sealed record GetStatus
{
    /// <summary>The message; it has no content.</summary>
    public static readonly GetStatus Instance = new();
}

/// <summary>The status that a node reports about itself.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="ClusterId">The node's cluster.</param>
/// <param name="GroupId">The node's Raft group.</param>
/// <param name="Role">The node's role.</param>
/// <param name="Term">The node's current term.</param>
/// <param name="VotedFor">The candidate that got its vote in this term; null if none did.</param>
/// <param name="LeaderId">The leader of this term; null if unknown.</param>
/// <param name="CommitIndex">Last index that the node knows to be committed.</param>
/// <param name="LastApplied">Last index that its state machine has applied.</param>
/// <param name="LastLogIndex">Index of the last entry in its log.</param>
/// <param name="LastLogTerm">Term of the last entry.</param>
/// <param name="SnapshotIndex">Last index that the snapshot on its disk replaces; 0 if there is none.</param>
/// <param name="DurableIndex">Last index on its disk.</param>
/// <param name="Members">The group's voting members, the old and the new ones while they change.</param>
/// <param name="FirstLogIndex">Index of the first entry in the log; 1 until a snapshot replaces entries.</param>
/// <param name="ElectionTimeout">The randomly chosen timeout after which the node starts an election if it hears from no leader;
/// null for a leader.</param>
/// <param name="ElectionTimeoutLeft">The remaining part of that timeout; null for a leader.</param>
/// <param name="AwaitsReadmission">Whether the node lost journal data and does not count towards a majority until the log
/// readmits it.</param>
public sealed record NodeStatus(
    NodeId NodeId,
    ClusterId ClusterId,
    GroupId GroupId,
    RaftRole Role,
    Term Term,
    NodeId? VotedFor,
    NodeId? LeaderId,
    LogIndex CommitIndex,
    LogIndex LastApplied,
    LogIndex LastLogIndex,
    Term LastLogTerm,
    LogIndex SnapshotIndex,
    LogIndex DurableIndex,
    IReadOnlyList<MemberStatus> Members,
    LogIndex FirstLogIndex,
    TimeSpan? ElectionTimeout = null,
    TimeSpan? ElectionTimeoutLeft = null,
    bool AwaitsReadmission = false)
{
    /// <summary>The leader's view of its followers; empty if the node does not lead.</summary>
    public IReadOnlyList<FollowerStatus> Followers { get; init; } = [];

    /// <summary>Why the node entered its role, such as "2 of 3 votes"; null from a node of an earlier version.</summary>
    public string? RoleReason { get; init; }

    /// <summary>
    /// How many times in a row this follower has asked for pre-votes; 0 if it does not ask. 2 or more means that it is not
    /// finding a majority.
    /// </summary>
    public int PreVoteRounds { get; init; }

    /// <summary>
    /// The host name of the node's machine or container: by default the container's id in Docker, and the pod's name in
    /// Kubernetes. Null from a node of an earlier version.
    /// </summary>
    public string? Host { get; init; }

    /// <summary>The members without a vote.</summary>
    public IReadOnlyList<LearnerStatus> Learners { get; init; } = [];

    /// <summary>
    /// Whether the members are changing: a learner gets a vote once it has caught up, the old and the new voters decide together
    /// (Raft §6), or the last entry of the change is not committed.
    /// </summary>
    public bool IsChangingMembers { get; init; }

    /// <summary>Whether the group has never had another member. Only the node's own process learns it.</summary>
    internal bool WasAlwaysAlone { get; init; }

    /// <summary>Whether the node was removed from the members. It then serves nothing and does not campaign.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>
    /// Whether the node wants to lead: <c>raft.leadership-preference</c>, or <see cref="LeadershipPreference.Avoid"/> while its
    /// disk accepts no commands, its state machine hangs or has diverged, or its process stops.
    /// </summary>
    public LeadershipPreference Preference { get; init; }

    /// <summary>
    /// Why the node could not take its last snapshot, as a sentence; null if it could. Its log and journal grow until it can.
    /// </summary>
    public string? SnapshotProblem { get; init; }

    /// <summary>Whether that problem is in the state machine, so that it does not end by itself.</summary>
    internal bool HasUnwritableState => SnapshotProblem?.Contains("could not write a snapshot", StringComparison.Ordinal) == true;

    /// <summary>Why the node's disk accepts no commands, as a clause such as "its disk is full"; null while it works.</summary>
    public string? WhyReadOnly { get; init; }

    /// <summary>
    /// Says that the state exceeds <c>raft.max-state-bytes</c> or that the disk is full, and what to do; null if there is space.
    /// </summary>
    public string? SpaceAlarm { get; init; }

    /// <summary>The limits of the node that are full or nearly so.</summary>
    internal IReadOnlyList<LimitUse> Limits { get; init; } = [];

    /// <summary>The tampering with a signed log that the node has found since its start, as sentences; null if nothing.</summary>
    public string? TamperAlarm { get; init; }

    /// <summary>Names the services and scripts for the leader that fail in the node's process; null if none does.</summary>
    public string? LeaderWorkAlarm { get; init; }

    /// <summary>
    /// Names the command or query from which the state machine has not returned within <c>raft.apply-timeout</c>; null if there
    /// is none.
    /// </summary>
    public string? ApplyAlarm { get; init; }

    /// <summary>Names the members whose replicas differ, and at which index; null if the node knows of none.</summary>
    public string? DivergenceAlarm { get; init; }

    /// <summary>Whether the node's own replica differs from that of a majority. It then answers no queries.</summary>
    public bool HasDiverged { get; init; }

    /// <summary>
    /// Whether the node's state store is damaged or gone. It then waits for another node's snapshot, and
    /// <see cref="SnapshotProblem"/> says why.
    /// </summary>
    public bool HasLostState { get; init; }

    /// <summary>
    /// The automatic backups of the service. Only the nodes of its first group have this, and only if there are any.
    /// </summary>
    public BackupStatus? Backup { get; init; }

    /// <summary>The last entry of a state store of the node that is ahead of its journal; null if it has none.</summary>
    internal LogPoint? StoreAhead { get; init; }

    /// <summary>The newest cluster with which a recovery was about to replace its own; null for none.</summary>
    internal ClusterId? Successor { get; init; }

    /// <summary>Why the node begins no election, as a clause; null if it would, or runs an earlier release.</summary>
    internal string? WhyNoCampaign { get; init; }

    /// <summary>The indexes of the last 100 commands that its replica lacks because of <c>raft.skip-commands</c>.</summary>
    public IReadOnlyList<LogIndex> SkippedCommands { get; init; } = [];

    /// <summary>Whether the members are still those with which the cluster was formed. False from an earlier release.</summary>
    internal bool HasFirstMembers { get; init; }

    /// <summary>
    /// How long the commands that a leader has committed in its term took, as the counts of a histogram. Empty if the node does
    /// not lead, or runs an earlier release.
    /// </summary>
    internal IReadOnlyList<long> CommitDurations { get; init; } = [];

    /// <summary>The signatures of its journal, if the node only verifies that. They do not travel.</summary>
    internal IReadOnlyList<Head>? Verified { get; init; }

    /// <summary>The size of its state, or of its snapshot if the state machine does not know it. It does not travel.</summary>
    internal long StateBytes { get; init; }

    /// <summary>How much its state may still grow; null if it has no quota, or runs an earlier release.</summary>
    internal StateRoom? Room { get; init; }

    /// <summary>Null once the node has caught up with a leader since its start. It does not travel.</summary>
    internal Backlog? Backlog { get; init; }

    /// <summary>
    /// Whether the node hibernates, because nobody has used its group for <c>raft.hibernate-after</c>. The next request wakes the
    /// group.
    /// </summary>
    public bool IsHibernating { get; init; }
}

/// <summary>What a node that has started has yet to store and apply.</summary>
/// <param name="UpTo">The commit index of its leader; 0 if it has not heard it.</param>
/// <param name="HasJustStarted">Whether it is too early to conclude that the group has no leader.</param>
internal sealed record Backlog(LogIndex UpTo, bool HasJustStarted)
{
    /// <summary>A node that lags by more entries would not answer in time. Under load it always lags by a few.</summary>
    public const long Tolerated = 10_000;
}

/// <summary>A leader's view of one follower.</summary>
/// <param name="NodeId">The follower.</param>
/// <param name="IsReached">Whether it answered the leader within <c>raft.election-timeout-max</c>.</param>
/// <param name="MatchIndex">Last index that the leader knows to be on its disk (Raft, Figure 2).</param>
/// <param name="Stalled">How long it has lacked committed entries without receiving any, in whole seconds.</param>
public sealed record FollowerStatus(NodeId NodeId, bool IsReached, LogIndex MatchIndex, TimeSpan Stalled)
{
    /// <summary>A follower that makes no progress for this long is stalled, not just slow.</summary>
    public static readonly TimeSpan TooLong = TimeSpan.FromSeconds(10);

    /// <summary>Whether writes can count on the follower: it is reachable and not stalled.</summary>
    public bool TakesPart => IsReached && Stalled < TooLong;
}

/// <summary>The answer to an inspection of an unavailable node.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="Reason">Why it is unavailable, as a clause.</param>
/// <param name="IsHalted">Whether it stays unavailable until an operator acts.</param>
public sealed record NodeDown(NodeId NodeId, string Reason, bool IsHalted);

/// <summary>One member of the group.</summary>
/// <param name="NodeId">The member.</param>
/// <param name="Address">The address of its Akka.Remote endpoint, as <c>host:port</c>.</param>
public sealed record MemberStatus(NodeId NodeId, string Address)
{
    /// <summary>Whether the member is getting or losing its vote.</summary>
    public MemberPhase Phase { get; init; }
}

/// <summary>The phase of a voting member.</summary>
public enum MemberPhase
{
    /// <summary>The member has a vote.</summary>
    Stable = 0,

    /// <summary>The old and the new voters decide together, and the member belongs only to the new ones (Raft §6).</summary>
    Joining = 1,

    /// <summary>The old and the new voters decide together, and the member belongs only to the old ones (Raft §6).</summary>
    Leaving = 2,
}

/// <summary>A member without a vote (dissertation §4.2.1).</summary>
/// <param name="NodeId">The member.</param>
/// <param name="Address">The address of its Akka.Remote endpoint, as <c>host:port</c>.</param>
public sealed record LearnerStatus(NodeId NodeId, string Address)
{
    /// <summary>Whether it gets a vote as soon as it has caught up.</summary>
    public bool WillVote { get; init; }

    /// <summary>The voter that it will replace; null if it is an additional voter.</summary>
    public NodeId? Replaces { get; init; }

    /// <summary>
    /// Whether it answered the leader within <c>raft.election-timeout-max</c>; null in the status of other nodes.
    /// </summary>
    public bool? IsReached { get; init; }

    /// <summary>How much of the leader's log or snapshot it has, in percent; null in the status of other nodes.</summary>
    public int? CaughtUpPercent { get; init; }
}

/// <summary>Requests a page of a node's log; answered by <see cref="LogPage"/>.</summary>
/// <param name="From">The first index.</param>
/// <param name="Limit">Maximum number of entries. The page also ends before it would exceed <c>raft.max-append-bytes</c>.</param>
internal sealed record GetLog(LogIndex From, int Limit) : IClusterRequest
{
    /// <inheritdoc/>
    public ClusterId? Cluster { get; init; }
}

/// <summary>A page of a node's log.</summary>
/// <param name="Entries">The entries, in order; empty only after the log's end. If a snapshot replaces the requested entries,
/// they start at <see cref="FirstIndex"/>.</param>
/// <param name="CommitIndex">The node's commit index.</param>
/// <param name="LastApplied">Last index that the node's state machine has applied.</param>
/// <param name="LastIndex">Index of the last entry in the node's log.</param>
public sealed record LogPage(
    IReadOnlyList<LogEntry> Entries,
    LogIndex CommitIndex,
    LogIndex LastApplied,
    LogIndex LastIndex)
{
    /// <summary>Index of the first entry that the node has; a snapshot replaces those before it.</summary>
    public LogIndex FirstIndex { get; init; } = LogIndex.Zero.Next();

    /// <summary>The node's signature that the last entry is committed; null if it is not, or the log is not signed.</summary>
    internal SignedHead? Receipt { get; init; }

    /// <summary>The applied commands that published no change, as far as the node still knows.</summary>
    internal IReadOnlyList<LogIndex> WithoutChanges { get; init; } = [];

    /// <summary>Whether the library writes the commands of the group as JSON.</summary>
    internal bool HasJsonCommands { get; init; }
}

/// <summary>How much a state may grow until it reaches its quota.</summary>
/// <param name="Bytes">The bytes.</param>
/// <param name="IsShared">Whether the other groups of the process draw on the same bytes.</param>
internal sealed record StateRoom(long Bytes, bool IsShared);
