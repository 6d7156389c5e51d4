namespace Raft.ReplicatedActors.Activations.Workflows;

/// <summary>How a process, or a simulation, runs workflows.</summary>
internal sealed record WorkflowSettings
{
    /// <summary>Tells the program from its other builds, each of which tries the paused workflows again.</summary>
    public uint Build { get; init; }

    /// <summary>For how long a workflow stays after its end.</summary>
    public TimeSpan KeepFor { get; init; } = TimeSpan.FromDays(7);

    /// <summary>The number of steps of one run, with its calls and waits.</summary>
    public int MaxSteps { get; init; } = 10_000;

    /// <summary>The number of steps and calls of one workflow that are under way. Further ones wait for their turn.</summary>
    public int Window { get; init; } = 100;

    /// <summary>The same for the steps of one name in a group, so that a slow provider takes no room from others.</summary>
    public int MaxPerName { get; init; } = 512;

    /// <summary>Whether each command finds the method gone and replays it, as after an eviction.</summary>
    public bool Evicts { get; init; }

    /// <summary>Returns what runs in place of a step, by the workflow's class and the step's name; null for nothing.</summary>
    public Func<Type, string, StepFake?> Fakes { get; init; } = static (_, _) => null;

    /// <summary>Learns on the leader that a workflow has paused: its key, and why.</summary>
    public Action<string, string> OnPaused { get; init; } = static (_, _) => { };
}

/// <summary>Runs in place of the function of a step.</summary>
/// <param name="id">The workflow's id.</param>
/// <param name="key">The step's key.</param>
/// <param name="cancellationToken">The step's token.</param>
/// <returns>The result, which must be of the step's type; it is ignored if the step has none.</returns>
internal delegate Task<object?> StepFake(string id, string key, CancellationToken cancellationToken);
