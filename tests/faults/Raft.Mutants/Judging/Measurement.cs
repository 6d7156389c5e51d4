using Raft.Mutants.Catalogues;

namespace Raft.Mutants.Judging;

/// <summary>What it took to catch a mutant.</summary>
/// <param name="Mutant">The mutant.</param>
/// <param name="Search">The value of <c>--search</c>.</param>
/// <param name="Time">The processor time of its runs, at most the cap.</param>
/// <param name="Seeds">The number of its runs.</param>
/// <param name="Check">The check that caught it; null if none did within the cap.</param>
internal sealed record Cost(Mutant Mutant, string Search, TimeSpan Time, int Seeds, string? Check)
{
    public override string ToString() => FormattableString.Invariant(
        $"{Time.TotalSeconds,6:F2} s {Seeds,5} seeds  {Mutant.Name}{(Check is null ? " (given up)" : "")}");
}

/// <summary>
/// Measures the processor time until the simulation catches a mutant. Any check counts, as it would for a bug that nobody knows.
/// </summary>
/// <param name="firstSeed">The seed with which the search for each mutant begins.</param>
/// <param name="cap">The processor time after which a mutant is given up.</param>
/// <param name="warn">Is told of a seed that fails without a mutant, and so catches none.</param>
internal sealed class Measurement(long firstSeed, TimeSpan cap, Action<string> warn)
{
    private const int Dearest = 10;
    private const int WarmUpSeeds = 3;

    private readonly Dictionary<Trial, Outcome> _unmutated = [];

    public static IReadOnlyList<string> Searches { get; } = ["uniform", "targeted"];

    /// <exception cref="TrialException">A trial without a mutant has no result.</exception>
    public async Task<Cost> MeasureAsync(Mutant mutant, string search, Func<Trial, Task<Outcome>> run)
    {
        var options = $"{mutant.Options} --search {search}".Trim();

        // These runs compile the code that the options need.
        for (var i = 0; i < WarmUpSeeds; i++) await IsCleanAsync(new Trial(0, options, firstSeed + i), run);
        var time = TimeSpan.Zero;
        for (var seeds = 1; ; seeds++)
        {
            var trial = new Trial(mutant.Number, options, firstSeed + seeds - 1);
            var outcome = await RunAsync(trial, run);
            time += outcome.ProcessorTime;
            if (time >= cap) return new Cost(mutant, search, cap, seeds, Check: null);
            if (outcome.Check is not null && await IsCleanAsync(trial with { Mutant = 0 }, run))
                return new Cost(mutant, search, time, seeds, outcome.Check);
        }
    }

    /// <summary>Returns the sum of each search, and the mutants that took it longest.</summary>
    public IEnumerable<string> Summary(IReadOnlyList<Cost> costs) => costs.GroupBy(cost => cost.Search).SelectMany(search =>
        search.OrderByDescending(cost => cost.Time).Take(Dearest).Select(cost => cost.ToString()).Prepend(
            FormattableString.Invariant($"{search.Key}: {search.Sum(cost => cost.Time.TotalSeconds):F0} processor seconds for ")
            + $"{search.Count()} mutants, {search.Count(cost => cost.Check is null)} given up after {cap.TotalSeconds} s"));

    /// <summary>A run that does not end uses up the cap. The next one gets a new process, which must warm up again.</summary>
    private async Task<Outcome> RunAsync(Trial trial, Func<Trial, Task<Outcome>> run)
    {
        try
        {
            return await run(trial);
        }
        catch (TrialException)
        {
            _unmutated.Clear();
            return new Outcome(Check: null, ProcessorTime: cap);
        }
    }

    private async Task<bool> IsCleanAsync(Trial trial, Func<Trial, Task<Outcome>> run)
    {
        if (!_unmutated.TryGetValue(trial, out var outcome)) _unmutated[trial] = outcome = await run(trial);
        if (outcome.Check is { } check) warn($"'--seeds {trial.Seed} {trial.Options}' violates '{check}' without a mutant.");
        return outcome.Check is null;
    }
}
