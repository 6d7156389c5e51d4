using Akka.Actor;
using Akka.Persistence.Query;
using Raft.Actors.Hosting;
using Raft.Actors.Persistence.Query;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

/// <summary>A service gets its events back from a backup, and from its journal if the cache file fails.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class RecoveryTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Cache => _folder.File("persistence-0.cache");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_restore_has_the_events_and_snapshots_and_new_events_follow_the_offsets_of_lost_ones(int groups)
    {
        using var backup = new MemoryStream();
        var large = new string('x', 300_000);
        Offset lost;
        await using (var former = await Service.StartAsync(_folder, groups))
        {
            var diary = former.Open("a");
            await diary.WriteAsync(large);
            await diary.Ask<string>("compact", Service.Patience);
            await diary.WriteAsync("red kept");
            await (await RaftGroups.Get(former.System).OpenBackupAsync()).CopyToAsync(backup);
            await diary.WriteAsync("red lost", "red lost too");
            lost = (await former.AllAsync(former.Queries.CurrentEventsByTag("red", Offset.NoOffset())))[^1].Offset;
        }

        using var empty = new TempFolder();
        backup.Position = 0;
        await using (var node = await RaftOfflineNode.OpenAsync("test", "n1", akka => akka.WithSqliteJournal(empty.Path)))
            await node.RestoreAsync(backup, ["n1"]);

        await using var restored = await Service.StartAsync(empty, groups);
        var live = restored.Follow(restored.Queries.EventsByTag("red", RaftOffset.Parse($"{lost}")));
        var recovered = restored.Open("a");
        Assert.Equal($"{large} red kept", await recovered.ReadAsync());
        Assert.Equal("done", await recovered.WriteAsync("red new"));
        var news = Assert.Single(await restored.AllAsync(restored.Queries.CurrentEventsByTag("red", lost)));
        Assert.Equal(("red new", 3), (news.Event, news.SequenceNr));
        Assert.Equal(news.Offset, (await live.NextAsync()).Offset);
    }

    [Fact]
    public async Task A_journal_without_events_is_restored_and_then_recovered()
    {
        using var backup = new MemoryStream();
        await using (var former = await Service.StartAsync(_folder, hocon: "raft.snapshot-keep-entries = 0"))
        {
            await former.Open("a").ReadAsync();
            await (await RaftGroups.Get(former.System).OpenBackupAsync()).CopyToAsync(backup);
        }

        using var empty = new TempFolder();
        ClusterId restored;
        await using (var node = await RaftOfflineNode.OpenAsync("test", "n1", akka => akka.WithSqliteJournal(empty.Path)))
            restored = await node.RestoreAsync(new MemoryStream(backup.ToArray()), ["n1"]);
        await File.WriteAllTextAsync(
            empty.File("recovery"), $"cluster new\nnode n1\nothers\nformer {restored}\ndecided {DateTime.UtcNow:s}Z\n");

        await using var service = await Service.StartAsync(empty);
        Assert.Equal("done", await service.Open("a").WriteAsync("one"));
        Assert.NotEqual(restored, (await RaftGroups.Get(service.System).GetGroup().GetStatusAsync(Service.Patience)).ClusterId);
    }

    /// <summary>More actors wait for the node than may recover at once, and it has to recover too.</summary>
    [Fact]
    public async Task A_node_restarts_until_it_can_create_its_cache_file()
    {
        await using (var first = await Service.StartAsync(_folder)) await first.Open("a").WriteAsync("one");
        Directory.CreateDirectory(Cache);

        await using var service = await Service.StartAsync(_folder);
        IActorRef[] diaries = [.. Enumerable.Range(0, 60).Select(_ => service.Open("a"))];
        await service.RestartOfNodeAsync();
        Directory.Delete(Cache);

        Assert.All(await Task.WhenAll(diaries.Select(diary => diary.ReadAsync())), texts => Assert.Equal("one", texts));
    }

    /// <summary>The events exceed SQLite's cache, so the oldest ones are only in the file.</summary>
    [Fact]
    public async Task A_node_whose_cache_file_is_damaged_builds_it_anew()
    {
        await using var service = await Service.StartAsync(_folder);
        await service.Open("a").WriteAsync("one", new string('a', 100_000));
        var filler = service.Open("filler");
        for (var i = 0; i < 10; i++) await filler.WriteAsync(new string('f', 4_000_000));
        var restart = service.RestartOfNodeAsync();

        using (var file = File.OpenHandle(Cache, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            RandomAccess.Write(file, new byte[RandomAccess.GetLength(file)], fileOffset: 0);
        service.Open("a");
        await restart;

        var diary = service.Open("a");
        Assert.Equal($"one {new string('a', 100_000)}", await diary.ReadAsync());
        Assert.Equal("done", await diary.WriteAsync("two"));
    }
}
