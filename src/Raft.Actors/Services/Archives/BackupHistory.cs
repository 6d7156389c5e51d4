using Raft.Actors.Protocol;

namespace Raft.Actors.Archives;

/// <summary>The backups of one service at an address. A restored copy, or another service, has a history of its own.</summary>
/// <param name="Number">Counts the histories at the address, from 1.</param>
/// <param name="Cluster">The cluster of the service's first group.</param>
/// <param name="Began">When the service first wrote there.</param>
/// <param name="Spans">The times that can be restored, the oldest first.</param>
/// <param name="Bytes">The size of its objects.</param>
/// <param name="Problem">What is missing or can't be read, as a sentence; null for nothing.</param>
public sealed record BackupHistory(
    int Number, ClusterId Cluster, DateTimeOffset Began, IReadOnlyList<BackupSpan> Spans, long Bytes, string? Problem);

/// <summary>A time in which each state can be restored, to within seconds.</summary>
/// <param name="From">Its first point.</param>
/// <param name="To">Its last point. A service that is idle adds one each hour.</param>
public readonly record struct BackupSpan(DateTimeOffset From, DateTimeOffset To);
