using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Streams.Dsl;
using Raft.Actors.Persistence.Import;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

/// <summary>A service moves in from Akka.Persistence.Sql.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class ImportTests : IDisposable
{
    private readonly TempFolder _folder = new(isInMemory: true);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task An_import_that_is_repeated_copies_events_tags_manifests_snapshots_and_highest_numbers_once(int groups)
    {
        await using var service = await StartAsync(groups);
        var (a, b, compacted) = (Former(service, "a"), Former(service, "b"), Former(service, "compacted"));
        var large = new string('x', 300_000);
        await a.WriteAsync(1, new Tagged("one", ["old"]));
        await b.WriteAsync(1, [.. Enumerable.Repeat("many", 1200), new Tagged("two", ["old"])]);
        await a.WriteAsync(2, large, new Tagged("three", ["old"]), 7);
        await compacted.WriteAsync(1, "gone", "gone too");
        await compacted.SaveAsync(2, "state");
        await compacted.DeleteAsync(2);

        await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, new Cut(Query(service), 700)));
        Assert.Equal(505, await ImportAsync(service, Query(service)));
        Assert.Equal(0, await ImportAsync(service, Query(service)));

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
    public async Task An_actor_that_has_written_to_the_Raft_journal_already_stops_the_import()
    {
        await using var service = await StartAsync(groups: 1);
        await Former(service, "a").WriteAsync(1, "one", "two");
        await service.Open("a").WriteAsync("early");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(service, Query(service)));

        Assert.Contains("a has events in the Raft journal that are not in", refusal.Message);
        Assert.Equal("early", await service.Open("a").ReadAsync());
    }

    [Fact]
    public async Task A_journal_with_event_adapters_is_refused()
    {
        await using var service = await StartAsync(groups: 1);
        var import = new RaftPersistenceImport
        {
            Journal = "akka.persistence.journal.raft",
            SnapshotStore = null,
            Events = service.Queries,
            PersistenceIds = [],
        };

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => import.RunAsync(service.System));

        Assert.Contains("has event adapters", refusal.Message);
    }

    private static Task<long> ImportAsync(Service service, ICurrentAllEventsQuery events)
    {
        var (system, ids) = (service.System, (string[])["compacted", "never written"]);
        var import = new RaftPersistenceImport
        {
            Journal = "akka.persistence.journal.former",
            SnapshotStore = "akka.persistence.snapshot-store.former",
            Events = events,
            PersistenceIds = ids,
        };
        return import.RunAsync(system).WaitAsync(Service.Patience);
    }

    private static Probe Former(Service service, string id) => new(service, "former") { Id = id };

    private static SqlReadJournal Query(Service service) =>
        service.System.ReadJournalFor<SqlReadJournal>("akka.persistence.query.journal.former");

    /// <summary>Copies the sections of Akka.Persistence.Sql, because the nodes have the usual id of its journal.</summary>
    private Task<Service> StartAsync(int groups)
    {
        var own = ConfigurationFactory.ParseString(
            $"""
            plugin-id = "akka.persistence.journal.former"
            write-plugin = "akka.persistence.journal.former"
            connection-string = "Data Source={_folder.File("former.db")}"
            provider-name = "SQLite.MS"
            auto-initialize = on
            """);
        var sections = ((string[])["journal", "snapshot-store", "query.journal"]).Select(kind => own
            .WithFallback(SqlPersistence.DefaultConfiguration.GetConfig($"akka.persistence.{kind}.sql"))
            .MoveTo($"akka.persistence.{kind}.former"));
        return Service.StartAsync(_folder, groups, hocon: sections.Aggregate((all, next) => all.WithFallback(next)));
    }

    /// <summary>A query that lacks the later events.</summary>
    private sealed class Cut(ICurrentAllEventsQuery all, int events) : ICurrentAllEventsQuery
    {
        public Source<EventEnvelope, Akka.NotUsed> CurrentAllEvents(Offset offset) => all.CurrentAllEvents(offset).Take(events);
    }
}
