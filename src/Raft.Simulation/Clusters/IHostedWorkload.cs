using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.StateMachines;
using Raft.Simulation.Checks;

namespace Raft.Simulation.Clusters;

/// <summary>A workload that runs code of its own in the processes of the nodes.</summary>
internal interface IHostedWorkload
{
    /// <summary>The properties that it checks. The workloads of several groups may share them.</summary>
    IEnumerable<WorkloadRule> Rules { get; }

    /// <summary>What is still to happen after the clients have stopped, as a clause; null if nothing is.</summary>
    string? Unfinished { get; }

    /// <summary>All groups of the run exist, and no process has started.</summary>
    void Begin(SimulatedGroup group);

    /// <summary>Creates an empty state machine for a node that starts.</summary>
    IStateMachine CreateStateMachine(NodeMachine node);

    /// <summary>A state machine that it created has applied an entry.</summary>
    void OnApplied(NodeView node, CommandContext context, ReadOnlyMemory<byte> command, IStateMachine machine);

    /// <summary>The last fault is over, and all processes that are down start next.</summary>
    void OnFaultsEnded();

    /// <summary>The run is over.</summary>
    void End();
}

/// <summary>A workload whose state machines decide.</summary>
internal interface IDecidingWorkload : IHostedWorkload
{
    /// <summary>Returns how the process of a node delivers the group's effects; null while it does not yet.</summary>
    DeliverEffects? DeliveryOf(NodeMachine node);

    /// <summary>Returns the settings of one of the group's clients.</summary>
    ClientSettings SettingsOf(int client);

    /// <summary>Whether its code has waited for a timer or another actor since this time.</summary>
    bool HasWaitedSince(TimeSpan time);
}

/// <summary>A workload whose group loses its majority and its last entries, and is recovered.</summary>
internal interface IRecoveredWorkload
{
    /// <summary>Makes a change that the survivor does not get. It is called again if it fails.</summary>
    Task ChangeAsync(SimulatedGroup group, HostProcess process);

    /// <summary>Uses the recovered group. It is called again if it fails.</summary>
    Task ContinueAsync(SimulatedGroup group, HostProcess process);

    /// <summary>Returns what is still wrong with the state, as a clause; null if nothing is.</summary>
    string? ProblemOf(SimulatedGroup group);
}
