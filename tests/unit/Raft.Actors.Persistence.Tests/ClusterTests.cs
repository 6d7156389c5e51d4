using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence.Query;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

[Trait(Lane.Name, Lane.Soak)]
public sealed class ClusterTests
{
    private static readonly string[] Ids = [.. Enumerable.Range(0, 8).Select(i => $"d{i}")];

    [Fact]
    public async Task Remembered_entities_start_unasked_after_all_processes_have_stopped_and_one_has_lost_its_disk()
    {
        var started = new ConcurrentDictionary<string, bool>();
        await using var cluster = new Cluster { Before = (akka, seeds) => AddSharding(akka, seeds, started) };
        await cluster.StartAsync(1, 2, 3);
        Assert.All(await AskAllAsync(cluster[2], (string[])["one"]), answer => Assert.Equal("done", answer));

        await cluster.StopAsync(1, 2, 3);
        Directory.Delete(cluster.FolderOf(1), recursive: true);
        started.Clear();
        await cluster.StartAsync(1, 2, 3);

        await Eventually.TrueAsync(() => started.Count == Ids.Length);
        Assert.All(await AskAllAsync(cluster[1], "read"), answer => Assert.Equal("one", answer));
    }

    [Fact]
    public async Task A_process_without_a_vote_follows_all_events_while_the_leader_loses_its_disk_and_gets_a_snapshot()
    {
        await using var cluster = new Cluster
        {
            Raft = raft => (raft.Join, raft.MaxVoters, raft.SnapshotAfterBytes, raft.SnapshotKeepEntries) = (true, 3, 1000, 0),
        };
        await cluster.StartAsync(1, 2, 3);
        await WriteAllAsync(cluster[1], "one");
        await cluster.StartAsync(4);
        var live = cluster[4].Follow(cluster[4].Queries.AllEvents(Offset.NoOffset()));
        var status = await cluster.StatusAsync(4, status => status is { Learners.Count: 1, LeaderId: not null });
        var leader = status.LeaderId!.Value.Value[1] - '0';

        await cluster.StopAsync(leader);
        Directory.Delete(cluster.FolderOf(leader), recursive: true);
        await WriteAllAsync(cluster[4], "two");
        await cluster.StartAsync(leader);
        await cluster.StatusAsync(leader, status => status is { AwaitsReadmission: false, SnapshotIndex.Value: > 0 });
        await RaftGroups.Get(cluster[4].System).GetGroup().TransferLeadershipAsync(new NodeId($"n{leader}"), Service.Patience);
        await WriteAllAsync(cluster[leader], "three");

        await AssertHistoryAsync(cluster[4], live, "one", "two", "three");
    }

    [Fact]
    public async Task With_placement_a_live_query_and_the_actors_of_a_drained_process_go_on_without_its_replicas()
    {
        await using var cluster = new Cluster
        {
            Groups = 2,
            Raft = raft =>
                (raft.Placement, raft.MinFreeSpace, raft.SnapshotAfterBytes, raft.StateStoreAfterBytes) = (true, 0, 100, 1),
        };
        await cluster.StartAsync(1, 2, 3);
        var live = cluster[1].Follow(cluster[1].Queries.AllEvents(Offset.NoOffset()));
        await WriteAllAsync(cluster[1], "one");
        await Eventually.TrueAsync(() => Service.RowFilesIn(cluster.FolderOf(1)).Length > 0);
        await cluster.StartAsync(4);
        await WriteAllAsync(cluster[4], "two");

        var placement = RaftGroups.Get(cluster[2].System).Placement!;
        await Eventually.GetAsync(
            () => placement.GetStatusAsync(), status => status.Processes.Count(process => process.Replicas > 0) == 4);
        await placement.DrainAsync(new NodeId("n1"));
        await placement.WaitUntilDrainedAsync(new NodeId("n1")).WaitAsync(2 * Service.Patience);
        await Eventually.TrueAsync(() => Service.RowFilesIn(cluster.FolderOf(1)).Length == 0);
        await cluster.StopAsync(2);
        await WriteAllAsync(cluster[1], "three");

        await AssertHistoryAsync(cluster[4], live, "one", "two", "three");
    }

    [Fact]
    public async Task A_live_query_gets_the_writes_that_wake_its_groups()
    {
        await using var cluster = new Cluster { Groups = 2, Raft = raft => raft.HibernateAfter = TimeSpan.FromSeconds(1) };
        await cluster.StartAsync(1, 2, 3);
        var live = cluster[3].Follow(cluster[3].Queries.AllEvents(Offset.NoOffset()));
        await WriteAllAsync(cluster[1], "one");

        await cluster.StatusAsync(1, status => status.IsHibernating);
        await WriteAllAsync(cluster[2], "two");
        var leader = (await cluster.StatusAsync(1, status => status.IsHibernating)).LeaderId!.Value.Value[1] - '0';
        await cluster.StopAsync(leader == 3 ? 1 : leader);
        await WriteAllAsync(cluster[3], "three");

        await AssertHistoryAsync(cluster[3], live, "one", "two", "three");
    }

    private static async Task WriteAllAsync(Service service, string text) => Assert.All(
        await Task.WhenAll(Ids.Select(id => service.Open(id).WriteAsync(text))), answer => Assert.Equal("done", answer));

    private static async Task AssertHistoryAsync(Service service, Inbox<EventEnvelope> live, params string[] texts)
    {
        var followed = (await live.NextAsync(Ids.Length * texts.Length)).ToLookup(e => e.PersistenceId, e => e.Event);
        foreach (var id in Ids)
        {
            Assert.Equal(texts, followed[id]);
            Assert.Equal(string.Join(' ', texts), await service.Open(id).ReadAsync());
        }
    }

    private static Task<string[]> AskAllAsync(Service service, object message) => Task.WhenAll(Ids.Select(id =>
        ActorRegistry.For(service.System).Get<Diary>().Ask<string>(new ShardingEnvelope(id, message), Service.Patience)));

    private static void AddSharding(AkkaConfigurationBuilder akka, string[] seeds, ConcurrentDictionary<string, bool> started) =>
        akka.AddHocon("akka.cluster { seed-node-timeout = 1s, min-nr-of-members = 3 }", HoconAddMode.Prepend)
            .WithClustering(new ClusterOptions { SeedNodes = seeds })
            .WithShardRegion<Diary>(
                "diaries",
                id =>
                {
                    started[id] = true;
                    return Props.Create(() => new Diary(id, false));
                },
                HashCodeMessageExtractor.Create(maxNumberOfShards: 6, _ => null),
                new ShardOptions
                {
                    StateStoreMode = StateStoreMode.Persistence,
                    RememberEntities = true,
                    RememberEntitiesStore = RememberEntitiesStore.Eventsourced,
                });
}
