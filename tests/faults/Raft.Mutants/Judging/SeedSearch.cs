using System.Collections.Concurrent;
using Raft.Mutants.Catalogues;

namespace Raft.Mutants.Judging;

/// <summary>
/// Judges mutants by the simulation: the recorded seed first, and if that has shifted, the seeds from 1 on, of the targeted
/// search and then of the uniform one.
/// </summary>
/// <param name="lastSeed">Where a search ends.</param>
internal sealed class SeedSearch(int lastSeed)
{
    /// <summary>If other checks catch a mutant this often in a search, the named ones are unlikely to get their turn.</summary>
    public const int MaxOtherCatches = 10;

    private readonly ConcurrentDictionary<Trial, Outcome> _unmutated = [];

    public async Task<Verdict> JudgeAsync(Mutant mutant, Func<Trial, Task<Outcome>> run)
    {
        List<(string Check, Seed Seed)> others = [];
        try
        {
            foreach (var seed in Seeds(mutant))
            {
                if (others.Count(other => other.Seed.IsTargeted == seed.IsTargeted) >= MaxOtherCatches) continue;
                var options = seed.IsTargeted ? $"{mutant.Options} --search targeted".Trim() : mutant.Options;
                if ((await run(new Trial(mutant.Number, options, seed.Number))).Check is not { } check) continue;
                if (!mutant.Checks.Contains(check)) others.Add((check, seed));
                else if ((await UnmutatedAsync(options, seed.Number, run)).Check is { } violated)
                    return new Verdict(false, $"seed {seed} violates '{violated}' without the mutant");
                else return Caught(mutant, check, seed);
            }
        }
        catch (TrialException e)
        {
            return new Verdict(false, e.Message);
        }

        var catches = others.GroupBy(other => other.Check, (check, all) => $"'{check}' (seed {all.First().Seed})");
        return new Verdict(false, others.Count == 0
            ? $"survived seeds 1..{lastSeed}"
            : $"caught by {string.Join(", ", catches)}, but not by '{string.Join("' or '", mutant.Checks)}'");
    }

    /// <summary>Runs a seed with no mutant active, unless that was done before.</summary>
    public async Task<Outcome> UnmutatedAsync(string options, long seed, Func<Trial, Task<Outcome>> run)
    {
        var trial = new Trial(0, options, seed);
        return _unmutated.TryGetValue(trial, out var outcome) ? outcome : _unmutated[trial] = await run(trial);
    }

    private static Seed? Recorded(Mutant mutant) => mutant.Seed is { } number ? new Seed(number, mutant.IsTargeted) : null;

    private static Verdict Caught(Mutant mutant, string check, Seed seed) => seed == Recorded(mutant)
        ? new Verdict(true, $"{check}, seed {seed}")
        : new Verdict(
            true, $"{check}, seed {seed} (recorded: {Recorded(mutant)?.ToString() ?? "none"})", seed.Number, seed.IsTargeted);

    private IEnumerable<Seed> Seeds(Mutant mutant)
    {
        IEnumerable<Seed> Search(bool isTargeted) => Enumerable.Range(1, lastSeed).Select(number => new Seed(number, isTargeted));
        Seed[] first = Recorded(mutant) is { } recorded ? [recorded] : [];
        return first.Union(Search(isTargeted: true)).Union(Search(isTargeted: false));
    }

    private sealed record Seed(long Number, bool IsTargeted)
    {
        public override string ToString() => IsTargeted ? $"{Number} targeted" : $"{Number}";
    }
}
