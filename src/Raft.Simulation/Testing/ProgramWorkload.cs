using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Testing;

/// <summary>The actors and workflows of a user's program. A pause fails the run, as a handler that throws does.</summary>
/// <param name="program">The actors and their clients.</param>
internal class ProgramWorkload(ActorProgram program) : ActorWorkload(program)
{
    private readonly ActorProgram _program = program;

    /// <summary>A workflow may work for ever, so the end of a run waits for them only until then.</summary>
    private TimeSpan _workEnds;

    public StoredWorkflows Workflows => field ??= new StoredWorkflows(
        Catalog,
        () => Group.World.Groups.All(group => group.Nodes.Any(node => node.View.State.IsRunning)) ? FinalMachines : []);

    public override string? Unfinished => base.Unfinished ?? (Group.Number == 0 && Group.Loop.Now < _workEnds
        && (Workflows.Running.Length > 0 || Workflows.FindImminent(Group.World.System.Scheduler.Now) is not null)
            ? "a workflow is at work"
            : null);

    public override NamedActors ActorsOf(HostProcess process)
    {
        var actors = base.ActorsOf(process);
        return actors with { Workflows = _program.Workflows(actors.Workflows with { OnPaused = OnPaused }) };
    }

    public override void OnFaultsEnded() => _workEnds = Group.Loop.Now + (RecoveryTime * 2 / 3);

    protected virtual void OnPaused(string key, string why) => OnProblem(StoredWorkflows.Describe(key, why).TrimEnd('.'));
}
