using System.Data.Common;
using Akka;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Microsoft.Data.Sqlite;
using Npgsql;
using Raft.Actors.Persistence.Import;
using Xunit;
using static Raft.Actors.Persistence.Tests.FormerPlugins;

namespace Raft.Actors.Persistence.Tests;

/// <summary>An import runs while the former service still changes its journal.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class CutoverTests : IDisposable
{
    private readonly TempFolder _folder = new(isInMemory: true);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task All_is_copied_before_the_cutover_and_so_is_whatever_changes_until_it_returns(
        bool isFromPostgres, bool hasSummaries)
    {
        var plugins = isFromPostgres ? await OnPostgresAsync() : OnSqlite(_folder);
        await using var service = await Service.StartAsync(_folder, groups: 2, hocon: plugins);
        var (grows, compacts, ends) = (Former(service, "grows"), Former(service, "compacts"), Former(service, "ends"));
        foreach (var actor in (Probe[])[grows, compacts, ends]) await actor.WriteAsync(1, "one", "two");
        await compacts.SaveAsync(1, "early");
        await Former(service, "saves again").SaveAsync(0, "first");
        var last = await ends.SaveAsync(2, "state");

        await ImportAsync(service, QueryOf(service), async () =>
        {
            Assert.Equal("one two | 2, state", await CopyOfAsync(service, "ends"));
            await grows.WriteAsync(3, new Tagged("three", ["late"]));
            await compacts.WriteAsync(3, "gone", "kept");
            await compacts.SaveAsync(3, "late");
            await compacts.DeleteAsync(3);
            await ends.DeleteAsync(2);
            await ends.SnapshotsAsync<DeleteSnapshotSuccess>(new DeleteSnapshot(last));
            await Former(service, "no events").SaveAsync(0, "new");
            await Former(service, "saves again").SaveAsync(0, "second");
            return hasSummaries ? await SummarizeAsync(plugins) : [new ActorSummary { PersistenceId = "no events" }];
        });

        Assert.Equal("one two three | 3, ", await CopyOfAsync(service, "grows"));
        Assert.Equal("kept | 4, late", await CopyOfAsync(service, "compacts"));
        Assert.Null(await new Probe(service) { Id = "compacts" }.LoadAsync(SnapshotSelectionCriteria.Latest, to: 2));
        Assert.Equal("| 2, ", await CopyOfAsync(service, "ends"));
        Assert.Equal("| 0, new", await CopyOfAsync(service, "no events"));
        Assert.Equal("| 0, second", await CopyOfAsync(service, "saves again"));
        Assert.Single(await service.AllAsync(service.Queries.CurrentEventsByTag("late", Offset.NoOffset())));
    }

    [Fact]
    public async Task The_import_does_not_wait_for_deleted_events_as_the_applications_query_would()
    {
        var patient = ConfigurationFactory.ParseString($"{FormerSql.Query}.journal-sequence-retrieval.query-delay = 1h");
        await using var service = await Service.StartAsync(_folder, groups: 1, hocon: patient.WithFallback(OnSqlite(_folder)));
        var actor = Former(service, "a");
        await actor.WriteAsync(1, "one", "two", "three");
        await actor.DeleteAsync(2);

        await ImportAsync(service, QueryOf(service), () => SummarizeAsync(OnSqlite(_folder))).WaitAsync(TimeSpan.FromMinutes(2));

        Assert.Equal("three | 3, ", await CopyOfAsync(service, "a"));
    }

    [Fact]
    public async Task An_actor_whose_copy_matches_its_summary_is_not_read_again()
    {
        await using var service = await StartAsync();
        var actor = Former(service, "a");
        await actor.WriteAsync(1, "one", "two");
        await actor.SaveAsync(1, "state");
        await actor.DeleteAsync(1);
        await Former(service, "newest").WriteAsync(1, "one");

        await ImportAsync(service, QueryOf(service), async () =>
        {
            var summaries = await SummarizeAsync(OnSqlite(_folder));
            await actor.SaveAsync(2, "would be seen");
            return summaries;
        });

        Assert.Equal("two | 2, state", await CopyOfAsync(service, "a"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Summaries_from_before_the_service_stopped_are_found_out_and_hide_no_deletion(bool isEventLate)
    {
        await using var service = await StartAsync();
        var (quiet, newest) = (Former(service, "quiet"), Former(service, "newest"));
        await quiet.WriteAsync(1, "one", "two");
        await newest.WriteAsync(1, "one");

        await ImportAsync(service, QueryOf(service), async () =>
        {
            var summaries = await SummarizeAsync(OnSqlite(_folder));
            if (isEventLate) await newest.WriteAsync(2, "late");
            else await newest.SaveAsync(1, "late");
            await quiet.DeleteAsync(1);
            return summaries;
        });

        Assert.Equal("two | 2, ", await CopyOfAsync(service, "quiet"));
    }

    [Fact]
    public async Task An_interrupted_import_continues_although_the_source_has_deleted_what_was_copied()
    {
        await using var service = await StartAsync();
        var actor = Former(service, "a");
        await actor.WriteAsync(1, "one", "two");
        await Assert.ThrowsAsync<IOException>(() => ImportAsync(service, QueryOf(service), () => throw new IOException()));
        await actor.WriteAsync(3, "three", "four");
        await actor.DeleteAsync(3);

        await ImportAsync(service, QueryOf(service), () => Task.FromResult<ActorSummary[]>([]));

        Assert.Equal("four | 4, ", await CopyOfAsync(service, "a"));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task An_event_that_the_query_passed_while_its_transaction_was_open_is_copied_later(long late)
    {
        await using var service = await StartAsync();
        await Former(service, "a").WriteAsync(1, "one", "two", "three");
        await Former(service, "b").WriteAsync(1, "other");

        // The first query only measures.
        var query = new Changed(QueryOf(service), (number, listed) => listed.Where(e => number != 2 || e.SequenceNr != late));
        await ImportAsync(service, query, () => Task.FromResult<ActorSummary[]>([]));

        Assert.Equal("one two three | 3, ", await CopyOfAsync(service, "a"));
    }

    [Fact]
    public async Task A_service_that_goes_on_writing_after_the_cutover_fails_the_import()
    {
        await using var service = await StartAsync();
        var actor = Former(service, "a");
        await actor.WriteAsync(1, "first");
        var query = new Changed(QueryOf(service), (number, listed) =>
        {
            actor.WriteAsync(number + 1, "more").GetAwaiter().GetResult();
            return listed;
        });

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => ImportAsync(service, query, () => Task.FromResult<ActorSummary[]>([])));

        Assert.Contains("still gets events", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<ActorSummary[]> SummarizeAsync(Config plugins)
    {
        var text = plugins.GetString("akka.persistence.journal.former.connection-string");
        await using DbConnection connection =
            text.StartsWith("Host", StringComparison.Ordinal) ? new NpgsqlConnection(text) : new SqliteConnection(text);
        return
        [
            .. (await SqlJournalTables.SummarizeAsync(connection)).Select(row => new ActorSummary
            {
                PersistenceId = row.Id,
                HighestSequenceNr = row.Highest,
                DeletedTo = row.DeletedTo,
                SnapshotTimestamp = row.Snapshot,
            }),
        ];
    }

    private static async Task<string> CopyOfAsync(Service service, string id)
    {
        var copy = new Probe(service) { Id = id };
        return $"{await copy.ReplayAsync()}, {await copy.LoadAsync(SnapshotSelectionCriteria.Latest)}";
    }

    private static async Task ImportAsync(Service service, ICurrentAllEventsQuery events, Func<Task<ActorSummary[]>> cutover)
    {
        (string[] ids, ActorSummary[] summaries) = (["saves again"], []);
        async Task StopFormerServiceAsync(CancellationToken token) => summaries = await cutover().WaitAsync(token);
        Task<ActorSummary[]> ReadSummariesAsync() => Task.FromResult(summaries);
        var import = new RaftPersistenceImport
        {
            Journal = "akka.persistence.journal.former",
            SnapshotStore = "akka.persistence.snapshot-store.former",
            Events = events,
            PersistenceIds = ids,
            Cutover = async token =>
            {
                await StopFormerServiceAsync(token);
                return await ReadSummariesAsync();
            },
        };
        import.Limits = import.Limits with { RecentActors = 1 };
        await import.RunAsync(service.System).WaitAsync(2 * Service.Patience);
    }

    private Task<Service> StartAsync() => Service.StartAsync(_folder, hocon: OnSqlite(_folder));

    /// <summary>Changes what each query lists, given its number from 1.</summary>
    private sealed class Changed(
        ICurrentAllEventsQuery all, Func<int, Source<EventEnvelope, NotUsed>, Source<EventEnvelope, NotUsed>> change)
        : ICurrentAllEventsQuery
    {
        private int _queries;

        public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset offset) => change(++_queries, all.CurrentAllEvents(offset));
    }
}
