using Raft.Mutants.Catalogues;
using Raft.Mutants.Compiling;
using Raft.Mutants.Judging;
using Xunit;

namespace Raft.Mutants.Tests;

/// <summary>
/// tests/faults/mutants/catalogue.txt fits today's code. If a change breaks an entry, adapt the entry; don't drop it.
/// </summary>
public sealed class CatalogueFitsTests
{
    private static readonly WorkingCopy Files = WorkingCopy.Find();
    private static readonly IReadOnlyList<Mutant> All = Catalogue.Parse(File.ReadAllText(Files.Catalogue));

    [Fact]
    public void Every_mutant_finds_its_members_and_its_old_text_exactly_once()
    {
        var rewritten = string.Concat(Schemata.Rewrite(Files.LibrarySources(), All).Select(file => file.Text));

        Assert.NotEmpty(All);
        Assert.All(All, mutant => Assert.Contains($"Number == {mutant.Number})", rewritten, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_check_that_must_catch_a_mutant_exists()
    {
        var simulation = string.Concat(Files.Sources("src/Raft.Simulation").Select(file => file.Text));

        Assert.All(
            All.SelectMany(mutant => mutant.Checks).Distinct(),
            check => Assert.Contains($"\"{check}\"", simulation, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_test_that_must_catch_a_mutant_exists()
    {
        string[] tests = [.. All.Select(mutant => mutant.Test).OfType<string>().Distinct()];

        Assert.Equal(tests, Files.ProjectsOf(tests).Keys);
    }

    [Fact]
    public void Every_mutant_names_the_seed_or_the_test_that_catches_it() =>
        Assert.DoesNotContain(All, mutant => mutant is { Test: null, Seed: null });

    [Fact]
    public void Every_mutant_of_the_simulation_has_valid_options() =>
        Assert.All(All.Select(mutant => mutant.Options).Distinct(), options => Trial.SimulatorOf(options));
}
