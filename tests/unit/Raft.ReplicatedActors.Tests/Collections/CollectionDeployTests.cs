using System.Text.Json;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Collections;

public sealed class CollectionDeployTests
{
    [Fact]
    public void Ordinary_collections_become_stored_ones_and_the_previous_build_still_serves_them()
    {
        var plain = new Things<Plain<Line>>();
        plain.Change("a", state => (state.Lines, state.Counts["x"]) = ([new("one")], 1));
        var rows = plain.Deploy<Rows<Line>>();
        rows.Change("a", state => state.Lines.Add(new("two")));
        var back = rows.Deploy<Plain<Line>>();
        back.Change("a", state => state.Counts["x"]++);
        back.Pass(ShapeWatch.Delay);

        Assert.Equal((3, 0), (rows.Store.Rows.In(KeyRange.All).Count(), back.Store.Rows.In(KeyRange.All).Count()));
        Assert.Equal("""{"Lines":[{"Text":"one"},{"Text":"two"}],"Counts":{"x":2}}""", back.Read("a", state => state));
        Assert.Empty(back.Bank.Warnings);
    }

    [Fact]
    public void A_dictionary_that_ignores_case_does_not_become_a_stored_one()
    {
        var plain = new Things<OnlyCounts>();
        plain.Change("a", state => state.Counts = new(StringComparer.OrdinalIgnoreCase) { ["Ann"] = 1 });

        Fails.With<ActorFailedException>("with a comparer", () => plain.Deploy<Rows<Line>>().Read("a", state => state.Counts));
    }

    [Fact]
    public void A_build_that_lacks_the_member_keeps_its_rows()
    {
        var without = WithLine().Deploy<OnlyCounts>();
        without.Change("a", state => state.Counts["x"] = 1);

        Assert.Equal("""[{"Text":"one"}]""", without.Deploy<Rows<Line>>().Read("a", state => state.Lines));
    }

    [Fact]
    public void Members_of_elements_that_a_build_lacks_outlast_the_change_to_rows_and_later_commands()
    {
        var plain = new Things<Plain<SignedLine>>();
        plain.Change("a", state => state.Lines.Add(new("one", "ann")));
        var rows = plain.Deploy<Rows<Line>>();
        rows.Change("a", state => state.Lines.Add(new("first")));
        rows.Change("a", state => (state.Lines[0], state.Lines[1]) = (state.Lines[1], state.Lines[0]));
        rows.Change("a", state => state.Lines[1] = state.Lines[1] with { Text = "two" });

        Assert.Equal(
            """[{"Text":"first","By":null},{"Text":"two","By":"ann"}]""",
            rows.Deploy<Rows<SignedLine>>().Read("a", state => state.Lines));
    }

    [Fact]
    public void Members_that_a_build_lacks_outlast_a_rebuild_in_the_command_that_makes_rows()
    {
        var plain = new Things<Plain<SignedLine>>();
        plain.Change("a", state => state.Lines = [new("one", "ann"), new("two", "bob")]);
        var rows = plain.Deploy<Rows<Line>>();

        rows.Change("a", state => state.Lines = [state.Lines[1], new("new"), state.Lines[0] with { }]);

        var signers = rows.Deploy<Rows<SignedLine>>().Read("a", state => state.Lines.Select(line => line.By));
        Assert.Equal("""["bob",null,"ann"]""", signers);
    }

    [Fact]
    public void Members_that_a_build_lacks_outlast_a_copy_through_JSON()
    {
        var things = new Things<Rows<SignedLine>>();
        things.Change("a", state => state.Lines.Add(new("one", "ann")));
        var older = things.Deploy<Rows<Line>>();

        older.Change("a", state => state.Lines = JsonSerializer.SerializeToElement(state.Lines).Deserialize<StoredList<Line>>()!);

        Assert.Equal("\"ann\"", older.Deploy<Rows<SignedLine>>().Read("a", state => state.Lines[0].By));
    }

    [Fact]
    public void A_collection_in_a_member_that_a_build_lacks_outlasts_the_change_of_its_element_to_a_row()
    {
        var things = new Things<Plain<Rows<Line>>>();
        things.Change("a", state => state.Lines.Add(new() { Lines = [new("one")] }));
        var rows = things.Deploy<Rows<OnlyCounts>>();

        rows.Change("a", state => state.Counts["x"] = 1);

        Assert.Equal("\"one\"", rows.Deploy<Plain<Rows<Line>>>().Read("a", state => state.Lines[0].Lines[0].Text));
    }

    [Fact]
    public void A_stored_dictionary_spells_its_keys_as_an_ordinary_one_does()
    {
        static void Check<TKey>(TKey key)
            where TKey : IParsable<TKey>
        {
            var stored = new StoredDictionary<TKey, int> { [key] = 1 };
            static string NameIn(object all) => JsonSerializer.SerializeToElement(all).EnumerateObject().Single().Name;
            Assert.Equal((key, NameIn(stored.ToDictionary())), (stored.Keys.Single(), NameIn(stored)));
        }

        Check(DateTime.UnixEpoch);
        Check(DateTimeOffset.UnixEpoch.AddTicks(10));
        Check(new TimeOnly(1, 2));
        Check(TimeSpan.FromDays(-1.5));
        Check(DateOnly.MaxValue);
        Check(Guid.AllBitsSet);
        Check(1.50m);
        Check(1e-30);
        Check(true);
    }

    [Fact]
    public void Members_that_a_build_lacks_do_not_pass_to_a_new_element_of_another_collection()
    {
        var things = new Things<Plain<Rows<SignedLine>>>();
        things.Change("a", state => state.Lines = [new() { Lines = [new("one", "ann")] }, new()]);
        var older = things.Deploy<Plain<Rows<Line>>>();

        older.Change("a", state => (state.Lines[0].Lines, state.Lines[1].Lines) = ([], [new("one")]));

        Assert.Equal("null", older.Deploy<Plain<Rows<SignedLine>>>().Read("a", state => state.Lines[1].Lines[0].By));
    }

    [Fact]
    public void A_command_fails_if_it_drops_an_element_with_unknown_members_and_adds_an_equal_one_to_another_collection()
    {
        var things = new Things<Plain<Rows<SignedLine>>>();
        things.Change("a", state => state.Lines = [new() { Lines = [new("one", "ann")] }, new()]);
        var older = things.Deploy<Plain<Rows<Line>>>();

        Fails.With<ActorFailedException>("would lose", () => older.Change("a", state =>
        {
            state.Lines[1].Lines.Add(state.Lines[0].Lines[0] with { });
            state.Lines[0].Lines.Clear();
        }));
    }

    [Fact]
    public void Members_that_a_build_lacks_stay_with_an_owner_that_moves_while_its_collection_is_copied()
    {
        var things = new Things<Plain<SignedPage>>();
        things.Change("a", state => state.Lines = [new(1, [new("x", "ann")], "A"), new(2, [new("x", "bob")], "B")]);
        var older = things.Deploy<Plain<Page>>();

        older.Change("a", state => state.Lines = [new(2, [.. state.Lines[1].Lines.Select(line => line with { })])]);

        var signers = older.Deploy<Plain<SignedPage>>().Read("a", state => state.Lines[0].By + state.Lines[0].Lines[0].By);
        Assert.Equal("\"Bbob\"", signers);
    }

    [Fact]
    public void A_build_that_would_misread_the_elements_says_so_and_neither_reads_nor_adds_any()
    {
        var next = WithLine().Deploy<Rows<NumberLine>>();
        next.Pass(ShapeWatch.Delay);

        Assert.Contains("NumberLine.Text has changed", Assert.Single(next.Bank.Warnings), StringComparison.Ordinal);
        Fails.With<ActorFailedException>("would be misread", () => next.Read("a", state => state.Lines[0]));
        Fails.With<ActorFailedException>("would be misread", () => next.Change("a", state => state.Lines.Add(new(1))));
        Fails.With<ActorFailedException>("would be misread", () => next.Change("a", state => state.Counts["x"] = 1));
        Fails.With<ActorFailedException>("would be misread", () => next.Deploy<Plain<NumberLine>>().Read("a", state => state));
    }

    [Fact]
    public void A_migration_can_keep_a_collection_or_make_another_of_it()
    {
        var next = WithLine().Deploy<Second>(actors => actors.Migrate((Rows<Line> old) =>
            new Second { Kept = old.Lines, Lengths = [.. old.Lines.Select(line => line.Text.Length)] }));

        next.Change("a", state => state.Lengths.Add(0));

        Assert.Equal("""{"Kept":[{"Text":"one"}],"Lengths":[3,0]}""", next.Read("a", state => state));
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 0)]
    public void With_a_way_back_the_previous_version_still_serves_and_rows_stay_unless_it_rewrites_them(bool rewrites, int rows)
    {
        StoredList<Line> Convert(StoredList<Line> lines)
        {
            for (var i = 0; rewrites && i < lines.Count; i++) lines[i] = new(new string([.. lines[i].Text.Reverse()]));
            return lines;
        }

        var next = WithLine().Deploy<Second>(actors => actors.Migrate(
            (Rows<Line> old) => new Second { Kept = Convert(old.Lines) }, now => new Rows<Line> { Lines = Convert(now.Kept) }));

        next.Change("a", state => state.Kept.Add(new("2")));

        Assert.Equal(rows, next.Store.Rows.In(KeyRange.All).Count());
        Assert.Equal("""[{"Text":"one"},{"Text":"2"}]""", next.Deploy<Rows<Line>>().Read("a", state => state.Lines));
    }

    [Fact]
    public void A_migration_whose_old_type_lacks_a_member_of_the_elements_is_refused()
    {
        var things = new Things<Rows<SignedLine>>();
        things.Change("a", state => state.Lines.Add(new("one", "ann")));

        var next = things.Deploy<Second>(actors => actors.Migrate((Rows<Line> old) =>
            new Second { Lengths = [.. old.Lines.Select(line => line.Text.Length)] }));

        var passing = things.Deploy<Second>(actors => actors.Migrate((Rows<Line> old) => new Second { Kept = old.Lines }));

        Fails.With<ActorFailedException>("would lose Line.By", () => next.Change("a", _ => { }));
        Fails.With<ActorFailedException>("would lose Line.By", () => passing.Change("a", _ => { }));
    }

    [Theory]
    [InlineData("rebuild", "ann,bob")]
    [InlineData("filter", "bob")]
    [InlineData("replace", "ann,bob")]
    [InlineData("insert a twin", ",ann,bob")]
    public void A_build_that_lacks_a_member_of_the_elements_keeps_it_for_their_successors(string change, string signers)
    {
        var things = new Things<Rows<SignedLine>>();
        things.Change("a", state => state.Lines.AddRange([new("one", "ann"), new("two", "bob")]));
        var older = things.Deploy<Rows<Line>>();

        older.Change("a", state =>
        {
            Line[] copies = [.. state.Lines.Select(one => new Line(one.Text))];
            if (change is "replace") state.Lines.RemoveAt(0);
            if (change is "replace" or "insert a twin") state.Lines.Insert(0, copies[0]);
            else state.Lines = [.. change is "filter" ? copies[1..] : copies];
        });

        var kept = older.Deploy<Rows<SignedLine>>().Read("a", state => string.Join(',', state.Lines.Select(one => one.By)));
        Assert.Equal($"\"{signers}\"", kept);
    }

    [Fact]
    public void A_command_that_may_have_rewritten_an_element_with_unknown_members_fails_until_they_are_given_up()
    {
        var things = new Things<Rows<SignedLine>>();
        things.Change("a", state => state.Lines.AddRange([new("one", "ann"), new("two", "bob")]));
        var older = things.Deploy<Rows<Line>>();

        Fails.With<ActorFailedException>(
            "would lose the stored member By", () => older.Change("a", state => state.Lines = [new(state.Lines[1].Text + "!")]));

        var unsigned = things.Deploy<Rows<UnsignedLine>>();
        unsigned.Change("a", state => state.Lines = [new(state.Lines[1].Text + "!")]);
        Assert.Equal("""[{"Text":"two!"}]""", unsigned.Read("a", state => state.Lines));
    }

    [Fact]
    public void A_command_fails_if_it_moves_an_element_with_unknown_members_between_the_state_and_its_rows()
    {
        var things = new Things<Desk<SignedLine>>();
        things.Change("a", state => (state.Open, state.Done) = ([new("one", "ann")], [new("two", "bob")]));
        var older = things.Deploy<Desk<Line>>();

        Fails.With<ActorFailedException>(
            "would lose", () => older.Change("a", state => (state.Done, state.Open) = ([.. state.Done, .. state.Open], [])));
        Fails.With<ActorFailedException>(
            "would lose", () => older.Change("a", state => (state.Open, state.Done) = ([.. state.Open, .. state.Done], [])));
        older.Change("a", state => (state.Open, state.Done) = ([], []));
    }

    [Fact]
    public void An_equal_element_gets_the_unknown_members_of_one_that_was_never_read_and_a_different_one_is_refused()
    {
        var things = new Things<Rows<Newer.Line>>();
        things.Change("a", state => state.Lines.AddRange([new("one", "ann"), new("two", "bob")]));
        var older = things.Deploy<Rows<Line>>();

        older.Change("a", state => state.Lines = [new("one"), new("two")]);

        Fails.With<ActorFailedException>("would lose", () => older.Change("a", state => state.Lines[1] = new("three")));
        Assert.Equal("[\"ann\",\"bob\"]", older.Deploy<Rows<Newer.Line>>().Read("a", state => state.Lines.Select(one => one.By)));
    }

    [Fact]
    public void A_new_member_of_the_elements_that_each_reading_draws_anew_is_refused() => Fails.With<ActorFailedException>(
        "DrawnLine.Id is not stored", () => WithLine().Deploy<Rows<DrawnLine>>().Read("a", state => state.Lines[0].Id));

    [Fact]
    public void Keys_of_any_length_outlast_the_change_to_rows()
    {
        var (plain, start) = (new Things<OnlyCounts>(), new string('k', 5000));
        plain.Change("a", state => state.Counts[start + "a"] = 1);
        var rows = plain.Deploy<Rows<Line>>();

        rows.Change("a", state => state.Counts[start + "b"] = 2);

        Assert.Equal("[0,1,2]", rows.Read("a", state => "_ab".Select(end => state.Counts.GetValueOrDefault(start + end))));
    }

    [Fact]
    public async Task An_export_and_its_import_keep_the_members_that_the_build_lacks()
    {
        var newer = new Things<Rows<SignedLine>>();
        newer.Change("a", state => state.Lines.Add(new("one", "ann")));
        var exported = await newer.Deploy<Rows<Line>>().Bank.Inspector.States.ExportAsync("Thing").SingleAsync();
        var other = new Things<Rows<Line>>();

        await other.Bank.Inspector.States.ImportAsync("Thing", [exported.Line]);

        Assert.Equal("\"ann\"", other.Deploy<Rows<SignedLine>>().Read("a", state => state.Lines[0].By));
    }

    [Fact]
    public void While_a_member_runs_the_previous_release_a_collection_is_stored_whole()
    {
        var things = new Things<Rows<Line>>();
        things.Bank.Node.MembersFormat = Formats.Inboxes;

        things.Change("a", state => state.Lines.Add(new("one")));

        Assert.Equal("""{"Lines":[{"Text":"one"}],"Counts":{}}"""u8, things.Bank.Machine.Actors.Single().Record.State.Span);
    }

    [Fact]
    public void A_large_ordinary_state_gets_one_warning_that_names_the_member()
    {
        var things = new Things<Plain<Line>>();

        things.Change("a", state => state.Lines.Add(new(new string('x', NewState.LargeBytes))));
        things.Change("a", state => state.Lines.Add(new("more")));

        Assert.Equal(["State.Lines"], things.Bank.LargeMembers);
    }

    private static Things<Rows<Line>> WithLine()
    {
        var things = new Things<Rows<Line>>();
        things.Change("a", state => state.Lines.Add(new("one")));
        return things;
    }

    internal sealed record Line(string Text);

    internal sealed record SignedLine(string Text, string? By);

    [FormerMember("By")]
    internal sealed record UnsignedLine(string Text);

    internal sealed record NumberLine(int Text);

    internal static class Newer
    {
        internal sealed record Line(string Text, string? By = null);
    }

    internal sealed record DrawnLine(string Text)
    {
        public Guid Id { get; init; } = Guid.NewGuid();
    }

    internal sealed class Plain<T>
    {
        public List<T> Lines { get; set; } = [];
        public Dictionary<string, int> Counts { get; } = [];
    }

    internal sealed class Rows<T>
    {
        public StoredList<T> Lines { get; set; } = [];
        public StoredDictionary<string, int> Counts { get; } = [];
    }

    internal sealed class Desk<T>
    {
        public List<T> Open { get; set; } = [];
        public StoredList<T> Done { get; set; } = [];
    }

    internal sealed class OnlyCounts
    {
        public Dictionary<string, int> Counts { get; set; } = [];
    }

    [StateVersion(2)]
    internal sealed class Second
    {
        public StoredList<Line> Kept { get; init; } = [];
        public StoredList<int> Lengths { get; init; } = [];
    }

    private sealed record Page(int Number, StoredList<Line> Lines);

    private sealed record SignedPage(int Number, StoredList<SignedLine> Lines, string? By);
}
