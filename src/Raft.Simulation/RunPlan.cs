using Raft.Simulation.Engine;
using Raft.Simulation.Faults;

namespace Raft.Simulation;

/// <summary>The plan of a run. It is drawn from a seed; for a failing seed, it is then reduced step by step.</summary>
/// <param name="Options">The options of the simulation.</param>
/// <param name="Seed">The original seed.</param>
/// <param name="ScheduleSeed">
/// The seed of the schedule: the seed itself, unless a smaller plan fails only with another one.
/// </param>
/// <param name="Faults">The faults.</param>
/// <param name="MaxOperations">The maximum number of client requests.</param>
internal sealed record RunPlan(
    SimulationOptions Options, long Seed, long ScheduleSeed, IReadOnlyList<Fault> Faults, int MaxOperations)
{
    /// <summary>What a targeted run concentrates on; null in any other run.</summary>
    public Focus? Focus { get; init; }

    /// <summary>
    /// The number of nodes that wait outside of the cluster, so that its members can change. In a cluster that is bootstrapped in
    /// the run, those that come too late wait.
    /// </summary>
    public static int NonMembersOf(SimulationOptions options)
    {
        const int Most = 2;
        return options.Faults.MemberChange == 0 || options.BootstrapExpect > 0
            ? 0
            : Math.Min(Most, SimulationOptions.MaxNodes - options.Nodes);
    }

    /// <summary>Draws the plan of a seed.</summary>
    public static RunPlan Of(SimulationOptions options, long seed)
    {
        // A node that is removed from the system group follows the catalogue no more.
        if (options.CreatesGroups) options = options with { Faults = options.Faults with { MemberChange = 0 } };
        return options.Search == SearchStrategy.Targeted ? TargetedPlan.Of(options, seed) : Uniform(options, seed);
    }

    /// <summary>Draws a plan whose faults hit any node at any time.</summary>
    public static RunPlan Uniform(SimulationOptions options, long seed)
    {
        return new RunPlan(options, seed, seed, Faults(), int.MaxValue);

        IReadOnlyList<Fault> Faults() =>
        [
            .. FaultSchedule.Draw(options.Faults, new SeededRandom(seed, "faults"), options.Nodes, options.Duration),
            .. options.BootstrapExpect == 0 ? [] : FaultSchedule.DrawBootstrap(
                options.Faults, new SeededRandom(seed, "founding"), options.Nodes, options.Duration),
            .. FaultSchedule.DrawMemberChanges(
                options.Faults, new SeededRandom(seed, "members"), options.Nodes, NonMembersOf(options), options.Duration),
            .. Apart(FaultKind.ClonedNode, "clones"),
            .. Apart(FaultKind.FullDisk, "full disks"),
            .. Apart(FaultKind.SlowStateMachine, "slow state machines"),
            .. Apart(FaultKind.RolledBackJournal, "rollbacks"),
        ];

        IEnumerable<Fault> Apart(FaultKind kind, string source) =>
            FaultSchedule.DrawApart(kind, options.Faults, new SeededRandom(seed, source), options.Nodes, options.Duration);
    }
}
