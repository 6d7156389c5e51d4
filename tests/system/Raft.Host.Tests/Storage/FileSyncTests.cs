using Raft.Actors.Sqlite;
using Raft.Actors.Storage;
using Xunit;

namespace Raft.Host.Tests.Storage;

public sealed class FileSyncTests
{
    /// <summary>This is how Linux behaves, and why a new process must not believe the first thing that it reads.</summary>
    [LosingDiskFact]
    public void What_a_failed_sync_left_in_memory_is_gone_when_the_file_is_read_from_the_disk_again()
    {
        using var disk = new LosingDisk();
        File.WriteAllText(disk.File, "stored");
        FileSync.File(disk.File);
        disk.BeginToLose();
        File.AppendAllText(disk.File, new string('x', 1 << 20));

        Assert.True(SqliteErrors.IsFailedSync(Assert.Throws<FailedSyncException>(() => FileSync.File(disk.File))));
        FileSync.File(disk.File);
        Assert.EndsWith("x", File.ReadAllText(disk.File), StringComparison.Ordinal);

        FileSync.ForgetMemory(disk.File);

        var left = File.ReadAllText(disk.File);
        Assert.StartsWith("stored", left, StringComparison.Ordinal);
        Assert.DoesNotContain("xx", left[4096..], StringComparison.Ordinal);
    }
}
