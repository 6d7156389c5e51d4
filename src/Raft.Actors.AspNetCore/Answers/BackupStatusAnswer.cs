using System.ComponentModel;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>What a node knows of the automatic backups.</summary>
internal sealed record BackupStatusAnswer(
    [property: Description("Where the backups go, without credentials.")] string Address,
    [property: Description("The age of the last restorable point; while `oldest` is null, the time since the node's start.")]
    long AgeSeconds,
    [property: Description("The oldest time that can be restored; null if the node knows of none.")] DateTimeOffset? Oldest,
    [property: Description("Why the backups are behind; null if nothing has failed.")] string? Problem,
    [property: Description("What would make later backups or a restore fail; null for nothing.")] string? Warning)
{
    public static BackupStatusAnswer? Of(BackupStatus? backup) =>
        backup is null ? null : new(backup.Address, (long)backup.Age.TotalSeconds, backup.Oldest, backup.Problem, backup.Warning);
}
