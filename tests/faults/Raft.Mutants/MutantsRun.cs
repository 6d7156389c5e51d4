using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Raft.Mutants.Catalogues;
using Raft.Mutants.Compiling;
using Raft.Mutants.Judging;

namespace Raft.Mutants;

/// <summary>The options of the command line that say how mutants are judged.</summary>
internal sealed record RunOptions(int LastSeed, int Jobs, bool Resumes, bool Records, bool Builds);

/// <summary>Compiles all mutants, and judges some of them.</summary>
internal sealed class MutantsRun(WorkingCopy workingCopy, RunOptions options, Report report)
{
    /// <summary>A measurement runs alone, and a seed takes some seconds at most.</summary>
    private static readonly TimeSpan MeasuredTrialLimit = TimeSpan.FromMinutes(2);

    private readonly MutatedBuild _build = new(workingCopy);
    private readonly SeedSearch _search = new(options.LastSeed);
    private readonly PassedMutants _passed = new(Path.Combine(workingCopy.Artifacts, "passed"), BuildId());
    private readonly Lock _reporting = new();

    /// <exception cref="MutantsException">No mutant can be judged.</exception>
    public async Task RunAsync(IReadOnlyList<Mutant> all, IReadOnlyList<Mutant> chosen)
    {
        var open = new ConcurrentQueue<Mutant>();
        foreach (var mutant in chosen)
        {
            if (options.Resumes && _passed.Find(mutant) is { } verdict) Conclude(mutant, verdict, took: null);
            else open.Enqueue(mutant);
        }

        if (open.IsEmpty) return;
        var projects = workingCopy.ProjectsOf(open.Select(mutant => mutant.Test).OfType<string>());
        foreach (var project in options.Builds ? projects.Values.Distinct() : [])
            await Programs.BuildAsync(workingCopy.TestProject(project));

        var samples = open.Where(mutant => mutant.Test is null).Select(mutant => new Trial(0, mutant.Options, mutant.Seed ?? 1));
        var ordinary = Task.Run(() => samples.DistinctBy(trial => trial.Options).ToDictionary(t => t, trial => trial.Run()));
        await _build.CompileAsync(all);
        var tests = projects.GroupBy(test => test.Value, test => test.Key)
            .ToDictionary(project => project.Key, project => new TestProject(_build.Install(project.Key), [.. project]));
        var program = _build.Install("Raft.Mutants");
        var comparisons = new ConcurrentQueue<KeyValuePair<Trial, Outcome>>(await ordinary);
        await Task.WhenAll(Enumerable.Range(0, options.Jobs).Select(async _ =>
        {
            using var worker = new Worker(Worker.Command(program), Programs.Limit);
            while (comparisons.TryDequeue(out var comparison)) await CompareAsync(comparison.Key, comparison.Value, worker);
            while (open.TryDequeue(out var mutant))
            {
                var began = Stopwatch.GetTimestamp();
                var verdict = mutant.Test is { } test
                    ? await tests[projects[test]].JudgeAsync(mutant)
                    : await _search.JudgeAsync(mutant, worker.RunAsync);
                Conclude(mutant, verdict, Stopwatch.GetElapsedTime(began));
            }
        }));
    }

    /// <summary>Measures one mutant after the other. Standard error gets a line for each.</summary>
    /// <exception cref="MutantsException">The mutants don't compile.</exception>
    public async Task<IReadOnlyList<Cost>> MeasureAsync(
        IReadOnlyList<Mutant> all, IEnumerable<Mutant> chosen, Measurement measurement)
    {
        await _build.CompileAsync(all);
        using var worker = new Worker(Worker.Command(_build.Install("Raft.Mutants")), MeasuredTrialLimit);
        List<Cost> costs = [];
        foreach (var (mutant, search) in chosen.SelectMany(_ => Measurement.Searches, (mutant, search) => (mutant, search)))
        {
            costs.Add(await measurement.MeasureAsync(mutant, search, worker.RunAsync));
            await Console.Error.WriteLineAsync($"{search,-8} {costs[^1]}");
        }

        return costs;
    }

    /// <summary>Builds are deterministic, so the identifier of a module changes only with its inputs.</summary>
    private static string BuildId() => string.Join(
        ' ', WorkingCopy.Libraries.Append("Raft.Simulation").Select(name => Assembly.Load(name).ManifestModule.ModuleVersionId));

    /// <summary>With no mutant active, the mutated libraries must take the very steps that the ordinary ones take.</summary>
    private async Task CompareAsync(Trial trial, Outcome ordinary, Worker worker)
    {
        var mutated = await _search.UnmutatedAsync(trial.Options, trial.Seed, worker.RunAsync);
        if ((mutated.Check, mutated.TraceHash) == (ordinary.Check, ordinary.TraceHash)) return;
        throw new MutantsException(
            $"With no mutant active, '{$"--seeds {trial.Seed} {trial.Options}".Trim()}' has another trace hash than in the "
            + "ordinary build. That build is out of date, or a member that a mutant adds has an effect of its own.");
    }

    private void Conclude(Mutant mutant, Verdict verdict, TimeSpan? took)
    {
        lock (_reporting)
        {
            _passed.Note(mutant, verdict);
            if (options.Records && verdict.NewSeed is { } seed)
            {
                var path = workingCopy.Catalogue;
                File.WriteAllText($"{path}.new", Catalogue.WithSeed(File.ReadAllText(path), mutant, seed, verdict.IsTargeted));
                File.Move($"{path}.new", path, overwrite: true);
                _passed.Note(mutant with { Seed = seed, IsTargeted = verdict.IsTargeted }, verdict with { NewSeed = null });
            }

            report.Add(mutant, verdict, took, options.Records);
        }
    }
}
