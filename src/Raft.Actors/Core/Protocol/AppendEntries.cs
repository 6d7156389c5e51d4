namespace Raft.Actors.Protocol;

/// <summary>The leader replicates entries; without entries it is a heartbeat (Raft §5.3, Figure 2).</summary>
public sealed record AppendEntries : RaftRpc
{
    internal AppendEntries(
        ClusterId cluster,
        NodeId from,
        Term term,
        LogIndex previousIndex,
        Term previousTerm,
        IReadOnlyList<LogEntry> entries,
        LogIndex leaderCommit,
        long round)
        : base(cluster, from, term) =>
        (PreviousIndex, PreviousTerm, Entries, LeaderCommit, Round) = (previousIndex, previousTerm, entries, leaderCommit, round);

    /// <summary>Index of the entry just before <see cref="Entries"/>.</summary>
    public LogIndex PreviousIndex { get; internal init; }

    /// <summary>Term of that entry; the follower must have it (consistency check).</summary>
    public Term PreviousTerm { get; internal init; }

    /// <summary>Contiguous entries from <see cref="PreviousIndex"/> + 1 on.</summary>
    public IReadOnlyList<LogEntry> Entries { get; internal init; }

    /// <summary>The leader's commit index.</summary>
    public LogIndex LeaderCommit { get; internal init; }

    /// <summary>
    /// Number of the leader's newest heartbeat round. Replies repeat it: a majority of replies to a round proves that the sender
    /// was still leader when the round started (§8).
    /// </summary>
    internal long Round { get; init; }

    /// <summary>The traced entries among <see cref="Entries"/>; usually none.</summary>
    internal IReadOnlyList<EntryTrace> Traces { get; init; } = [];

    /// <summary>
    /// Whether the members have changed since the cluster was formed. Then a follower also accepts a leader that its own log does
    /// not name, because that log may be behind (dissertation §4.1).
    /// </summary>
    internal bool HasChangedMembers { get; init; }

    /// <summary>
    /// The epoch of the leader's process if the group shall hibernate: then each <see cref="ProcessSignal"/> of this epoch stands
    /// for a heartbeat of the leader. Otherwise 0.
    /// </summary>
    internal long HibernationEpoch { get; init; }

    /// <summary>In a signed log: the leader's signature of the last entry, or of the previous one in a heartbeat.</summary>
    internal SignedHead? Head { get; init; }

    /// <summary>In a regular heartbeat: what the replicas compare.</summary>
    internal Comparison? Comparison { get; init; }

    /// <summary>
    /// In a heartbeat: the version of the state machine that all members can apply. Without it, a successor that runs release 0.5
    /// would refuse the commands that need it while a member is down.
    /// </summary>
    internal int MembersVersion { get; init; }

    /// <summary>In a heartbeat: whether all members have <see cref="Features.KeyLifetime"/>, which is not in use yet.</summary>
    internal bool MembersKeepKeys { get; init; }
}

/// <summary>The follower's log equals the leader's up to <see cref="MatchIndex"/>, durably.</summary>
public sealed record AppendAccepted : RaftRpc
{
    internal AppendAccepted(
        ClusterId cluster,
        NodeId from,
        Term term,
        LogIndex matchIndex,
        long round,
        LeadershipPreference preference = LeadershipPreference.Neutral)
        : base(cluster, from, term) => (MatchIndex, Round, Preference) = (matchIndex, round, preference);

    /// <summary>Last index that the message verified and that is on the follower's disk.</summary>
    public LogIndex MatchIndex { get; internal init; }

    /// <summary>The round of the answered message.</summary>
    internal long Round { get; init; }

    /// <summary>The follower's leadership preference.</summary>
    internal LeadershipPreference Preference { get; init; }

    /// <summary>
    /// What the follower can apply. Null in the answer to a snapshot, and from the first release, which can't read entries that
    /// change the members. A leader appends none of those before all voters that answer can.
    /// </summary>
    internal FeatureSet? Features { get; init; }

    /// <summary>
    /// How long the follower votes for no other candidate after it has heard the leader: its shortest election timeout. Zero if
    /// it does not keep its leader in this way, or has an older version. A lease rests on this.
    /// </summary>
    internal TimeSpan KeepsLeaderFor { get; init; }

    /// <summary>
    /// The epoch of the follower's process if the follower hibernates, as the leader proposed; otherwise 0.
    /// </summary>
    internal long HibernationEpoch { get; init; }

    /// <summary>
    /// Set by a follower that has its log but has lost its state store: it needs a snapshot of this entry or a later one.
    /// </summary>
    internal LogIndex? NeedsStateAt { get; init; }

    /// <summary>The follower's answer to <see cref="AppendEntries.Comparison"/>; null if it has none.</summary>
    internal ReplicaReport? Report { get; init; }
}

/// <summary>The follower lacks the entry before the new ones (consistency check, Raft §5.3).</summary>
public sealed record AppendRejected : RaftRpc
{
    internal AppendRejected(
        ClusterId cluster, NodeId from, Term term, LogIndex rejectedIndex, Term? conflictTerm, LogIndex conflictIndex, long round)
        : base(cluster, from, term) =>
        (RejectedIndex, ConflictTerm, ConflictIndex, Round) = (rejectedIndex, conflictTerm, conflictIndex, round);

    /// <summary>The <see cref="AppendEntries.PreviousIndex"/> that did not match.</summary>
    public LogIndex RejectedIndex { get; internal init; }

    /// <summary>The follower's term at that index; null if its log is too short.</summary>
    internal Term? ConflictTerm { get; init; }

    /// <summary>First index of <see cref="ConflictTerm"/>, or the follower's last index + 1.</summary>
    internal LogIndex ConflictIndex { get; init; }

    /// <summary>The round of the answered message.</summary>
    internal long Round { get; init; }
}

/// <summary>
/// The sender of an <see cref="AppendEntries"/> is no longer leader, because the receiver is in a newer term (Raft §5.1).
/// </summary>
public sealed record AppendOutdated : RaftRpc
{
    internal AppendOutdated(ClusterId cluster, NodeId from, Term term)
        : base(cluster, from, term)
    {
    }
}
