using System.Diagnostics;
using Raft.Mutants.Catalogues;
using Raft.Mutants.Judging;
using Xunit;

namespace Raft.Mutants.Tests;

public sealed class JudgingTests
{
    private static readonly Mutant Recorded = new(1, "1-a") { Checks = ["named"], Seed = 7 };

    [Fact]
    public async Task The_recorded_seed_comes_first() =>
        Assert.Equal(new Verdict(true, "named, seed 7"), await JudgeAsync(trial => trial.Mutant == 1 ? "named" : null));

    [Fact]
    public async Task A_seed_that_has_shifted_is_searched_past_other_checks() =>
        Assert.Equal(
            new Verdict(true, "named, seed 9 targeted (recorded: 7)", NewSeed: 9, IsTargeted: true),
            await JudgeAsync(trial => trial switch { (1, _, 2) => "other", (1, _, 9) => "named", _ => null }));

    [Fact]
    public async Task The_uniform_search_follows_if_other_checks_end_the_targeted_one() =>
        Assert.Equal(
            new Verdict(true, "named, seed 9 (recorded: 7)", NewSeed: 9),
            await JudgeAsync(trial => trial switch { (1, "--search targeted", _) => "other", (1, "", 9) => "named", _ => null }));

    [Theory]
    [InlineData(102, 3, "other")]
    [InlineData(200, 5, null)]
    public async Task A_measurement_adds_up_the_runs_until_any_check_fails_or_the_cap_is_reached(
        long failing, int seconds, string? check) =>
        Assert.Equal(
            new Cost(Recorded, "targeted", TimeSpan.FromSeconds(seconds), Seeds: seconds, check),
            await MeasureAsync(trial => trial == new Trial(1, "--search targeted", failing) ? "other" : null));

    [Fact]
    public async Task A_run_that_does_not_end_costs_the_cap() =>
        Assert.Equal(
            new Cost(Recorded, "targeted", TimeSpan.FromSeconds(5), Seeds: 1, Check: null),
            await MeasureAsync(trial => trial.Mutant == 0 ? null : throw new TrialException("hangs")));

    [Fact]
    public async Task A_measurement_reports_a_seed_that_fails_without_the_mutant_and_goes_on()
    {
        List<string> warnings = [];

        var cost = await MeasureAsync(trial => trial.Seed == 103 ? "named" : null, warnings.Add);

        Assert.Equal("'--seeds 103 --search targeted' violates 'named' without a mutant.", Assert.Single(warnings));
        Assert.Equal((5, null), (cost.Seeds, cost.Check));
    }

    [Fact]
    public async Task A_search_ends_with_its_last_seed() =>
        Assert.Equal(new Verdict(false, "survived seeds 1..20"), await JudgeAsync(trial => trial.Seed > 20 ? "named" : null));

    [Fact]
    public async Task A_mutant_that_only_another_check_catches_fails() =>
        Assert.Equal(new Verdict(false, "caught by 'other' (seed 7), but not by 'named'"), await JudgeAsync(_ => "other"));

    [Fact]
    public async Task A_seed_that_fails_without_the_mutant_catches_nothing() =>
        Assert.Equal(new Verdict(false, "seed 7 violates 'named' without the mutant"), await JudgeAsync(_ => "named"));

    [Fact]
    public async Task A_trial_without_a_result_catches_nothing() =>
        Assert.Equal(new Verdict(false, "crashed"), await JudgeAsync(_ => throw new TrialException("crashed")));

    [Theory]
    [InlineData("Passed", "Passed Failed", true)]
    [InlineData("Passed", "Passed", false)]
    [InlineData("Passed", "", false)]
    [InlineData("Passed Failed", "Failed", false)]
    [InlineData("NotExecuted", "Failed", false)]
    public void A_test_must_pass_without_the_mutant_and_fail_with_it(string unmutated, string mutated, bool passes) =>
        Assert.Equal(passes, TestProject.Judge("A.B", unmutated.Split(), mutated.Split()).Passed);

    [Fact]
    public async Task A_worker_that_crashes_is_replaced()
    {
        var crashesOnSeed1 = Shell("""read -r trial; [[ $trial == *'"Seed":1'* ]] || echo '{}'""");
        using var worker = new Worker(crashesOnSeed1, Timeout.InfiniteTimeSpan);

        var crash = await Assert.ThrowsAsync<TrialException>(() => worker.RunAsync(new Trial(1, "", 1)));

        Assert.Equal("seed 1 crashed the process", crash.Message);
        Assert.Equal(new Outcome(null), await worker.RunAsync(new Trial(1, "", 2)));
    }

    [Fact]
    public async Task A_worker_that_hangs_is_given_up()
    {
        using var worker = new Worker(Shell("read -r trial; read -r next"), TimeSpan.Zero);

        var hang = await Assert.ThrowsAsync<TrialException>(() => worker.RunAsync(new Trial(1, "", 1)));

        Assert.Equal("seed 1 did not end within 0 s", hang.Message);
    }

    [Fact]
    public void A_run_resumes_only_with_what_has_passed_with_the_same_entry_and_build()
    {
        using var folder = new TempFolder();
        var failing = Recorded with { Number = 2 };
        new PassedMutants(folder.Path, "one").Note(Recorded, new Verdict(true, "caught"));
        new PassedMutants(folder.Path, "one").Note(failing, new Verdict(false, "survived"));

        var same = new PassedMutants(folder.Path, "one");
        Assert.Equal(new Verdict(true, "caught"), same.Find(Recorded));
        Assert.Null(same.Find(failing));
        Assert.Null(same.Find(Recorded with { Edits = [new Edit("T.M", "a", "b")] }));
        Assert.Null(new PassedMutants(folder.Path, "two").Find(Recorded));
    }

    private static ProcessStartInfo Shell(string script) => new("bash", ["-c", script]);

    private static Task<Cost> MeasureAsync(Func<Trial, string?> check, Action<string>? warn = null) =>
        new Measurement(firstSeed: 100, cap: TimeSpan.FromSeconds(5), warn ?? Assert.Fail).MeasureAsync(
            Recorded, "targeted", trial => Task.FromResult(new Outcome(check(trial), ProcessorTime: TimeSpan.FromSeconds(1))));

    private static Task<Verdict> JudgeAsync(Func<Trial, string?> check) =>
        new SeedSearch(lastSeed: 20).JudgeAsync(Recorded, trial => Task.FromResult(new Outcome(check(trial))));
}
