using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.Host.Hosting;
using Raft.Programs.Configuration;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>A journal whose disk is full (docs/design/journal.md).</summary>
public sealed class FullDiskTests
{
    private const int Megabytes = 32;

    [SmallDiskFact]
    public async Task Writes_go_on_in_the_reserve_and_then_wait_for_room()
    {
        using var disk = new SmallDisk(Megabytes);
        await using var journal = await JournalUnderTest.StartAsync(disk.Path);
        await journal.WriteAsync("a", 1, "with room"u8.ToArray());
        Assert.Null(journal.Health.WhyReadOnly);

        disk.Fill();
        var written = 1;
        while (journal.Health.WhyReadOnly is null) await journal.WriteAsync("a", ++written, new byte[100_000]);
        Assert.Equal($"the disk of {disk.Path} is full", journal.Health.WhyReadOnly);
        await journal.WriteAsync("a", ++written, "on the reserve"u8.ToArray());

        disk.Fill();
        var waiting = journal.WriteAsync("a", ++written, new byte[Megabytes << 20]);
        var other = journal.WriteAsync("b", 1, "behind it"u8.ToArray());
        await journal.PassAsync();
        Assert.False(waiting.IsCompleted || other.IsCompleted);
    }

    [SmallDiskFact]
    public async Task What_waited_is_written_and_the_reserve_is_taken_again_when_there_is_room()
    {
        using var disk = new SmallDisk(Megabytes);
        await using var journal = await JournalUnderTest.StartAsync(disk.Path);
        disk.Fill();
        DiskReserve.Release(disk.Path);
        disk.Fill();
        var waiting = journal.WriteAsync("a", 1, new byte[5_000_000]);
        await journal.PassAsync();
        Assert.NotNull(journal.Health.WhyReadOnly);

        disk.Free();
        await waiting;

        await Until(() => journal.Health.WhyReadOnly is null);
        Assert.True(File.Exists(Path.Combine(disk.Path, "disk-reserve")));
        Assert.Equal(1, (await journal.ReplayAsync("a")).Highest);
    }

    [SmallDiskFact]
    public void A_start_on_a_full_disk_uses_the_reserve_and_without_one_is_tried_again()
    {
        using var disk = new SmallDisk(Megabytes);
        DataFolder.Open(disk.Path, new NodeId("n1")).Dispose();
        Assert.True(new DiskReserve(disk.Path, 1 << 20).TryTake());
        disk.Fill();
        DataFolder.Open(disk.Path, new NodeId("n1")).Dispose();

        disk.Fill();
        Assert.Throws<NotYetException>(() => DataFolder.Open(disk.Path, new NodeId("n1")));

        disk.Free();
        DataFolder.Open(disk.Path, new NodeId("n1")).Dispose();
    }

    private static async Task Until(Func<bool> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!condition()) await timer.WaitForNextTickAsync();
    }
}
