namespace Raft.Actors.Protocol;

/// <summary>
/// Asks a node how far its log is committed, for the archive (docs/design/archive.md). It wakes no group, and is answered by <see
/// cref="CommitPosition"/>.
/// </summary>
/// <param name="HoldMilliseconds">How long a leader commits nothing further, or <see cref="Release"/>.</param>
internal sealed record GetCommitPosition(int HoldMilliseconds = 0)
{
    public const int Release = -1;
    public const int MaxHold = 400;

    /// <summary>The archive has the entries up to this one, so the node need not keep them.</summary>
    public LogIndex Archived { get; init; }

    /// <summary>What the node says of the backups from now on; null if there is no news.</summary>
    public BackupStatus? Status { get; init; }

    /// <summary>The history that the service writes, with such news.</summary>
    public HistoryName? History { get; init; }

    /// <summary>The last date, by the archiver's clock, at which the service had the state of the newest point.</summary>
    public DateTimeOffset? UnchangedAt { get; init; }

    /// <summary>How long the archiver keeps backups, with such news.</summary>
    public TimeSpan Keep { get; init; }

    /// <inheritdoc cref="ArchiveTags"/>
    public IReadOnlyList<long> Tags { get; init; } = [];
}

/// <summary>Names a history of backups. The date tells it from one with its number at an address that was emptied.</summary>
internal sealed record HistoryName(int Number, long Began);

/// <summary>The point of an archive from which a service was restored: its history, its segment and its date.</summary>
internal sealed record RestoreOrigin(HistoryName History, long Segment, long Date);

/// <summary>How far a node's log is committed.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="Cluster">Its cluster.</param>
/// <param name="Term">Its term.</param>
/// <param name="Last">The last committed entry, if the node leads and knows it; otherwise null.</param>
internal sealed record CommitPosition(NodeId NodeId, ClusterId Cluster, Term Term, LogPoint? Last)
{
    /// <summary>Whether its process is set up for backups.</summary>
    public bool IsArchived { get; init; }

    /// <summary>Whether its process has a key for them.</summary>
    public bool HasBackupKey { get; init; }

    /// <summary>
    /// Whether the group may have half-done work that its format can't record, so that no restore could finish it.
    /// </summary>
    public bool AwaitsFormat { get; init; }

    public bool HasEntries { get; init; }

    /// <summary>Whether it may have forgotten a term.</summary>
    public bool AwaitsReadmission { get; init; }

    public bool HasDiverged { get; init; }

    /// <summary>The age of the last state that can be restored; null if the node knows none.</summary>
    public TimeSpan? RestorableAge { get; init; }

    /// <inheritdoc cref="ArchiveTags"/>
    public IReadOnlyList<long> Tags { get; init; } = [];

    /// <summary>Only from a leader, as are the properties below.</summary>
    public IReadOnlyList<Incarnation> Voters { get; init; } = [];

    /// <summary>The former voters, while those change.</summary>
    public IReadOnlyList<Incarnation> Outgoing { get; init; } = [];

    /// <summary>In a signed log: the leader's word that <see cref="Last"/> is committed.</summary>
    public SignedHead? Receipt { get; init; }

    /// <summary>Identifies the code of a program's typed state machine; 0 for any other.</summary>
    public ulong ApplyBuild { get; init; }
}

/// <summary>
/// Asks for the committed entries after one, and up to another. It is answered by <see cref="CommittedEntries"/>.
/// </summary>
internal sealed record ReadCommitted(LogIndex After, LogIndex To) : IClusterRequest
{
    /// <inheritdoc/>
    public ClusterId? Cluster { get; init; }
}

/// <summary>The first of the entries that were asked for.</summary>
/// <param name="Previous">The entry before them; null if the node has dropped some.</param>
/// <param name="Entries">As many as fit into a message.</param>
internal sealed record CommittedEntries(LogPoint? Previous, IReadOnlyList<LogEntry> Entries);
