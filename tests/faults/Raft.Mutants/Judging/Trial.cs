using System.CommandLine;
using Raft.Host.Commands.Testing;
using Raft.Simulation;

namespace Raft.Mutants.Judging;

/// <summary>One seed of the simulation.</summary>
/// <param name="Mutant">The number of the active mutant; 0 for none.</param>
/// <param name="Options">The options of <c>raft simulate</c>.</param>
/// <param name="Seed">The seed.</param>
internal sealed record Trial(int Mutant, string Options, long Seed)
{
    /// <summary>Reads options as <c>raft simulate</c> does.</summary>
    /// <exception cref="MutantsException">It would refuse them.</exception>
    public static Simulator SimulatorOf(string options)
    {
        var known = new SimulateOptions();
        var command = new Command("simulate");
        known.AddTo(command);
        try
        {
            var parsed = command.Parse(options);
            return parsed.Errors is [var error, ..]
                ? throw new FormatException(error.Message)
                : known.Plan(parsed, new SimulationOptions()).Simulator;
        }
        catch (FormatException e)
        {
            throw new MutantsException($"raft simulate refuses '{options}': {e.Message}");
        }
    }

    /// <summary>Runs the seed with the libraries of this process, as they are.</summary>
    public Outcome Run()
    {
        var simulator = SimulatorOf(Options);
        var before = Environment.CpuUsage.TotalTime;
        var result = simulator.Run(Seed);
        return new Outcome(result.Violation?.Check, result.TraceHash, Environment.CpuUsage.TotalTime - before);
    }
}

/// <summary>The result of a trial.</summary>
/// <param name="Check">The violated check; null if there is none.</param>
/// <param name="TraceHash">The hash of all steps.</param>
/// <param name="ProcessorTime">The processor time that the whole process used meanwhile.</param>
internal sealed record Outcome(string? Check, ulong TraceHash = 0, TimeSpan ProcessorTime = default);

/// <summary>A trial has no result: it did not end, or it ended its process.</summary>
internal sealed class TrialException(string message) : Exception(message);
