using System.CommandLine;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Simulation;
using Raft.Simulation.Traces;
using Spectre.Console;

namespace Raft.Host.Commands.Testing;

/// <summary><c>raft simulate</c>: simulates clusters of the real actors in virtual time, one run per seed.</summary>
/// <param name="plan">What to simulate.</param>
/// <param name="isJson">Whether <c>--json</c> is given.</param>
/// <param name="stopsAtFirst">Whether to stop at the first failure.</param>
/// <param name="streams">Standard output and standard error.</param>
/// <param name="cancellation">Cancelled by Ctrl-C.</param>
internal sealed class SimulateCommand(
    SimulatePlan plan, bool isJson, bool stopsAtFirst, InvocationConfiguration streams, CancellationToken cancellation)
{
    /// <summary>Standard error if it is a terminal, otherwise null.</summary>
    private IAnsiConsole? Console => field ??= !isJson && new AnsiConsoleOutput(streams.Error) is { IsTerminal: true } terminal
        ? AnsiConsole.Create(new AnsiConsoleSettings { Out = terminal })
        : null;

    /// <summary>Creates the command.</summary>
    /// <param name="standard">The defaults for everything that no option sets; null for those of the key-value store.</param>
    public static Command Create(SimulationOptions? standard = null)
    {
        var options = new SimulateOptions();
        var command = new Command(
            "simulate",
            "Simulate clusters of the real actors in virtual time, inject faults into networks, processes, disks and clocks, and "
            + "check every step. The same arguments give the same runs on any machine. The exit code is 1 if a property was "
            + "violated.");
        options.AddTo(command);
        command.SetAction((parsed, cancellationToken) =>
        {
            SimulatePlan plan;
            try
            {
                plan = options.Plan(parsed, standard ?? new SimulationOptions());
            }
            catch (FormatException e)
            {
                parsed.InvocationConfiguration.Error.WriteLine($"raft: {Readable.Printable(e.Message)}");
                return Task.FromResult(ExitCode.BadUsage);
            }

            var call = new SimulateCommand(
                plan,
                parsed.GetValue(options.Json),
                parsed.GetValue(options.Stop),
                parsed.InvocationConfiguration,
                cancellationToken);

            // The runtime handles Ctrl-C only after this method has returned.
            return Task.Run(call.Run, CancellationToken.None);
        });
        return command;
    }

    private int Run()
    {
        var report = Console is { } console
            ? console.Progress().Start(progress => Simulate(progress))
            : Simulate(progress: null);
        var failures = Failures(report);
        if (isJson) SimulateJson.Write(streams.Output, report, failures);
        else SimulateText.Write(streams.Output, plan, report, failures);
        return failures.Count == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    private SimulationReport Simulate(ProgressContext? progress)
    {
        var bar = progress?.AddTask("simulating", maxValue: plan.Seeds.Count);
        return plan.Simulator.Run(plan.Seeds, plan.Parallelism, stopsAtFirst, _ => bar?.Increment(1), cancellation);
    }

    private List<SimulateFailure> Failures(SimulationReport report)
    {
        var failures = new List<SimulateFailure>();
        foreach (var run in report.Failures)
        {
            var isInvestigated = !stopsAtFirst && failures.Count < SimulatePlan.MaxInvestigations
                && !cancellation.IsCancellationRequested;
            failures.Add(!isInvestigated ? new SimulateFailure(run, plan.CommandFor(run.Seed))
                : Console is { } console ? console.Status().Start(
                    $"searching for the smallest failing run of seed {run.Seed}", _ => Investigate(run))
                : Investigate(run));
        }

        return failures;
    }

    /// <summary>Searches for the smallest run that fails the same way and writes a page that shows it.</summary>
    private SimulateFailure Investigate(RunResult run)
    {
        var command = plan.CommandFor(run.Seed);
        try
        {
            var investigation = plan.Simulator.Investigate(run.Seed, command);
            return new SimulateFailure(run, command, investigation, WritePage(run.Seed, investigation.Trace));
        }
        catch (ArgumentException)
        {
            streams.Error.WriteLine(
                $"raft: seed {run.Seed} did not fail again when it was repeated. Some code is not deterministic.");
            return new SimulateFailure(run, command);
        }
    }

    /// <summary>
    /// Writes the page. If the folder has become read-only since the start, the failure is reported all the same.
    /// </summary>
    private string? WritePage(long seed, Trace trace)
    {
        var page = Path.Combine(plan.Folder, $"seed-{seed}.html");
        try
        {
            Directory.CreateDirectory(plan.Folder);
            using var writer = new StreamWriter(page);
            SpaceTimeDiagram.Write(trace, writer);
            return page;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            streams.Error.WriteLine($"raft: {page} can't be written: {e.Message}");
            return null;
        }
    }
}
