using Raft.Simulation;

namespace Raft.Host.Commands.Testing;

/// <summary>What <c>raft simulate</c> runs.</summary>
/// <param name="Simulator">The simulator.</param>
/// <param name="Seeds">The seeds to run.</param>
/// <param name="Parallelism">The number of runs at a time; 0 uses all cores.</param>
/// <param name="Folder">The folder for pages. It may not exist yet.</param>
/// <param name="Options">The options that determine a run, as command-line text.</param>
internal sealed record SimulatePlan(Simulator Simulator, SeedRange Seeds, int Parallelism, string Folder, string Options)
{
    /// <summary>The name of the default workload.</summary>
    public const string KeyValue = "key-value";

    /// <summary>The name of the default search.</summary>
    public const string Uniform = "uniform";

    /// <summary>The name of the search that aims its faults.</summary>
    public const string Targeted = "targeted";

    /// <summary>The default folder for pages.</summary>
    public const string DefaultFolder = "simulation";

    /// <summary>The maximum number of runs at a time.</summary>
    public const int MaxParallelism = 256;

    /// <summary>How many failures are investigated. Each one takes many more runs.</summary>
    public const int MaxInvestigations = 3;

    /// <summary>Returns the command that repeats a seed.</summary>
    public string CommandFor(long seed) => $"raft simulate --seeds {seed} {Options}";
}
