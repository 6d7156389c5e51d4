using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Counting;

/// <summary>
/// A service whose program does not set <c>Groups</c>, and whose first group is empty. With four groups or more, it began with
/// four; otherwise it is new. The clients send no command until the processes have decided.
/// </summary>
/// <param name="program">The actors.</param>
internal sealed class GroupCountWorkload(ActorProgram program) : ActorWorkload(program)
{
    private readonly ActorCatalogs _catalogs = program.Catalogs;
    private GroupCountWorkload _first = null!;
    private CountingProcesses _processes = null!;
    private bool _hasBegun;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, _processes.Rule];

    /// <inheritdoc/>
    public override string? Unfinished => _processes.Unaware is { } process ? $"{process} does not know its groups" : null;

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _first = (GroupCountWorkload)group.World.Groups[0].Workload;
        _processes = _first._processes ?? new CountingProcesses(group, _catalogs, Catalog.Groups, ProcessOf);
    }

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random) => _first._hasBegun && random.Next(2) == 0
        ? new Request(RequestType.Command, new ActorCommand(Catalog.NewCommand()) { Start = new Empty() }.ToByteArray(), "start")
        : new Request(RequestType.Query, new ActorQuery { Locate = new LocateActor() }.ToByteArray(), "groups");

    protected override int FirstGroupsOf(SimulatedWorld world) =>
        world.Groups.Count >= GroupCount.FormerDefault ? GroupCount.FormerDefault : GroupCount.Default;

    protected override ActorCatalog CatalogOf(HostProcess process) => _processes.CatalogOf(process);

    protected override void OnGroupsStored(HostProcess process, int stored) => _processes.OnStored(process, Group.Number, stored);

    protected override void OnCommitted(CommandContext context, ActorStateMachine machine) => _hasBegun = true;
}
