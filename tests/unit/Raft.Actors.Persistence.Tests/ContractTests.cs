using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

/// <summary>What Akka.Persistence expects of a journal, a snapshot store and a read journal.</summary>
public sealed class ContractTests(ContractTests.Fixture shared) : IClassFixture<ContractTests.Fixture>
{
    private readonly Service _service = shared.Service;
    private readonly Probe _actor = new(shared.Service);

    [Fact]
    public async Task A_persistence_id_with_a_lone_surrogate_is_refused_and_reaches_no_other_history()
    {
        var (whole, half) = (new Probe(_service) { Id = "😀\ufffd" }, new Probe(_service) { Id = "😀\ud800" });
        await whole.WriteAsync(1, "one");
        var (saved, latest) = (await whole.SaveAsync(1, "state"), SnapshotSelectionCriteria.Latest);

        half.Journal(new ReplayMessages(1, 9, 9, half.Id, half.Ref));
        Assert.Contains("not valid Unicode", (await half.ExpectAsync<ReplayMessagesFailure>()).Cause.Message);
        half.Journal(new DeleteMessagesTo(half.Id, 9, half.Ref));
        await half.ExpectAsync<DeleteMessagesFailure>();
        await half.SnapshotsAsync<LoadSnapshotFailed>(new LoadSnapshot(half.Id, latest, 9));
        await half.SnapshotsAsync<DeleteSnapshotsFailure>(new DeleteSnapshots(half.Id, latest));
        await half.SnapshotsAsync<SaveSnapshotFailure>(new SaveSnapshot(new SnapshotMetadata(half.Id, 1, saved.Timestamp), "x"));
        half.Journal(new WriteMessages([half.Atomic(2, "two")], half.Ref, actorInstanceId: 1));
        await half.ExpectAsync<WriteMessagesFailed>();
        Assert.Throws<ArgumentException>(() => _service.Queries.EventsByPersistenceId(half.Id, 1, 9));

        Assert.Equal(("one | 1", "state"), (await whole.ReplayAsync(), await whole.LoadAsync(latest)));
    }

    [Fact]
    public async Task A_tag_or_a_manifest_with_a_lone_surrogate_is_refused()
    {
        Assert.StartsWith("A tag is not valid Unicode", await _service.Open("half tagged").WriteAsync("half tagged"));
        Assert.Contains("manifest is not valid Unicode", await _service.Open("half named").WriteAsync("half named"));
        Assert.Throws<ArgumentException>(() => _service.Queries.EventsByTag("t\ud800", Offset.NoOffset()));
    }

    [Theory]
    [InlineData(1, long.MaxValue, long.MaxValue, "a b c d | 4")]
    [InlineData(2, 3, long.MaxValue, "b c | 4")]
    [InlineData(2, long.MaxValue, 2, "b c | 4")]
    [InlineData(1, long.MaxValue, 0, "| 4")]
    [InlineData(3, 2, long.MaxValue, "| 4")]
    [InlineData(9, long.MaxValue, long.MaxValue, "| 4")]
    public async Task A_replay_keeps_to_its_bounds_and_reports_the_highest_number(long from, long to, long max, string expected)
    {
        await _actor.WriteAsync(1, "a", "b", "c", "d");

        Assert.Equal(expected, await _actor.ReplayAsync(from, to, max));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(0, 3)]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    public async Task A_recovery_fails_if_another_writer_replaces_its_first_events_with_a_snapshot(long loaded, long saved)
    {
        await _actor.WriteAsync(1, "a", "b", "c");
        if (loaded > 0) await _actor.SaveAsync(loaded, "old");
        await _actor.LoadAsync(SnapshotSelectionCriteria.Latest);
        var other = new Probe(_service) { Id = _actor.Id };
        await other.LoadAsync(SnapshotSelectionCriteria.Latest);
        await other.ReplayAsync(loaded + 1);
        await other.SaveAsync(saved, "new");
        await other.DeleteAsync(saved);

        _actor.Journal(new ReplayMessages(loaded + 1, 9, 9, _actor.Id, _actor.Ref));

        Assert.EndsWith("has to recover again.", (await _actor.ExpectAsync<ReplayMessagesFailure>()).Cause.Message);
        Assert.Equal("new", await _actor.LoadAsync(SnapshotSelectionCriteria.Latest));
        Assert.EndsWith("| 3", await _actor.ReplayAsync(saved + 1));
    }

    [Fact]
    public async Task A_recovery_passes_over_an_unreadable_snapshot_only_while_the_events_before_it_are_there()
    {
        var load = new LoadSnapshot(_actor.Id, SnapshotSelectionCriteria.Latest, 9);
        await _actor.WriteAsync(1, "a", "b", "c");
        await _actor.SaveAsync(2, new Unreadable());
        await _actor.SnapshotsAsync<LoadSnapshotFailed>(load);
        Assert.Equal("a b c | 3", await _actor.ReplayAsync());
        await _actor.DeleteAsync(2);

        await _actor.SnapshotsAsync<LoadSnapshotFailed>(load);
        _actor.Journal(new ReplayMessages(1, 9, 9, _actor.Id, _actor.Ref));

        Assert.Contains("snapshot", (await _actor.ExpectAsync<ReplayMessagesFailure>()).Cause.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_recovery_that_does_not_want_the_snapshot_gets_the_events_that_are_left(long maxSnapshot)
    {
        await _actor.LoadAsync(SnapshotSelectionCriteria.Latest);
        await _actor.WriteAsync(1, "a", "b", "c");
        await _actor.SaveAsync(2, "state");
        await _actor.DeleteAsync(2);

        Assert.Null(await _actor.LoadAsync(maxSnapshot == 0 ? SnapshotSelectionCriteria.None : new(maxSnapshot)));
        Assert.Equal("c | 3", await _actor.ReplayAsync());
    }

    [Theory]
    [InlineData(2, "c | 3")]
    [InlineData(long.MaxValue, "| 3")]
    public async Task A_deletion_leaves_the_highest_number_as_it_is(long to, string expected)
    {
        await _actor.WriteAsync(1, "a", "b", "c");

        await _actor.DeleteAsync(to);

        Assert.Equal(expected, await _actor.ReplayAsync());
    }

    [Fact]
    public async Task A_restarted_actor_does_not_replay_what_it_was_still_deleting()
    {
        await _actor.WriteAsync(1, [.. Enumerable.Repeat("old", 5000), "new"]);
        var restarted = new Probe(_service) { Id = _actor.Id };

        var deleting = _actor.DeleteAsync(5000);

        Assert.Equal("new | 5001", await restarted.ReplayAsync());
        await deleting;
    }

    [Fact]
    public async Task A_rejected_atomic_write_stores_none_of_its_events_and_spares_the_others()
    {
        AtomicWrite[] writes = [_actor.Atomic(1, "a"), _actor.Atomic(2, "b", new Unserializable()), _actor.Atomic(4, "d")];

        _actor.Journal(new WriteMessages(writes, _actor.Ref, actorInstanceId: 1));

        await _actor.ExpectAsync<WriteMessagesSuccessful>();
        await _actor.ExpectAsync<WriteMessageSuccess>();
        Assert.Equal(2, (await _actor.ExpectAsync<WriteMessageRejected>()).Persistent.SequenceNr);
        Assert.Equal(3, (await _actor.ExpectAsync<WriteMessageRejected>()).Persistent.SequenceNr);
        await _actor.ExpectAsync<WriteMessageSuccess>();
        Assert.Equal("a d | 4", await _actor.ReplayAsync());
    }

    [Fact]
    public async Task A_recovery_waits_for_the_write_of_the_previous_incarnation()
    {
        var large = new string('x', 500_000);

        _actor.Journal(new WriteMessages([_actor.Atomic(1, large)], ActorRefs.Nobody, actorInstanceId: 1));

        Assert.Equal($"{large} | 1", await _actor.ReplayAsync());
    }

    [Fact]
    public async Task Handlers_of_asynchronous_and_deferred_calls_run_in_the_order_of_the_calls()
    {
        var counter = _service.System.ActorOf(Props.Create(() => new Alternating(_actor.Id)));

        var answers = await Task.WhenAll(Enumerable.Range(0, 300).Select(i => counter.Ask<string>($"{i}", Service.Patience)));

        Assert.Equal(Enumerable.Range(0, 300).Select(i => $"{i} is handled as {i}"), answers);
    }

    [Fact]
    public async Task An_adapter_gets_its_manifest_back_in_a_replay_and_in_a_query()
    {
        await _actor.WriteAsync(1, 7);

        var queried = await _service.AllAsync(_service.Queries.CurrentEventsByPersistenceId(_actor.Id, 0, long.MaxValue));

        Assert.Equal("v1 7 | 1", await _actor.ReplayAsync());
        Assert.Equal(["v1", "7"], queried.Select(envelope => envelope.Event));
    }

    [Fact]
    public async Task The_newest_snapshot_that_meets_the_criteria_is_loaded()
    {
        Assert.Null(await _actor.LoadAsync(SnapshotSelectionCriteria.Latest));
        var first = await _actor.SaveAsync(1, "one");
        await _actor.SaveAsync(2, "replaced");
        await _actor.SaveAsync(2, "two");
        await _actor.SaveAsync(3, "three");

        Assert.Equal("three", await _actor.LoadAsync(SnapshotSelectionCriteria.Latest));
        Assert.Equal("two", await _actor.LoadAsync(SnapshotSelectionCriteria.Latest, to: 2));
        Assert.Equal("one", await _actor.LoadAsync(new SnapshotSelectionCriteria(3, first.Timestamp)));
        Assert.Null(await _actor.LoadAsync(SnapshotSelectionCriteria.None));
    }

    [Fact]
    public async Task Snapshots_are_deleted_singly_or_by_criteria()
    {
        await _actor.SaveAsync(1, "one");
        await _actor.SaveAsync(2, "two");
        var newest = await _actor.SaveAsync(3, "three");

        await _actor.SnapshotsAsync<DeleteSnapshotSuccess>(new DeleteSnapshot(newest));
        await _actor.SnapshotsAsync<DeleteSnapshotsSuccess>(new DeleteSnapshots(_actor.Id, new SnapshotSelectionCriteria(1)));

        Assert.Equal("two", await _actor.LoadAsync(SnapshotSelectionCriteria.Latest));
        Assert.Null(await _actor.LoadAsync(SnapshotSelectionCriteria.Latest, to: 1));
    }

    [Fact]
    public async Task A_live_query_of_a_persistence_id_ends_at_its_upper_bound()
    {
        await _actor.WriteAsync(1, "a", "b");
        var live = _service.AllAsync(_service.Queries.EventsByPersistenceId(_actor.Id, 2, 3));

        await _actor.WriteAsync(3, "c", "d");

        Assert.Equal(["b", "c"], (await live).Select(envelope => envelope.Event));
    }

    [Fact]
    public async Task A_query_by_tag_continues_after_its_offset_and_leaves_deleted_events_out()
    {
        var tag = _actor.Id;
        await _actor.WriteAsync(1, new Tagged("a", [tag]), new Tagged("b", [tag]), "c", new Tagged("d", [tag, "other"]));
        await _actor.DeleteAsync(to: 1);

        var all = await _service.AllAsync(_service.Queries.CurrentEventsByTag(tag, Offset.NoOffset()));
        var rest = await _service.AllAsync(_service.Queries.CurrentEventsByTag(tag, all[0].Offset));

        Assert.Equal(["b", "d"], all.Select(envelope => envelope.Event));
        Assert.Equal([tag, "other"], Assert.Single(rest).Tags.OrderBy(name => name != tag));
    }

    [Fact]
    public async Task Live_queries_of_all_events_and_of_persistence_ids_get_a_new_actor()
    {
        var events = _service.Follow(_service.Queries.AllEvents(Offset.NoOffset()).Where(e => e.PersistenceId == _actor.Id));
        var ids = _service.Follow(_service.Queries.PersistenceIds().Where(id => id == _actor.Id));

        await _actor.WriteAsync(1, "a");

        Assert.Equal("a", (await events.NextAsync()).Event);
        Assert.Equal(_actor.Id, await ids.NextAsync());
    }

    public sealed class Fixture : IAsyncLifetime, IDisposable
    {
        private readonly TempFolder _folder = new(isInMemory: true);

        internal Service Service { get; private set; } = null!;

        public async Task InitializeAsync() => Service = await Service.StartAsync(_folder);

        public async Task DisposeAsync() => await Service.DisposeAsync();

        public void Dispose() => _folder.Dispose();
    }

    private sealed class Unserializable
    {
        public string Value => throw new InvalidOperationException($"{this} has no value.");
    }

    private sealed class Unreadable
    {
        public string Value { get => $"{this}"; set => throw new InvalidOperationException($"{this} takes no {value}."); }
    }

    private sealed class Alternating(string id) : UntypedPersistentActor
    {
        private int _received;
        private int _handled;

        public override string PersistenceId => id;

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message)
        {
            if (_received++ % 3 == 0) PersistAsync(message, Answer);
            else DeferAsync(message, Answer);
        }

        private void Answer(object message) => Sender.Tell($"{message} is handled as {_handled++}");
    }
}
