using System.CommandLine;
using System.Diagnostics;
using Raft.Host.Commands.Shared;
using Raft.Mutants;
using Raft.Mutants.Catalogues;
using Raft.Mutants.Judging;

if (args is [Worker.Argument])
{
    Worker.Serve();
    return 0;
}

var names = new Argument<string[]>("mutants") { Description = "Numbers or names of mutants. Without any: all." };
var slice = NumberOption.Create("--slice", "Only so many cheap mutants, chosen by the commit's hash; 0 for all.", 0, 0, 1000);
var seeds = NumberOption.Create("--seeds", "How many seeds to search if the recorded one does not catch.", 500, 0, 1_000_000);
var jobs = NumberOption.Create("--jobs", "Mutants at a time.", Math.Min(Environment.ProcessorCount, 8), 1, 64);
var resume = new Option<bool>("--resume") { Description = "Skip the mutants that have passed with this build." };
var record = new Option<bool>("--record") { Description = "Write the seeds that a search finds into the catalogue." };
var noBuild = new Option<bool>("--no-build") { Description = "Use the existing build of the solution." };
var measure = NumberOption.Create(
    "--measure", "Time both searches for each mutant from this seed on, in place of judging it.", 0, 0, int.MaxValue);
var cap = NumberOption.Create("--cap", "The processor seconds after which --measure gives a mutant up.", 20, 1, 3600);
var every = NumberOption.Create("--every", "Measure only the mutants whose number is a multiple of this.", 1, 1, 1000);
var command = new RootCommand("Puts known bugs into the libraries, and checks that the simulation or a test catches each.")
{
    names, slice, seeds, jobs, resume, record, noBuild, measure, cap, every,
};
command.SetAction(async (parsed, _) =>
{
    var report = new Report(Console.Out);
    try
    {
        var workingCopy = WorkingCopy.Find();
        var all = Catalogue.Parse(File.ReadAllText(workingCopy.Catalogue));
        var chosen = Selection.Named(all, parsed.GetValue(names) ?? []);
        if (parsed.GetValue(slice) is > 0 and var count) chosen = Selection.Slice(chosen, count, await CommitAsync(workingCopy));
        if (chosen.Count == 0) throw new MutantsException("None of these mutants is cheap enough for a slice.");
        var options = new RunOptions(
            parsed.GetValue(seeds), parsed.GetValue(jobs), parsed.GetValue(resume), parsed.GetValue(record),
            Builds: !parsed.GetValue(noBuild));
        using var exclusive = Lock(workingCopy);
        var run = new MutantsRun(workingCopy, options, report);
        if (parsed.GetValue(measure) is > 0 and var first)
        {
            var measurement = new Measurement(first, TimeSpan.FromSeconds(parsed.GetValue(cap)), Console.Error.WriteLine);
            var sample = chosen.Where(mutant => mutant.Test is null && mutant.Number % parsed.GetValue(every) == 0);
            foreach (var line in measurement.Summary(await run.MeasureAsync(all, sample, measurement))) Console.WriteLine(line);
            return 0;
        }

        await run.RunAsync(all, chosen);
        report.End();
        return report.Failed == 0 ? 0 : 1;
    }
    catch (Exception e) when (e is MutantsException or TrialException)
    {
        await Console.Error.WriteLineAsync(e.Message, CancellationToken.None);
        Console.WriteLine("0 passed, 1 failed");
        return 1;
    }
});

// A signal ends the program at once: each verdict is on disk, and workers end with their input.
return await command.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });

static async Task<string> CommitAsync(WorkingCopy workingCopy) =>
    await Programs.RunAsync(new ProcessStartInfo("git", ["-C", workingCopy.Root, "rev-parse", "HEAD"]), TimeSpan.FromMinutes(1))
        is (0, var commit)
        ? commit.Trim()
        : throw new MutantsException("--slice needs a git repository with a commit.");

static FileStream Lock(WorkingCopy workingCopy)
{
    var path = Path.Combine(Directory.CreateDirectory(workingCopy.Artifacts).FullName, "lock");
    try
    {
        return File.Open(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
    }
    catch (IOException)
    {
        throw new MutantsException($"Another run uses {workingCopy.Artifacts}. Wait for its end.");
    }
}
