using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Reads;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Upkeep;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Search;

public sealed class SearchTests
{
    private readonly Things<Note> _things = new();

    [Fact]
    public async Task A_loop_that_raises_the_indexed_values_meets_each_actor_once()
    {
        Add(100);
        var met = 0;

        await foreach (var found in _things.All.By(note => note.Rank))
            _things.Change(found.Name, note => note.Rank += ++met <= 100 ? 1000 : 0);

        Assert.Equal(100, met);
    }

    [Fact]
    public async Task A_scan_beyond_its_budget_fails_unless_it_is_read_in_pages()
    {
        Add(5);
        var scan = _things.All.Where(note => note.Rank is 0 or 4).WithBudget(2);

        await Assert.ThrowsAsync<ActorRefusedException>(() => scan.CountAsync());
        var first = await scan.PageAsync(10);
        var second = await scan.PageAsync(10, first.Continuation);
        Assert.Equal(("n0", "n4", null), (first.Items.Single().Name, second.Items.Single().Name, second.Continuation));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 100)]
    [InlineData(2, 4)]
    [InlineData(10, 2)]
    public async Task Pages_do_not_depend_on_the_actors_that_a_predicate_rejects_except_for_their_length(int size, int budget)
    {
        Add(10);
        var all = _things.All.By(note => note.Rank);
        var (scan, names) = (all.Where(note => note.Rank is 3 or 4 or 8).WithBudget(budget), new List<string>());

        for (var next = ""; next is not null;)
        {
            (var items, next) = await scan.PageAsync(size, next);
            names.AddRange(items.Select(item => item.Name));
            if (next is not null) Assert.Equal((await all.PageAsync(items[^1].State.Rank + 1)).Continuation, next);
        }

        Assert.Equal(["n3", "n4", "n8"], names);
    }

    [Fact]
    public async Task A_full_page_is_the_last_if_only_rejected_actors_follow()
    {
        Add(5);

        Assert.Null((await _things.All.Where(note => note.Rank < 2).PageAsync(2)).Continuation);
    }

    [Fact]
    public async Task The_failure_of_a_scan_does_not_name_an_actor_that_its_predicate_has_not_seen()
    {
        _things.Change("n0", note => note.Rank = 1);
        var scan = _things.Deploy<Misreading>().All.Where(_ => false);

        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => scan.CountAsync());

        Assert.DoesNotContain("n0", failure.Message, StringComparison.Ordinal);
        Assert.Contains("n0", failure.InnerException?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_continuation_of_another_search_or_a_damaged_one_is_refused()
    {
        Add(3);
        var search = _things.All.By(note => note.Rank);
        var next = (await search.PageAsync(1)).Continuation!;

        await Assert.ThrowsAsync<ArgumentException>(() => search.Descending().PageAsync(1, next));
        await Assert.ThrowsAsync<ArgumentException>(() => search.PageAsync(1, next[..^2]));
        await Assert.ThrowsAsync<ArgumentException>(() => search.PageAsync(1, "?"));
    }

    [Fact]
    public async Task An_export_with_rows_and_states_larger_than_a_message_is_imported_as_it_was()
    {
        Add(2);
        _things.Change("n1", note => note.Lines.AddRange([new string('x', 700_000), "two\nlines"]));
        var other = new Things<Note>();

        var result = await other.Bank.Inspector.States.ImportAsync("Thing", await ExportAsync(_things));

        Assert.Equal(new ImportResult(2, Stored: 2, Skipped: 0), result);
        Assert.Equal(await ExportAsync(_things), await ExportAsync(other));
        Assert.Equal("n1", other.Find(all => all.By(note => note.Rank).Is(1).Where(note => note.Lines[0].Length == 700_000)));
    }

    [Theory]
    [InlineData(false, """[0,["old"]]""")]
    [InlineData(true, """[7,["new"]]""")]
    public async Task An_import_from_Orleans_replaces_an_actor_only_if_it_is_told_to(bool replaces, string expected)
    {
        _things.Change("n0", note => note.Lines.Add("old"));
        const string Line = """
            {"name":"n0","state":{"$id":"1","$type":"A.Note, A","Rank":7,"Lines":{"$type":"List, mscorlib","$values":["new"]}}}
            """;

        await _things.Bank.Inspector.States.ImportAsync("Thing", [Line], new ImportOptions { Replaces = replaces });

        Assert.Equal(expected, _things.Read("n0", note => (object[])[note.Rank, note.Lines]));
    }

    [Theory]
    [InlineData("""{"name":"b","state":{"rank":1}}""", "has no member rank")]
    [InlineData("""{"name":"b","state":{"Rank":"x"}}""", "Note.Rank needs a whole number")]
    [InlineData("""{"name":"b","state":null}""", "is null")]
    [InlineData("""{"name":"a","state":{}}""", "has the name 'a' too")]
    [InlineData("""{"name":"","state":{}}""", "1 to 255 characters")]
    [InlineData("""{"name":"b","kind":"Account","state":{}}""", "not of Thing")]
    [InlineData("""{"name":"b","version":2,"state":{}}""", "no migration from version 2")]
    [InlineData("""{"name":"b","state":{"Lines":"$rows:0123456789abcdef:list:0:1:1"}}""", "not available")]
    [InlineData("""{"name":"b","state":{""", "not one whole JSON object")]
    [InlineData("[]", "not one whole JSON object")]
    public async Task A_wrong_line_is_named_and_nothing_is_imported(string line, string reason)
    {
        var refusal = await Assert.ThrowsAsync<FormatException>(
            () => _things.Bank.Inspector.States.ImportAsync("Thing", ["""{"name":"a","state":{}}""", "", line]));

        Assert.Matches($"^Line 3 .*{reason}", refusal.Message);
        Assert.Empty(_things.Bank.Machine.Actors);
    }

    [Fact]
    public async Task An_object_from_Orleans_keeps_its_derived_class()
    {
        var pets = new Things<List<Animal>>();
        Task ImportAsync(string type) => pets.Bank.Inspector.States.ImportAsync(
            "Thing", [$$$"""{"name":"a","state":{"$type":"List, mscorlib","$values":[{"$type":"Zoo.{{{type}}}, Zoo"}]}}"""]);

        await Assert.ThrowsAsync<FormatException>(() => ImportAsync("Cat"));
        await ImportAsync("Dog");

        Assert.Equal("true", pets.Read("a", all => all[0] is Dog));
    }

    [Theory]
    [InlineData("", "Member.Consent")]
    [InlineData(""","Consent":false,"Children":[{}]""", "Child.Consent")]
    [InlineData(""","Consent":false,"Children":[{"Consent":true,"Gifts":[{}]}]""", "Gift.Credits")]
    [InlineData(""","Consent":false,"Rows":[{}]""", "Gift.Credits")]
    public async Task A_member_that_Orleans_has_left_out_does_not_get_the_value_of_its_initializer(string members, string named)
    {
        var refusal = await Assert.ThrowsAsync<FormatException>(() => ImportFromOrleansAsync(members));

        Assert.Matches($"{named} was stored as null or zero .* Move the initializer to NewState", refusal.Message);
    }

    [Fact]
    public async Task A_member_without_an_initializer_may_be_left_out_by_Orleans()
    {
        var members = await ImportFromOrleansAsync(""","Consent":false,"Rows":[]""");

        Assert.Equal("[false,0]", members.Read("a", one => (object[])[one.Consent, one.Age]));
    }

    [Fact]
    public void A_feed_that_nobody_reads_stays_bounded_and_says_what_it_has_forgotten()
    {
        var feeds = _things.Store.Feeds;
        feeds.Start("Thing");

        for (var i = 0; i < ChangeFeeds.SpareRows + 1000; i++) feeds.Note("Thing", $"Thing/{i}");

        var feed = feeds.Find("Thing")!;
        Assert.InRange(feed.Rows, ChangeFeeds.SpareRows - 1000, ChangeFeeds.SpareRows);
        Assert.Equal(feed.Floor + 1, feeds.After("Thing", 0).First().Number);
        Assert.Equal((false, true), (HasChangesAfter(_things, feed.Floor - 1), HasChangesAfter(_things, feed.Floor)));
    }

    [Fact]
    public void The_feed_of_a_removed_projection_ends_and_no_position_outlasts_that()
    {
        _things.Store.Feeds.Start("Thing");
        Add(3);
        var next = _things.Deploy<Note>();
        Assert.True(HasChangesAfter(next, 3));

        next.Pass(Sweeper.Grace);
        next.Store.Feeds.Start("Thing");

        Assert.Equal((0, false), (next.Store.Feeds.Bytes, HasChangesAfter(next, 3)));
    }

    [Fact]
    public void Of_two_processes_only_one_saves_the_next_step_of_a_projection()
    {
        Outcome Save(long version) => _things.Store.Projections.Save(new() { Name = "copy", Revision = 1, Version = version });

        Assert.Equal((true, true), (Save(1).HasResult, Save(2).HasRefused));
    }

    [Fact]
    public async Task An_operator_finds_the_actors_that_have_a_value_which_is_no_date()
    {
        Add(3);

        var page = await _things.Bank.Inspector.States.SearchAsync("Thing", new StateSearch { Index = "Rank", Is = ["1"] });

        Assert.Equal("n1", Assert.Single(page.Actors).Name);
    }

    private static async Task<Things<Member>> ImportFromOrleansAsync(string members)
    {
        var things = new Things<Member>();
        await things.Bank.Inspector.States.ImportAsync("Thing", [$$$"""{"name":"a","state":{"$type":"A.M, A"{{{members}}}}}"""]);
        return things;
    }

    private static bool HasChangesAfter(Things<Note> things, long number)
    {
        var search = new SearchStates { Kind = "Thing", ChangedAfter = new FeedPosition { Number = number } };
        var reader = new PageReader(things.Store, things.Bank.Catalog, group: 0, search);
        reader.ReadChanges(cluster: default);
        return reader.Page.Reached is not null;
    }

    private static ValueTask<List<string>> ExportAsync(Things<Note> things) =>
        things.Bank.Inspector.States.ExportAsync("Thing").Select(actor => actor.Line).ToListAsync();

    private void Add(int count)
    {
        for (var i = 0; i < count; i++) _things.Change($"n{i}", note => note.Rank = i);
    }

    [JsonDerivedType(typeof(Dog), "dog")]
    internal record Animal;

    internal sealed record Dog : Animal;

    internal sealed class Member
    {
        public bool Consent { get; set; } = true;
        public int Age { get; set; }
        public List<Child>? Children { get; set; }
        public StoredList<Gift> Rows { get; } = [];
    }

    internal sealed record Child(bool Consent = true, List<Gift>? Gifts = null);

    internal sealed record Gift(int Credits = 10);

    internal sealed class Misreading
    {
        public Guid Rank { get; set; }
        public StoredList<string> Lines { get; } = [];
    }

    internal sealed class Note
    {
        [Indexed] public int Rank { get; set; }
        public StoredList<string> Lines { get; } = [];
    }
}
