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
    LogIndex Index, int Version, LogIndex Origin, ulong Results, ulong Skips, LogIndex StateIndex, ulong State);

/// <summary>A member's part in a comparison.</summary>
/// <param name="Node">The member.</param>
/// <param name="Fingerprint">Its hashes.</param>
/// <param name="HasAlarm">Whether it knows of a difference, and so needs the reports that may end it.</param>
internal sealed record ReplicaReport(NodeId Node, Fingerprint Fingerprint, bool HasAlarm);

/// <summary>The part of a heartbeat with which the leader compares the replicas.</summary>
/// <param name="Index">The index for which the follower shall report its hashes.</param>
/// <param name="Reports">The reports of the previous comparison, all for one index; none if there is nothing to judge.</param>
/// <param name="AgreedAt">The newest index at which the leader saw all members agree; 0 if it never did.</param>
internal sealed record Comparison(LogIndex Index, IReadOnlyList<ReplicaReport> Reports, LogIndex AgreedAt);
