using Raft.Actors.Protocol;

namespace Raft.Actors.Events;

/// <summary>
/// A fact in a node's journal. Replaying all events in order, or all since a snapshot, restores the node's persistent state
/// (Raft, Figure 2).
/// </summary>
internal abstract record RaftEvent;

/// <summary>
/// The node belongs to a cluster from now on. This is the first event of a journal, or it follows the negotiation that
/// bootstrapped the cluster. A node with another name or group refuses the journal.
/// </summary>
/// <param name="Cluster">The cluster that was formed.</param>
/// <param name="Group">The Raft group.</param>
/// <param name="Node">The node that writes this journal.</param>
/// <param name="Voters">The voting members when the cluster was formed.</param>
internal sealed record ClusterFormed(ClusterId Cluster, GroupId Group, NodeId Node, IReadOnlyList<NodeId> Voters) : RaftEvent
{
    /// <summary>The cluster of the last <see cref="SuccessorNamed"/> that this event replaces; null for none.</summary>
    public ClusterId? Successor { get; init; }

    /// <summary>The voters and their journals if the cluster was bootstrapped by negotiation; otherwise empty.</summary>
    public IReadOnlyList<Incarnation> Participants { get; init; } = [];

    /// <summary>
    /// The members as of the start of the log, if an entry has changed them since the cluster was formed. Then
    /// <see cref="Voters"/> is empty, so that an older version does not take part with outdated voters.
    /// </summary>
    public ClusterConfiguration? Members { get; init; }

    /// <summary>See <see cref="JournalStamp.RecoveryNumber"/>.</summary>
    public long RecoveryNumber { get; init; }
}

/// <summary>
/// The first event of a journal that starts before the node belongs to a cluster. <see cref="ClusterFormed"/> or
/// <see cref="ReadmissionSought"/> follows later.
/// </summary>
/// <param name="Group">The Raft group.</param>
/// <param name="Self">The node that writes this journal, with the journal's random number.</param>
/// <param name="IsSuccessor">Whether the node lost an earlier journal; if so, it takes no part in bootstrapping a
/// cluster.</param>
internal sealed record JournalBegun(GroupId Group, Incarnation Self, bool IsSuccessor = false) : RaftEvent
{
    /// <summary>Whether a restore has written it in place of a group that its backup lacks. No node starts on it.</summary>
    public bool IsLeftOut { get; init; }
}

/// <summary>
/// The node is a member of a cluster, but its journal lacks data that the node had acknowledged. From here on the node is a new
/// incarnation. Its votes and acknowledgements don't count until it is <see cref="Readmitted"/> (docs/design/lost-journals.md).
/// </summary>
/// <param name="Formed">The cluster and the node.</param>
/// <param name="Self">The node, with the random number of the new incarnation.</param>
internal sealed record ReadmissionSought(ClusterFormed Formed, Incarnation Self) : RaftEvent;

/// <summary>
/// The entry that readmits this incarnation is committed, and the node has every entry up to it. The node is a full member again.
/// </summary>
/// <param name="Index">Index of that entry, or of the snapshot that replaced it.</param>
internal sealed record Readmitted(LogIndex Index) : RaftEvent;

/// <summary>
/// An operator made the node the only voter of a new cluster that continues its log (docs/design/lost-journals.md). The entry
/// with the new members follows.
/// </summary>
/// <param name="Cluster">The new cluster.</param>
/// <param name="RecoveryNumber">See <see cref="JournalStamp.RecoveryNumber"/>.</param>
internal sealed record ClusterRecovered(ClusterId Cluster, long RecoveryNumber = 0) : RaftEvent;

/// <summary>
/// The journal has a base and all archived entries up to the restored time. The node applies them, and then begins a new history
/// above this index and this term.
/// </summary>
internal sealed record RestoreCompleted(long IndexFloor, long TermFloor) : RaftEvent
{
    /// <summary>The restored point, on which the new service's backups can build.</summary>
    public RestoreOrigin? Origin { get; init; }
}

/// <summary>
/// The archived entries before it end in a point that was restored once before. The service that began there gave that state this
/// index and term, and its entries follow.
/// </summary>
internal sealed record RestoreContinued(LogIndex Index, Term Term) : RaftEvent;

/// <summary>
/// The node has met another execution of its cluster's recovery, and serves that cluster no more (docs/design/lost-journals.md).
/// </summary>
/// <param name="Cluster">The node's cluster.</param>
/// <param name="Other">The node that it met.</param>
internal sealed record RecoveryRepeated(ClusterId Cluster, NodeId Other) : RaftEvent;

/// <summary>A recovery may have begun this cluster in place of the node's own (docs/design/group-recovery.md).</summary>
internal sealed record SuccessorNamed(ClusterId Cluster) : RaftEvent;

/// <summary>The node promised to join a plan. The promise replaces an earlier promise to a plan of its own.</summary>
/// <param name="Plan">The plan.</param>
internal sealed record BootstrapPromised(BootstrapPlan Plan) : RaftEvent;

/// <summary>The planner dropped the plan that the node had promised to join. The planner may be the node itself.</summary>
/// <param name="Cluster">The id that the cluster would have had.</param>
internal sealed record BootstrapWithdrawn(ClusterId Cluster) : RaftEvent;

/// <summary>The node entered a term. Term and vote are one event, so a crash can't separate them (Raft §5.2).</summary>
/// <param name="Term">The term.</param>
/// <param name="VotedFor">The candidate that got the node's vote; null if the node has not voted in the term.</param>
internal sealed record TermStarted(Term Term, NodeId? VotedFor) : RaftEvent;

/// <summary>Entries were appended to the log.</summary>
/// <param name="Entries">Contiguous entries; the first follows the log's last.</param>
internal sealed record EntriesAppended(IReadOnlyList<LogEntry> Entries) : RaftEvent
{
    /// <summary>The node's commit index when it wrote the event. Entries up to there must never be removed.</summary>
    public LogIndex Committed { get; init; } = LogIndex.Zero;

    /// <summary>In a signed log: the newest signature of one of the entries. Each write ends with a signed entry.</summary>
    public SignedHead? Head { get; init; }
}

/// <summary>Entries that contradict the leader's were removed from the end of the log (Raft §5.3).</summary>
/// <param name="From">First index removed.</param>
internal sealed record LogTruncated(LogIndex From) : RaftEvent;

/// <summary>
/// A part of a snapshot. Parts have no effect until the <see cref="SnapshotSaved"/> after the last one. A part with offset 0
/// starts a new snapshot and discards earlier parts.
/// </summary>
/// <param name="Index">Last index that the snapshot replaces.</param>
/// <param name="Offset">Position of the bytes in the snapshot.</param>
/// <param name="Bytes">The bytes.</param>
internal sealed record SnapshotPartSaved(LogIndex Index, long Offset, ReadOnlyMemory<byte> Bytes) : RaftEvent
{
    /// <summary>Whether both parts have the same position and bytes.</summary>
    public bool Equals(SnapshotPartSaved? other) =>
        other is not null && Index == other.Index && Offset == other.Offset && Bytes.Span.SequenceEqual(other.Bytes.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Index, Offset, Bytes.Length);
}

/// <summary>
/// A part of the log that a snapshot keeps. These parts follow the <see cref="SnapshotPartSaved"/> of the same snapshot, and like
/// them have no effect until the <see cref="SnapshotSaved"/>.
/// </summary>
/// <param name="Index">Last index that the snapshot replaces.</param>
/// <param name="Entries">Contiguous entries of the log as it was when the snapshot's first part was written.</param>
internal sealed record SnapshotEntriesSaved(LogIndex Index, IReadOnlyList<LogEntry> Entries) : RaftEvent;

/// <summary>
/// Completes a snapshot. Recovery needs only this event and the events from the snapshot's first part on, so the event contains
/// all other persistent state: identity, term, vote and where the retained log starts (Raft §7). The retained log is in the
/// <see cref="SnapshotEntriesSaved"/> and in the events of the log that were written since the first part.
/// </summary>
/// <param name="Formed">The cluster and the node, as when the cluster was formed.</param>
/// <param name="Self">The node's incarnation; null in a journal from before incarnations existed.</param>
/// <param name="Term">The term.</param>
/// <param name="VotedFor">The candidate that got the node's vote in that term; null if the node has not voted.</param>
/// <param name="Last">The last entry that the snapshot replaces.</param>
/// <param name="Bytes">The snapshot's size in bytes.</param>
/// <param name="Start">The entry after which the retained log starts: <paramref name="Last"/> or an earlier one.</param>
/// <param name="Entries">The retained log in an event of an earlier version, which has no <see cref="Kept"/>; otherwise empty.
/// </param>
internal sealed record SnapshotSaved(
    ClusterFormed Formed,
    Incarnation? Self,
    Term Term,
    NodeId? VotedFor,
    LogPoint Last,
    long Bytes,
    LogPoint Start,
    IReadOnlyList<LogEntry> Entries) : RaftEvent
{
    /// <summary>
    /// The number of entries in the <see cref="SnapshotEntriesSaved"/>. Null if the snapshot replaces the whole log up to now, as
    /// a leader's does, and in an event of an earlier version.
    /// </summary>
    public long? Kept { get; init; }

    /// <summary>A hash of all bytes of the snapshot; null in an event of an earlier version.</summary>
    public UInt128? Hash { get; init; }

    /// <summary>The incarnations of the members according to the log up to <see cref="Start"/>.</summary>
    public IReadOnlyList<Incarnation> Incarnations { get; init; } = [];

    /// <summary>Whether the node waits for readmission.</summary>
    public bool AwaitsReadmission { get; init; }

    /// <summary>The signature of the snapshot; null in a log that is not signed.</summary>
    public SignedHead? Signature { get; init; }

    /// <summary>
    /// In a checkpoint: the state store that has the state, as of <see cref="Last"/> or a later entry. 0 if the parts have it.
    /// </summary>
    public long Store { get; init; }

    /// <summary>
    /// Whether it is the base of a restore. The archived entries follow, and then <see cref="RestoreCompleted"/>.
    /// </summary>
    public bool IsBase { get; init; }

    /// <summary>Whether a restore has taken it from the backup of one group, and so knows nothing of the others.</summary>
    public bool IsRestoredAlone { get; init; }

    /// <summary>In a signed log: the newest signature of entries, whose event may be deleted now.</summary>
    public SignedHead? Head { get; init; }
}

/// <summary>
/// Stands for an event whose bytes in the journal are damaged. It is never written. The serializer returns it instead of
/// throwing, so that the node can name the event's sequence number.
/// </summary>
/// <param name="Reason">What is wrong with the bytes.</param>
internal sealed record DamagedEvent(string Reason) : RaftEvent;
