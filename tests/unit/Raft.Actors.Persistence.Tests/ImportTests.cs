using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Microsoft.Data.Sqlite;
using Raft.Actors.Persistence.Import;
using Xunit;
using static Raft.Actors.Persistence.Tests.FormerPlugins;

namespace Raft.Actors.Persistence.Tests;

/// <summary>A service moves in from Akka.Persistence.Sql.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class ImportTests : IDisposable
{
    private readonly TempFolder _folder = new(isInMemory: true);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public async Task An_import_that_is_repeated_copies_events_tags_manifests_snapshots_and_highest_numbers_once(
        int groups, bool isFromPostgres)
    {
        await using var service = await StartAsync(groups, plugins: isFromPostgres ? await OnPostgresAsync() : null);
        var (a, b, compacted) = (Former(service, "a"), Former(service, "b"), Former(service, "compacted"));
        var large = new string('x', 300_000);
        await a.WriteAsync(1, new Tagged("one", ["old"]));
        await b.WriteAsync(1, [.. Enumerable.Repeat("many", 1200), new Tagged("two", ["old"])]);
        await a.WriteAsync(2, large, new Tagged("three", ["old"]), 7);
        await compacted.WriteAsync(1, "gone", "gone too");
        await compacted.SaveAsync(2, "state");
        await compacted.DeleteAsync(2);

        await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, new Cut(QueryOf(service), 700)));
        Assert.Equal(505, await ImportAsync(service, QueryOf(service)));
        Assert.Equal(0, await ImportAsync(service, QueryOf(service)));

        // Akka.Persistence.Sql replays an event with its type as the manifest.
        var manifest = Akka.Util.TypeExtensions.TypeQualifiedName(typeof(int));
        Assert.Equal($"one {large} three {manifest} 7 | 4", await new Probe(service) { Id = "a" }.ReplayAsync());
        Assert.Equal("| 2", await new Probe(service) { Id = "compacted" }.ReplayAsync());
        Assert.Equal("state", await new Probe(service) { Id = "compacted" }.LoadAsync(SnapshotSelectionCriteria.Latest));
        var tagged = (await service.AllAsync(service.Queries.CurrentEventsByTag("old", Offset.NoOffset()))).Select(e => e.Event);
        Assert.Equal(["one", "two", "three"], tagged);
        Assert.Equal("done", await service.Open("a").WriteAsync("new"));
    }

    [Fact]
    public async Task After_an_import_a_query_refuses_an_offset_of_the_former_journal_and_continues_from_its_own()
    {
        await using var service = await StartAsync(groups: 1);
        await Former(service, "gone").WriteAsync(1, "deleted", "deleted too");
        await Former(service, "gone").DeleteAsync(2);
        await Former(service, "a").WriteAsync(1, "one");
        var former = (await service.AllAsync(QueryOf(service).CurrentAllEvents(Offset.NoOffset())))[^1].Offset;
        await ImportAsync(service, QueryOf(service));
        var own = (await service.AllAsync(service.Queries.CurrentAllEvents(Offset.NoOffset())))[^1].Offset;
        await service.Open("a").WriteAsync("two", "three", "four");

        var refusal = await Assert.ThrowsAsync<ArgumentException>(
            () => service.AllAsync(service.Queries.CurrentAllEvents(former)));

        Assert.Contains("from before the import", refusal.Message);
        var live = await service.Follow(service.Queries.AllEvents(own)).NextAsync(3);
        Assert.Equal(["two", "three", "four"], live.Select(envelope => envelope.Event));
        var newest = await service.AllAsync(service.Queries.CurrentAllEvents(new FromEnd(1)));
        Assert.Equal(live[^1].Offset, Assert.Single(newest).Offset);
    }

    [Fact]
    public async Task An_actor_that_has_written_to_the_Raft_journal_already_stops_the_import()
    {
        await using var service = await StartAsync(groups: 1);
        await Former(service, "a").WriteAsync(1, "one", "two");
        await service.Open("a").WriteAsync("early");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, QueryOf(service)));

        Assert.Contains("a has events in the Raft journal that are not in", refusal.Message);
        Assert.Equal("early", await service.Open("a").ReadAsync());
    }

    [Fact]
    public async Task An_actor_that_has_written_stops_the_import_also_if_the_source_has_deleted_those_numbers()
    {
        await using var service = await StartAsync(groups: 1);
        await Former(service, "a").WriteAsync(1, "one", "two");
        await Former(service, "a").DeleteAsync(1);
        await service.Open("a").WriteAsync("early");

        await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, QueryOf(service)));

        Assert.Equal("early", await service.Open("a").ReadAsync());
    }

    [Fact]
    public async Task An_import_that_is_repeated_by_mistake_does_not_replace_a_snapshot_that_an_actor_has_saved_since()
    {
        await using var service = await StartAsync(groups: 1);
        var copy = new Probe(service) { Id = "compacted" };
        await Former(service, "a").WriteAsync(1, "one");
        await Former(service, "compacted").SaveAsync(0, "old");
        await ImportAsync(service, QueryOf(service));
        await copy.SaveAsync(0, "new");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, QueryOf(service)));

        Assert.Contains("compacted has snapshots in the Raft journal that are not in", refusal.Message);
        Assert.Equal("new", await copy.LoadAsync(SnapshotSelectionCriteria.Latest));
    }

    [Fact]
    public async Task An_import_that_exceeds_the_quota_copies_nothing_and_what_an_earlier_run_has_copied_does_not_count_twice()
    {
        await using var service = await StartAsync(groups: 1, "raft.max-state-bytes = 3000000");
        object[] twoMegabytes = [.. Enumerable.Repeat(new string('x', 100_000), 20)];
        await Former(service, "a").WriteAsync(1, twoMegabytes);
        await ImportAsync(service, QueryOf(service));
        Assert.Equal(0, await ImportAsync(service, QueryOf(service)));
        await Former(service, "b").WriteAsync(1, twoMegabytes);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, QueryOf(service)));

        Assert.Contains("needs at least 3 MB, but the quota of persistence-0 leaves room for 0 MB.", refusal.Message);
        Assert.Equal("| 0", await new Probe(service) { Id = "b" }.ReplayAsync());
    }

    [SmallDiskFact]
    public async Task An_import_needs_room_on_the_disk_and_in_the_quota_that_the_groups_share_and_gets_it_from_a_larger_disk()
    {
        using var disk = new SmallDisk(megabytes: 64);
        await using var service = await Service.StartAsync(disk.Folder, groups: 2, hocon: OnSqlite(_folder));
        foreach (var id in Enumerable.Range(0, 36)) await Former(service, $"{id}").WriteAsync(1, new byte[1_000_000]);
        async Task<string> RefusalAsync() =>
            (await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, QueryOf(service)))).Message;

        Assert.Contains("but the quota of n1 leaves room for 22 MB. Enlarge its disk", await RefusalAsync());

        disk.Resize(megabytes: 512);
        disk.Fill(leaving: 30_000_000);
        Assert.Contains($"but the disk of {disk.Path} has room for", await RefusalAsync());

        disk.Free();
        Assert.Equal(36, await ImportAsync(service, QueryOf(service)));
    }

    [Fact]
    public async Task An_import_of_more_actors_than_fit_into_memory_copies_nothing()
    {
        await using var service = await StartAsync(groups: 1);
        await Former(service, "a").WriteAsync(1, "one");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => ImportAsync(service, QueryOf(service), ImportLimits.Default with { MemoryBytes = 1400 }));

        Assert.Contains("too little memory to import more than 2 actors", refusal.Message);
        Assert.Equal("| 0", await new Probe(service) { Id = "a" }.ReplayAsync());
    }

    [Fact]
    public async Task An_actor_that_has_returned_to_a_process_recovers_from_its_own_journal_as_it_would_without_Raft()
    {
        await using var service = await StartAsync(groups: 1);
        await WriteInTwoProcessesAsync(service);

        // Akka.Persistence's default drops the third event.
        Assert.Equal("one two | 3", await Former(service, "a").ReplayAsync());
    }

    [Theory]
    [InlineData("fail")]
    [InlineData("repair-by-discard-old")]
    public async Task All_events_of_an_actor_that_has_returned_to_a_process_are_copied_whatever_the_replay_filter(string mode)
    {
        await using var service = await StartAsync(groups: 1, $"akka.persistence.journal.former.replay-filter.mode = {mode}");
        await WriteInTwoProcessesAsync(service);
        await Former(service, "a").WriteAsync(4, "four");
        Execute("UPDATE journal SET writer_uuid = 'third' WHERE sequence_number = 4");

        Assert.Equal(4, await ImportAsync(service, QueryOf(service)));

        Assert.Equal("one two three four | 4", await new Probe(service) { Id = "a" }.ReplayAsync());
    }

    [Fact]
    public async Task Events_and_snapshots_keep_their_bytes_their_serializer_and_its_manifest()
    {
        await using var service = await StartAsync(1, Marking.For("journal.former") + Marking.For("snapshot-store.former"));
        await Former(service, "a").WriteAsync(1, new Version(1, 2));
        await Former(service, "a").SaveAsync(1, new Note("state"));
        await Former(service, "a").WriteAsync(2, new Note("two"));

        await ImportAsync(service, QueryOf(service));

        var copy = new Probe(service) { Id = "a" };
        Assert.Equal("Version(1.2) Note(two) | 2", await copy.ReplayAsync());
        Assert.Equal(new Note("Note(state)"), await copy.LoadAsync(SnapshotSelectionCriteria.Latest));
    }

    [Fact]
    public async Task Event_adapters_that_split_or_hide_events_are_bypassed()
    {
        await using var service = await StartAsync(
            groups: 1,
            $$"""
            akka.persistence.journal.former {
              event-adapters.twice = "{{typeof(Twice).AssemblyQualifiedName}}"
              event-adapter-bindings { "System.Object" = twice }
            }
            """);
        await Former(service, "a").WriteAsync(1, "one");
        await Former(service, "b").WriteAsync(1, "hidden");
        await Former(service, "c").WriteAsync(1, [.. Enumerable.Repeat("many", 600)]);

        Assert.Equal(602, await ImportAsync(service, QueryOf(service)));

        Assert.Equal("one | 1", await new Probe(service) { Id = "a" }.ReplayAsync());
        Assert.Equal("hidden | 1", await new Probe(service) { Id = "b" }.ReplayAsync());
    }

    [Fact]
    public async Task The_counts_reveal_an_event_that_an_earlier_run_has_missed()
    {
        await using var service = await StartAsync(groups: 1);
        await Former(service, "a").WriteAsync(1, "one", "two", "three");
        Execute("UPDATE journal SET deleted = 1 WHERE sequence_number = 2");
        await ImportAsync(service, QueryOf(service));
        Execute("UPDATE journal SET deleted = 0");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, QueryOf(service)));

        Assert.Contains("a has 3 events in akka.persistence.journal.former, but 2", refusal.Message);
    }

    [Fact]
    public async Task The_journal_of_the_nodes_and_snapshots_in_files_can_be_the_source()
    {
        await using var service = await StartAsync(1, $"akka.persistence.snapshot-store.local.dir = \"{_folder.File("s")}\"");
        var (former, copy) = (new Probe(service, "sql", "local") { Id = "a" }, new Probe(service) { Id = "a" });
        await former.WriteAsync(1, "one");
        await former.SaveAsync(1, "state");

        await ImportOneAsync(service, "sql", maySerialize: false);

        Assert.Equal(("one | 1", "state"), (await copy.ReplayAsync(), await copy.LoadAsync(SnapshotSelectionCriteria.Latest)));
    }

    [Fact]
    public async Task What_no_serializer_has_stored_is_serialized_only_on_request()
    {
        await using var service = await StartAsync(
            groups: 1,
            $"""
            akka.persistence.snapshot-store.local.dir = "{_folder.File("s")}"
            akka.persistence.journal.objects.class = "{typeof(SharedMemoryJournal).AssemblyQualifiedName}"
            """);
        await new Probe(service, "objects", "local") { Id = "a" }.WriteAsync(1, "one");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportOneAsync(service, "objects", false));

        Assert.Contains("Set AllowSerialization", refusal.Message);
        Assert.Equal(1, await ImportOneAsync(service, "objects", maySerialize: true));
    }

    private static Task<long> ImportOneAsync(Service service, string journal, bool maySerialize) => new RaftPersistenceImport
    {
        Journal = $"akka.persistence.journal.{journal}",
        SnapshotStore = "akka.persistence.snapshot-store.local",
        Events = new OneEvent(),
        PersistenceIds = [],
        AllowSerialization = maySerialize,
    }.RunAsync(service.System).WaitAsync(Service.Patience);

    /// <summary>Akka.Persistence.Sql stores one writer for each instance of its journal.</summary>
    private async Task WriteInTwoProcessesAsync(Service service)
    {
        await Former(service, "a").WriteAsync(1, "one");
        await using (var other = await Service.StartAsync(akka => akka.AddHocon(OnSqlite(_folder), HoconAddMode.Prepend)))
            await Former(other, "a").WriteAsync(2, "two");
        await Former(service, "a").WriteAsync(3, "three");
    }

    private void Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={_folder.File("former.db")}");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        command.ExecuteNonQuery();
    }

    private static Task<long> ImportAsync(Service service, ICurrentAllEventsQuery events, ImportLimits? limits = null)
    {
        var (system, ids) = (service.System, (string[])["compacted", "never written"]);
        var import = new RaftPersistenceImport
        {
            Journal = "akka.persistence.journal.former",
            SnapshotStore = "akka.persistence.snapshot-store.former",
            Events = events,
            PersistenceIds = ids,
            Limits = limits ?? ImportLimits.Default,
        };
        return import.RunAsync(system).WaitAsync(Service.Patience);
    }

    private Task<Service> StartAsync(int groups, string hocon = "", Config? plugins = null) => Service.StartAsync(
        _folder, groups, hocon: ConfigurationFactory.ParseString(hocon).WithFallback(plugins ?? OnSqlite(_folder)));

    private sealed class Twice : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) =>
            evt is "hidden" ? EventSequence.Empty : EventSequence.Create(evt, evt);
    }

    private sealed class OneEvent : ICurrentAllEventsQuery
    {
        public Source<EventEnvelope, Akka.NotUsed> CurrentAllEvents(Offset offset) =>
            Source.Single(new EventEnvelope(Offset.Sequence(1), "a", 1, "one", timestamp: 1, tags: []));
    }

    /// <summary>A query that lacks the later events.</summary>
    private sealed class Cut(ICurrentAllEventsQuery all, int events) : ICurrentAllEventsQuery
    {
        public Source<EventEnvelope, Akka.NotUsed> CurrentAllEvents(Offset offset) => all.CurrentAllEvents(offset).Take(events);
    }
}
