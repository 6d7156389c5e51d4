using Akka.Actor;
using Akka.Persistence.Query;
using Raft.Actors.Hosting;
using Raft.Actors.Persistence.Query;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

/// <summary>A service gets its events back from a backup, and from its state store.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class RecoveryTests : IDisposable
{
    private const string InStore = "raft.state-store-after-bytes = 1";
    private const string InCache = "raft.state-store = cache";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "")]
    [InlineData(1, InStore)]
    [InlineData(2, InStore)]
    public async Task A_restore_has_the_events_and_snapshots_and_new_events_follow_the_offsets_of_lost_ones(
        int groups, string hocon)
    {
        using var backup = new MemoryStream();
        var large = new string('x', 300_000);
        Offset lost;
        await using (var former = await Service.StartAsync(_folder, groups, hocon: hocon))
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

        await using var restored = await Service.StartAsync(empty, groups, hocon: hocon);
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
    public async Task A_node_restarts_until_it_can_open_its_state_store()
    {
        await using (var first = await Service.StartAsync(_folder, hocon: InStore))
        {
            await first.Open("a").WriteAsync("one");
            await RaftGroups.Get(first.System).GetGroup().TakeSnapshotAsync(Service.Patience);
        }

        var lockFile = Assert.Single(Directory.GetFiles(_folder.Path, "LOCK", SearchOption.AllDirectories));
        File.Delete(lockFile);
        Directory.CreateDirectory(lockFile);

        await using var service = await Service.StartAsync(_folder);
        IActorRef[] diaries = [.. Enumerable.Range(0, 60).Select(_ => service.Open("a"))];
        await service.RestartOfNodeAsync();
        Directory.Delete(lockFile);

        Assert.All(await Task.WhenAll(diaries.Select(diary => diary.ReadAsync())), texts => Assert.Equal("one", texts));
    }

    [Fact]
    public async Task A_node_that_is_told_to_use_a_cache_moves_its_events_back_into_the_journal()
    {
        await using (var first = await Service.StartAsync(_folder, hocon: InStore))
        {
            await first.Open("a").WriteAsync("one");
            await RaftGroups.Get(first.System).GetGroup().TakeSnapshotAsync(Service.Patience);
        }

        await using (var second = await Service.StartAsync(_folder, hocon: InCache))
        {
            Assert.Equal("done", await second.Open("a").WriteAsync("two"));
            await RaftGroups.Get(second.System).GetGroup().TakeSnapshotAsync(Service.Patience);
        }

        Directory.Delete(_folder.File("state-stores"), recursive: true);
        await using var third = await Service.StartAsync(_folder, hocon: InCache);
        Assert.Equal("one two", await third.Open("a").ReadAsync());
    }
}
