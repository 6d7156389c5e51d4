using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Query;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class PluginTests : IDisposable
{
    private readonly TempFolder _folder = new(isInMemory: true);

    public void Dispose() => _folder.Dispose();

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Large_writes_and_snapshots_survive_a_restart_whatever_the_order_of_the_calls()
    {
        string[] many = [.. Enumerable.Range(0, 5000).Select(i => $"text{i}"), new string('x', 600_000)];
        await using (var first = await Service.StartAsync(_folder, isSqliteFirst: false))
        {
            var diary = first.Open("a");
            Assert.Equal("done", await diary.WriteAsync(many));
            Assert.Equal(string.Join(' ', many), await first.Open("a").ReadAsync());
            await diary.Ask<string>("compact", Service.Patience);
            await diary.WriteAsync("last");
        }

        await File.WriteAllTextAsync(_folder.File("persistence-0.cache"), "what a killed process of an earlier release left");
        await using var second = await Service.StartAsync(_folder);
        Assert.False(File.Exists(_folder.File("persistence-0.cache")));
        Assert.Equal(string.Join(' ', [.. many, "last"]), await second.Open("a").ReadAsync());
        Assert.Equal(5002, Assert.Single(await second.AllAsync(second.Queries.CurrentAllEvents(Offset.NoOffset()))).SequenceNr);
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("overtagged")]
    [InlineData("unadaptable")]
    public async Task A_writer_that_has_missed_an_event_is_stopped_even_if_its_write_is_rejected(string text)
    {
        await using var service = await Service.StartAsync(_folder);
        var (former, next) = (service.Open("a"), service.Open("a"));
        await former.ReadAsync();
        await next.WriteAsync("one");

        Assert.NotEqual("done", await former.WriteAsync(text));
        former.Tell((string[])["two"]);

        await former.WatchAsync().WaitAsync(TimeSpan.FromSeconds(20));
        Assert.Equal("one", await service.Open("a").ReadAsync());
    }

    [Fact]
    public async Task An_actor_whose_snapshot_may_be_on_another_node_does_not_recover_without_its_deleted_events()
    {
        await using var service = await Service.StartAsync(_folder, isDefault: false);
        var actor = new Probe(service);
        await actor.WriteAsync(1, "a", "b", "c");
        await actor.DeleteAsync(2);

        actor.Journal(new ReplayMessages(1, 9, 9, actor.Id, actor.Ref));

        var failure = await actor.ExpectAsync<ReplayMessagesFailure>();
        Assert.Contains("on another node", failure.Cause.Message, StringComparison.Ordinal);
        Assert.Equal("c | 3", await actor.ReplayAsync(from: 3));
        Assert.Null(await actor.LoadAsync(SnapshotSelectionCriteria.Latest));
        Assert.Equal("c | 3", await actor.ReplayAsync());
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Only_actors_that_name_the_plugins_use_them_if_they_are_not_the_defaults()
    {
        await using (var first = await Service.StartAsync(_folder, isDefault: false))
        {
            var diary = first.OpenWithNamedPlugins("named");
            await diary.WriteAsync("one");
            await diary.Ask<string>("compact", Service.Patience);
            await diary.WriteAsync("red two");
        }

        await using var second = await Service.StartAsync(_folder, isDefault: false);
        Assert.Equal("done", await second.Open("plain").WriteAsync("red other"));

        Assert.Equal("one red two", await second.OpenWithNamedPlugins("named").ReadAsync());
        var tagged = await second.AllAsync(second.Queries.CurrentEventsByTag("red", Offset.NoOffset()));
        Assert.Equal("red two", Assert.Single(tagged).Event);
        Assert.Equal(["named"], await second.AllAsync(second.Queries.CurrentPersistenceIds()));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_stored_offset_resumes_a_live_query_over_several_groups_whose_number_cannot_change()
    {
        string[] texts = [.. Enumerable.Range(0, 12).Select(i => $"red{i}")];
        await using (var service = await Service.StartAsync(_folder, groups: 2))
        {
            foreach (var text in texts) await service.Open(text).WriteAsync(text, "blue");
            var begun = await service.AllAsync(service.Queries.CurrentEventsByTag("red", Offset.NoOffset()).Take(7));
            var rest = service.AllAsync(service.Queries.EventsByTag("red", RaftOffset.Parse($"{begun[^1].Offset}")).Take(6));
            await service.Open("late").WriteAsync("red late");

            Assert.Equal(texts.Append("red late"), begun.Concat(await rest).Select(e => (string)e.Event));
            Assert.Equal(13, (await service.AllAsync(service.Queries.CurrentPersistenceIds())).Length);
            Assert.Equal(2, RaftGroups.Get(service.System).Names.Count);
        }

        foreach (var groups in (int[])[3, 1])
        {
            await using var changed = await Service.StartAsync(_folder, groups);
            var refusal = await Record.ExceptionAsync(() => changed.AllAsync(changed.Queries.CurrentPersistenceIds()));
            Assert.Contains("set Groups to 2", Assert.IsType<RaftConfigurationException>(refusal.GetBaseException()).Message);
            await changed.Open("late").WatchAsync().WaitAsync(Service.Patience);
        }

        await using var corrected = await Service.StartAsync(_folder, groups: 2);
        Assert.Equal("red late", await corrected.Open("late").ReadAsync());
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_group_without_a_leader_does_not_delay_the_writes_of_another()
    {
        await using var service = await Service.StartAsync(_folder, groups: 2);
        IActorRef In(int group) =>
            service.Open(Enumerable.Range(0, 99).Select(i => $"{i}").First(id => PersistenceGroups.NumberOf(id, 2) == group));
        var (served, stuck) = (In(0), In(1));
        await Task.WhenAll(served.ReadAsync(), stuck.ReadAsync());
        await RaftGroups.Get(service.System).GetGroup("persistence-1").Node.GracefulStop(Service.Patience);

        var waiting = stuck.WriteAsync("one");
        for (var i = 0; i < 5; i++) Assert.Equal("done", await served.WriteAsync("two"));

        Assert.False(waiting.IsCompleted);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Above_the_quota_a_write_fails_until_events_are_deleted()
    {
        await using var service = await Service.StartAsync(_folder, hocon: "raft.max-state-bytes = 50000");
        Assert.Equal("done", await service.Open("large").WriteAsync(new string('x', 60_000)));
        Assert.Contains("exceeds its quota", await service.Open("a").WriteAsync("one"));

        var probe = new Probe(service);
        probe.Journal(new Akka.Persistence.DeleteMessagesTo("large", 1, probe.Ref));
        await probe.ExpectAsync<Akka.Persistence.DeleteMessagesSuccess>();

        Assert.Equal("done", await service.Open("a").WriteAsync("one"));
    }
}
