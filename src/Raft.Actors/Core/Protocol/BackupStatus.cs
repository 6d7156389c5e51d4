namespace Raft.Actors.Protocol;

/// <summary>What a node knows of the automatic backups of its service.</summary>
/// <param name="Address">Where they go, without credentials.</param>
/// <param name="Age">
/// The time since the service last had a state that can be restored. It stays low in an idle service. While the node knows of no
/// such state, it is the time since the node's start.
/// </param>
/// <param name="Oldest">The oldest time that can be restored; null if the node knows of none.</param>
/// <param name="Problem">Why the backups are behind, as sentences; null if nothing has failed.</param>
public sealed record BackupStatus(string Address, TimeSpan Age, DateTimeOffset? Oldest, string? Problem)
{
    /// <summary>What would make later backups or a restore fail, as sentences with the remedy; null for nothing.</summary>
    public string? Warning { get; init; }
}
