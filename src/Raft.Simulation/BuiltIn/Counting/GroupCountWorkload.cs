using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Counting;

/// <summary>
/// A service whose program does not set <c>Groups</c>, and whose first group is empty. With four groups or more, it began with
/// four; otherwise it is new. In a service of four, a minority of the processes has to learn that. The others find the number in
/// their journals, but are slow to start. The clients send no command until the processes have decided.
/// </summary>
/// <param name="program">The actors.</param>
internal sealed class GroupCountWorkload(ActorProgram program) : ActorWorkload(program)
{
    private const double Answered = 0.6;

    private static readonly TimeSpan LatestStart = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan LongestPoll = TimeSpan.FromMilliseconds(300);

    private readonly ActorCatalogs _catalogs = program.Catalogs;
    private GroupCountWorkload _first = null!;
    private WorkloadRule _rule = null!;
    private SeededRandom _random = null!;
    private bool _hasBegun;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, _rule];

    /// <inheritdoc/>
    public override string? Unfinished => Group.Number >= Catalog.Groups ? null : Group.Members
        .Where(node => node.Host.Process is null || DeliveryOf(node) is null)
        .Select(node => $"{node.Name} does not deliver the effects of group {Group.Number}").FirstOrDefault();

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _first = (GroupCountWorkload)group.World.Groups[0].Workload;
        _rule = _first._rule ?? new WorkloadRule("a service keeps its number of groups", group);
        _random = group.Random("polls");
    }

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random) => _first._hasBegun && random.Next(2) == 0
        ? new Request(RequestType.Command, new ActorCommand(Catalog.NewCommand()) { Start = new Empty() }.ToByteArray(), "start")
        : new Request(RequestType.Query, new ActorQuery { Locate = new LocateActor() }.ToByteArray(), "groups");

    /// <inheritdoc/>
    public override NamedActors ActorsOf(HostProcess process)
    {
        var catalog = _catalogs.Learning();
        if (ListsFurtherGroups(process.Host)) catalog.Count.Assume(Catalog.Groups);
        return base.ActorsOf(process) with { Catalog = catalog, Count = catalog.Count };
    }

    /// <inheritdoc/>
    public override async Task<IReadOnlyList<ProcessCalls>> AskProcessesAsync(ActorProcess asking)
    {
        ProcessCalls[] reports =
        [
            .. Group.World.Hosts.Select(host => host.Process).OfType<HostProcess>().Where(_ => _random.Chance(Answered))
                .Select(ProcessOf)
                .Select(other => new ProcessCalls { Node = other.Settings.NodeId.Value, Groups = other.Actors.Count.Reported }),
        ];
        await asking.PauseAsync(_random.Between(TimeSpan.Zero, LongestPoll), CancellationToken.None).ConfigureAwait(false);
        return reports;
    }

    protected override void Start(ActorProcess process)
    {
        var delay = ListsFurtherGroups(process.Process.Host) ? _random.Between(TimeSpan.Zero, LatestStart) : TimeSpan.Zero;
        process.Process.Tasks.Post(delay, () => base.Start(process));
        process.Run(async () =>
        {
            await process.WaitAsync(process.Actors.Count.Known).ConfigureAwait(false);
            if (!_rule.Holds(process.Actors.Count.Value == Catalog.Groups))
                _rule.Violated(
                    $"the number of groups is {Catalog.Groups}",
                    $"{process.Settings.NodeId} has learned {process.Actors.Count.Value}");
        });
    }

    protected override int FirstGroupsOf(SimulatedWorld world) =>
        world.Groups.Count >= GroupCount.FormerDefault ? GroupCount.FormerDefault : GroupCount.Default;

    protected override void OnCommitted(CommandContext context, ActorStateMachine machine) => _hasBegun = true;

    private bool ListsFurtherGroups(SimulatedHost host)
    {
        var voters = Group.Settings.BootstrapExpect > 0 ? Group.Settings.BootstrapExpect : Group.Settings.Members.Count;
        return Catalog.Groups > GroupCount.Default && host.Nodes[0].Number >= (voters - 1) / 2;
    }
}
