using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Clients;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Clients.Searching;
using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Upkeep;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Search;

public sealed class IndexDeployTests
{
    private readonly Things<Plain> _first = new();

    public IndexDeployTests()
    {
        foreach (var (name, size) in ((string, int)[])[("a", 3), ("b", 1), ("c", 2)]) _first.Change(name, one => one.Size = size);
    }

    [Fact]
    public void An_added_index_is_refused_with_its_progress_until_it_has_all_actors()
    {
        for (var i = 0; i < IndexBuilder.BatchActors; i++) _first.Change($"z{i}", thing => thing.Size = 0);
        var next = _first.Deploy<Rising>(holdsCommits: true);
        next.Bank.Node.Commit();

        Fails.With<RaftUnavailableException>("it has 512 of 515 actors", () => next.Find(all => all.By(one => one.Rank)));
        next.Bank.Node.Commit();
        Assert.Equal("b c a", next.Find(all => all.By(one => one.Rank).Above(0)));
    }

    [Fact]
    public void The_build_does_not_undo_a_command_that_comes_before_its_entry()
    {
        var next = _first.Deploy<Rising>(holdsCommits: true);
        _ = next.Begin("b", thing => thing.Size = 9);
        next.Bank.Node.HoldsCommits = false;
        next.Bank.Node.Run();
        var batch = next.Bank.Node.Log.Last(entry => Entries.ParseCommand(entry.Command)?.Decision?.Indexed?.Actors.Count > 0);

        next.Bank.Node.Append(batch.Command);
        next.Bank.Node.Run();

        Assert.Equal("c a b", next.Find(all => all.By(one => one.Rank)));
    }

    [Fact]
    public void What_a_build_without_the_index_has_written_meanwhile_is_indexed_again()
    {
        var back = _first.Deploy<Rising>().Deploy<Plain>();
        back.Change("b", thing => thing.Size = 9);
        back.Change("d", thing => thing.Size = 0);
        back.Delete("c");

        Assert.Equal("d a b", back.Deploy<Rising>().Find(all => all.By(one => one.Rank)));
    }

    [Fact]
    public async Task Changed_code_rebuilds_an_index_and_ends_its_continuations()
    {
        var rising = _first.Deploy<Rising>();
        var page = await rising.All.By(one => one.Rank).PageAsync(1);
        var falling = rising.Deploy<Falling>();

        Assert.Equal("a c b", falling.Find(all => all.By(one => one.Rank)));
        await Assert.ThrowsAsync<ArgumentException>(() => falling.All.By(one => one.Rank).PageAsync(1, page.Continuation));
    }

    [Fact]
    public void A_new_build_corrects_the_entries_whose_change_no_code_shows()
    {
        var next = _first.Deploy<Reflecting<int>>().Deploy<Reflecting<long>>(holdsCommits: true);

        Fails.With<RaftUnavailableException>("being built again", () => next.Find(all => all.By(one => one.Label)));
        next.Bank.Node.Commit();

        // The next leader finds no difference, but the log does not say yet that all entries are corrected.
        next = next.Deploy<Reflecting<long>>(holdsCommits: true);
        Fails.With<RaftUnavailableException>("being built again", () => next.Find(all => all.By(one => one.Label)));
        next.Bank.Node.Commit();
        Assert.Equal("a", next.Find(all => all.By(one => one.Label).Is("Int64 3")));
    }

    [Fact]
    public void A_leader_that_is_deposed_during_a_correction_appends_nothing_more()
    {
        var node = _first.Deploy<Reflecting<int>>().Deploy<Reflecting<long>>(holdsCommits: true).Bank.Node;

        // The term ends on the turn after the one that applies the corrected entries.
        node.Post(() =>
        {
            node.Commit();
            node.Post(node.StepDown);
        });
        node.Run();

        Assert.Equal(0, node.Uncommitted);
    }

    [Fact]
    public void A_leader_of_the_same_build_corrects_the_entries_that_a_setting_has_changed()
    {
        AppContext.SetData(nameof(Configured), "old");
        var first = _first.Deploy<Configured>();
        AppContext.SetData(nameof(Configured), "new");

        Assert.Equal("a", first.Deploy<Configured>().Find(all => all.By(one => one.Label).Is("new 3")));
    }

    [Fact]
    public void Another_value_of_a_static_setting_makes_another_index()
    {
        string IdWith(int vip)
        {
            Vips.Sizes[0] = vip;
            var catalog = _first.Deploy<Vips>().Bank.Catalog;
            return catalog.Shapes.IndexesOf(catalog.Find("Thing")!).All.Single().Id;
        }

        Assert.Equal((true, false), (IdWith(1) == IdWith(1), IdWith(1) == IdWith(2)));
    }

    [Fact]
    public void An_index_that_reads_shared_options_is_refused() =>
        Fails.With<ActorDefinitionException>("depends on Rates.Tax", () => _first.Deploy<Taxed>());

    [Fact]
    public void A_leader_that_computes_the_same_entries_appends_nothing() =>
        Assert.Equal(0, _first.Deploy<Rising>().Deploy<Rising>(holdsCommits: true).Bank.Node.Uncommitted);

    [Fact]
    public void A_deploy_that_leaves_the_code_of_an_index_alone_rebuilds_nothing() => Assert.Equal(
        "b c a", _first.Deploy<Rising>().Deploy<RisingWithMore>(holdsCommits: true).Find(all => all.By(one => one.Rank)));

    [Fact]
    public void Another_initial_value_rebuilds_the_index_of_a_member_that_was_never_stored() =>
        Assert.Equal("a b c", _first.Deploy<LowDefault>().Deploy<HighDefault>().Find(all => all.By(one => one.Level).Is(2)));

    [Fact]
    public void A_value_that_each_reading_draws_anew_is_not_indexed_until_it_is_stored()
    {
        var next = _first.Deploy<Drawn>();
        var blocked = Assert.Throws<ActorFailedException>(() => next.Find(all => all.By(one => one.Id)));
        Assert.Contains("at each reading", blocked.InnerException?.Message, StringComparison.Ordinal);

        foreach (var name in "abc") next.Change($"{name}", state => state.Fixed = state.Id);

        var id = JsonSerializer.Deserialize<Guid>(next.Read("b", one => one.Id));
        Assert.Equal("b", next.Find(all => all.By(one => one.Id).Is(id)));
    }

    [Fact]
    public void Another_migration_changes_what_projections_have_delivered()
    {
        ulong DefinitionWith(Func<Plain, Migrated> migration)
        {
            var catalog = _first.Deploy<Migrated>(actors => actors.Migrate(migration)).Bank.Catalog;
            return IndexCode.DefinitionOf(catalog.Shapes.StatesOf(catalog.Find("Thing")!));
        }

        Assert.NotEqual(DefinitionWith(old => new Migrated(10 * old.Size)), DefinitionWith(old => new Migrated(11 * old.Size)));
    }

    [Fact]
    public void Another_formula_of_a_computed_member_changes_what_projections_have_delivered()
    {
        static (ulong Shape, ulong Definition) Of<TLine>()
        {
            var catalog = new Things<List<TLine>>().Bank.Catalog;
            var states = catalog.Shapes.StatesOf(catalog.Find("Thing")!);
            return (states.Current.Id, IndexCode.DefinitionOf(states));
        }

        var (wrong, same, mended) = (Of<Wrong.Line>(), Of<Same.Line>(), Of<Mended.Line>());

        Assert.Equal((wrong, wrong.Shape), (same, mended.Shape));
        Assert.NotEqual(wrong.Definition, mended.Definition);
    }

    [Fact]
    public void States_of_an_earlier_version_are_indexed_and_returned_as_their_migration_makes_them()
    {
        var next = _first.Deploy<Migrated>(actors => actors.Migrate((Plain old) => new Migrated(10 * old.Size)));

        Assert.Equal("c", next.Find(all => all.By(one => one.Tenths).Above(10).Where(one => one.Tenths < 30)));
    }

    [Fact]
    public async Task A_build_with_another_version_of_the_state_gets_no_answer_from_an_index()
    {
        var next = _first.Deploy<Migrated>(actors => actors.Migrate((Plain old) => new Migrated(10 * old.Size)));
        var former = _first.Bank.Catalog;
        var states = new KindStates(Routers.Of(next.Groups), former.Shapes.StatesOf(former.Find("Thing")!));

        await Assert.ThrowsAsync<RaftUnavailableException>(
            () => states.TotalAsync(new() { Index = "Tenths" }, SearchMode.Count, default));
    }

    [Fact]
    public void A_removed_index_stays_during_a_deploy_and_then_frees_its_space()
    {
        var back = _first.Deploy<Rising>().Deploy<Plain>();
        Assert.True(back.Store.Bytes > _first.Store.Bytes);

        back.Pass(Sweeper.Grace);

        Assert.Equal(_first.Store.Bytes, back.Store.Bytes);
        Assert.Empty(back.Store.Actors.Indexes.In(KeyRange.All));
    }

    [Fact]
    public void A_state_that_an_index_can_not_take_blocks_only_that_index_until_it_changes()
    {
        var next = _first.Deploy<Throwing>();

        var blocked = Assert.Throws<ActorFailedException>(() => next.Find(all => all.By(one => one.Share)));
        Assert.Equal("The index Thing.Share can't be built; raft doctor says why.", blocked.Message);
        Assert.Contains("lacks the actor 'b'", blocked.InnerException?.Message, StringComparison.Ordinal);
        Fails.With<ActorFailedException>("Thing.Share can't take", () => next.Change("a", thing => thing.Size = 1));
        Assert.Equal("b c a", next.Find(all => all.By(one => one.Rank)));
        next.Change("b", thing => thing.Size = 7);
        Assert.Equal("b a c", next.Find(all => all.By(one => one.Share)));
    }

    [Fact]
    public void Nothing_is_indexed_while_a_member_runs_the_previous_release()
    {
        var things = new Things<Rising>();
        things.Bank.Node.MembersFormat = Formats.Inboxes;
        things.Change("a", thing => thing.Size = 1);
        Fails.With<RaftUnavailableException>("until all members run", () => things.Find(all => all.By(one => one.Rank)));

        things.Bank.Node.MembersFormat = Formats.Rows;
        things.Bank.Machine.OnReadersChanged();
        things.Bank.Node.Run();

        Assert.Equal("a", things.Find(all => all.By(one => one.Rank)));
    }

    [Fact]
    public void A_member_that_can_not_be_an_index_stops_the_start()
    {
        Fails.With<ActorDefinitionException>("depends on DateTime.UtcNow", () => _ = new Things<Ageing>());
        Fails.With<ActorDefinitionException>("Plain has no order", () => _ = new Things<Unordered>());
    }

    [Fact]
    public async Task The_check_finds_a_wrong_value_a_missing_row_and_a_stray_one()
    {
        var next = _first.Deploy<Rising>();
        Assert.Empty((await next.Bank.Inspector.States.CheckIndexesAsync("Thing")).Problems);
        var (actors, entries) = (next.Store.Actors, next.Store.Actors.Find("Thing/b")!.Value.Indexed);
        actors.Set("Thing", "Thing/a", actors.Find("Thing/a")!.Value with { Indexed = entries });
        actors.Indexes.Replace("Thing", "Thing/b", entries, after: null);
        actors.Indexes.Replace("Thing", "Thing/x", before: null, entries);

        var check = await next.Bank.Inspector.States.CheckIndexesAsync("Thing");

        Assert.Equal((3, true), (check.Actors, check.IsComplete));
        Assert.Equal(["Thing/a", "Thing/b", "Thing/x"], check.Problems.Select(problem => problem.Split(':')[0]));
    }

    internal record Plain
    {
        public int Size { get; set; }
    }

    internal record Rising : Plain
    {
        [Indexed] public int Rank => Enumerable.Repeat(Size, 1).Sum(size => size * 100);
    }

    internal sealed record RisingWithMore(string Note = "") : Plain
    {
        public int Letters => Note.Count(letter => letter != ' ');
        [Indexed] public int Rank => Enumerable.Repeat(Size, 1).Sum(size => size * 100);
    }

    internal sealed record Falling : Plain
    {
        [Indexed] public int Rank => Enumerable.Repeat(Size, 1).Sum(size => size * -100);
    }

    internal sealed record Throwing : Rising
    {
        [Indexed] public int Share => 6 / (Size - 1);
    }

    internal sealed record Drawn : Plain
    {
        [JsonIgnore] private readonly Guid _drawn = Guid.NewGuid();

        public Guid? Fixed { get; set; }

        [Indexed] public Guid Id => Fixed ?? _drawn;
    }

    internal sealed record Configured : Plain
    {
        [Indexed] public string Label => $"{AppContext.GetData(nameof(Configured))} {Size}";
    }

    internal sealed class Rates
    {
        public static Rates Current { get; } = new();

        public int Tax { get; set; }
    }

    internal sealed record Taxed : Plain
    {
        [Indexed] public int Gross => Size + Rates.Current.Tax;
    }

    internal sealed record Reflecting<T> : Plain
    {
        [Indexed] public string Label => $"{GetType().GenericTypeArguments[0].Name} {Size}";
    }

    internal sealed record Ageing(DateTime Due = default)
    {
        [Indexed] public bool IsLate => Due < DateTime.UtcNow;
    }

    internal sealed record Unordered([Indexed] Plain? Part = null);

    internal sealed record LowDefault([Indexed] int Level = 1) : Plain;

    internal sealed record HighDefault([Indexed] int Level = 2) : Plain;

    [StateVersion(2)]
    internal sealed record Migrated([Indexed] int Tenths = 0);

    private static class Wrong
    {
        internal sealed record Line(int Price)
        {
            public int Total => 2 * Price;
        }
    }

    private static class Same
    {
        internal sealed record Line(int Price)
        {
            public int Total => 2 * Price;
        }
    }

    private static class Mended
    {
        internal sealed record Line(int Price)
        {
            public int Total => 3 * Price;
        }
    }

    private sealed record Vips(int Size)
    {
        public static readonly List<int> Sizes = [0];

        [Indexed] public bool IsVip => Sizes.Contains(Size);
    }
}
