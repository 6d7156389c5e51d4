using System.Collections.Concurrent;
using Raft.Mutants.Catalogues;

namespace Raft.Mutants.Judging;

/// <summary>Judges mutants by the simulation: the recorded seed first, and if that has shifted, the seeds from 1 on.</summary>
/// <param name="lastSeed">Where a search ends.</param>
internal sealed class SeedSearch(int lastSeed)
{
    /// <summary>If other checks catch a mutant this often, the named ones are unlikely to get their turn.</summary>
    public const int MaxOtherCatches = 10;

    private readonly ConcurrentDictionary<Trial, Outcome> _unmutated = [];

    public async Task<Verdict> JudgeAsync(Mutant mutant, Func<Trial, Task<Outcome>> run)
    {
        List<(string Check, long Seed)> others = [];
        try
        {
            foreach (var seed in Seeds(mutant).TakeWhile(_ => others.Count < MaxOtherCatches))
            {
                if ((await run(new Trial(mutant.Number, mutant.Options, seed))).Check is not { } check) continue;
                if (!mutant.Checks.Contains(check)) others.Add((check, seed));
                else if ((await UnmutatedAsync(mutant.Options, seed, run)).Check is { } violated)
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

    private static Verdict Caught(Mutant mutant, string check, long seed) =>
        seed == mutant.Seed ? new Verdict(true, $"{check}, seed {seed}")
        : new Verdict(true, $"{check}, seed {seed} (recorded: {(object?)mutant.Seed ?? "none"})", seed);

    private IEnumerable<long> Seeds(Mutant mutant)
    {
        if (mutant.Seed is { } recorded) yield return recorded;
        for (long seed = 1; seed <= lastSeed; seed++)
        {
            if (seed != mutant.Seed) yield return seed;
        }
    }
}
