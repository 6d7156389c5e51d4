namespace Raft.Actors.Protocol;

/// <summary>The hashes of a replica that has applied the log up to an index (docs/design/node.md).</summary>
/// <param name="Index">The last applied entry.</param>
/// <param name="Version">The node's <c>raft.comparison-version</c>.</param>
/// <param name="Origin">The entry after which <paramref name="Results"/> begins.</param>
/// <param name="Results">The sum of the hashes of all results since then.</param>
/// <param name="Skips">The sum of the hashes of all skipped indexes.</param>
/// <param name="StateIndex">The entry after which the replica last hashed its whole state; 0 if it never did.</param>
/// <param name="State">The hash of that state.</param>
internal sealed record Fingerprint(
    LogIndex Index, int Version, LogIndex Origin, ulong Results, ulong Skips, LogIndex StateIndex, ulong State)
{
    /// <summary>Whether <see cref="State"/> is a sum over the state's rows, and not a hash of its snapshot.</summary>
    public bool IsOfRows { get; init; }

    /// <summary>The build that has hashed a typed state, whose members may differ in another; otherwise 0.</summary>
    public ulong Build { get; init; }

    /// <summary>What all releases read of it. Earlier ones would compare hashes of rows, or of two builds, with others.</summary>
    public Fingerprint Plain() =>
        IsOfRows || Build != 0 ? this with { StateIndex = LogIndex.Zero, State = 0, IsOfRows = false, Build = 0 } : this;

    /// <summary>The entry and the hash, if that is of a typed state; otherwise zeros.</summary>
    public (long Index, ulong Hash) Typed() => Build != 0 ? (StateIndex.Value, State) : default;

    public Fingerprint WithTyped(long index, ulong hash, ulong build) =>
        build == 0 ? this : this with { StateIndex = new LogIndex(index), State = hash, Build = build };

    /// <summary>The entry and the sum, if the hash is one of rows; otherwise zeros.</summary>
    public (long Index, ulong Hash) Rows() => IsOfRows ? (StateIndex.Value, State) : default;

    public Fingerprint WithRows(long index, ulong hash) =>
        index == 0 ? this : this with { StateIndex = new LogIndex(index), State = hash, IsOfRows = true };
}

/// <summary>A member's part in a comparison.</summary>
/// <param name="Node">The member.</param>
/// <param name="Fingerprint">Its hashes.</param>
/// <param name="HasAlarm">Whether it knows of a difference, and so needs the reports that may end it.</param>
internal sealed record ReplicaReport(NodeId Node, Fingerprint Fingerprint, bool HasAlarm)
{
    /// <summary>Its results since its previous report. Release 0.5 neither reports them nor passes them on.</summary>
    public RecentResults Recent { get; init; }

    /// <summary>Whether it refuses commands and queries, because no replica can be trusted.</summary>
    public bool IsDisputed { get; init; }
}

/// <summary>The newest results of a replica. Unlike the sum of all, they are never those of an earlier build.</summary>
/// <param name="After">The entry after which they begin.</param>
/// <param name="Hash">The sum of their hashes; 0 if there are none.</param>
internal readonly record struct RecentResults(LogIndex After, ulong Hash);

/// <summary>The part of a heartbeat with which the leader compares the replicas.</summary>
/// <param name="Index">The index for which the follower shall report its hashes.</param>
/// <param name="Reports">The reports of the previous comparison, all for one index; none if there is nothing to judge.</param>
/// <param name="AgreedAt">The newest index at which the leader saw all members agree; 0 if it never did.</param>
internal sealed record Comparison(LogIndex Index, IReadOnlyList<ReplicaReport> Reports, LogIndex AgreedAt);
