using Raft.Mutants.Catalogues;
using Xunit;

namespace Raft.Mutants.Tests;

public sealed class CatalogueTests
{
    private const string Edit = "bug: A bug.\nsource: A paper.\nmember: Log.Fits\nold: a ?\n  b : c\nnew:\n";
    private const string Two = $"# A note.\n[01-one]\n{Edit}check: x\n\n[2-two]\n{Edit}check: y\noptions: --nodes 3\nseed: 7\n";

    [Fact]
    public void An_indented_line_continues_a_field_and_a_field_may_be_empty()
    {
        var mutant = Catalogue.Parse(Two)[1];

        Assert.Equal((2, "2-two", "--nodes 3", 7), (mutant.Number, mutant.Name, mutant.Options, mutant.Seed));
        Assert.Equal([new Edit("Log.Fits", "a ? b : c", "")], mutant.Edits);
    }

    [Theory]
    [InlineData("bug: A bug.", "Line 1 of the catalogue is neither")]
    [InlineData("[1-a]\n[01-b]", "Line 2 of the catalogue needs a number")]
    [InlineData($"[1-a]\n{Edit}", "1-a: 'check' is missing")]
    [InlineData($"[1-a]\n{Edit}test: A.B\ncheck: x", "1-a: 'check' is where 'why' belongs")]
    [InlineData($"[1-a]\n{Edit}check: x\nseeds: 1", "1-a: 'seeds' does not belong there")]
    [InlineData($"[1-a]\n{Edit}check: x\nseed: -1", "1-a: '-1' is not a seed")]
    public void A_wrong_entry_is_named(string text, string message) =>
        Assert.Matches($"^{message}", Assert.Throws<MutantsException>(() => Catalogue.Parse(text)).Message);

    [Fact]
    public void A_seed_is_added_or_replaced_and_nothing_else_changes()
    {
        var mutants = Catalogue.Parse(Two);

        Assert.Equal(
            Two.Replace("check: x\n", "check: x\nseed: 3\n", StringComparison.Ordinal), Catalogue.WithSeed(Two, mutants[0], 3));
        Assert.Equal(Two.Replace("seed: 7", "seed: 12", StringComparison.Ordinal), Catalogue.WithSeed(Two, mutants[1], 12));
    }

    [Fact]
    public void A_seed_of_the_targeted_search_is_read_as_one()
    {
        var mutant = Catalogue.Parse(Two)[1];

        Assert.False(mutant.IsTargeted);
        Assert.True(Catalogue.Parse(Catalogue.WithSeed(Two, mutant, 12, isTargeted: true))[1] is { Seed: 12, IsTargeted: true });
    }

    [Fact]
    public void A_mutant_is_chosen_by_its_number_or_its_name()
    {
        var mutants = Catalogue.Parse(Two);

        Assert.Equal(mutants, Selection.Named(mutants, ["1", "2-two", "01"]));
        Assert.Throws<MutantsException>(() => Selection.Named(mutants, ["3"]));
    }

    [Fact]
    public void A_slice_has_cheap_mutants_and_depends_on_the_commit_alone()
    {
        Mutant[] all = [.. Enumerable.Range(1, 100).Select(n => new Mutant(n, $"{n}-a") { Seed = n % 2 == 0 ? 1 : 99 })];

        var slice = Selection.Slice(all, 5, "abc");

        Assert.Equal([1, 1, 1, 1, 1], slice.Select(mutant => mutant.Seed));
        Assert.Equal(slice, Selection.Slice(all.Reverse(), 5, "abc"));
        Assert.NotEqual(slice, Selection.Slice(all, 5, "abd"));
    }
}
