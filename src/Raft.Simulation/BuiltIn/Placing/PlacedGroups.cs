using Raft.Actors.Catalog;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Simulation.Catalog;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Placing;

/// <summary>
/// Adds a system group to a run, whose planner places the groups of the workload. Processes are drained and stop, and the system
/// group loses its leader. After the last fault the plan must end, with each group whole and no journal left elsewhere.
/// </summary>
internal sealed class PlacedGroups : CatalogGroups
{
    public const int Count = 3;

    public const string Settings = """
        raft { placement = on, pre-vote = on, check-quorum = on, bootstrap-delay = 0s }
        raft { rebuild-after = 5s, placement-interval = 500ms, balance-interval = 2s, drain-on-stop = 5s }
        """;

    private const string Source = "docs/design/placement.md";

    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan LongestOutage = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan LongestRestart = TimeSpan.FromSeconds(2);

    private readonly WorkloadRule _tolerance;
    private readonly WorkloadRule _released;
    private readonly WorkloadRule _converges;
    private readonly WorkloadRule _independent;
    private readonly WorkloadRule _recovered;

    public PlacedGroups(SimulatedWorld world, string hocon, TimeSpan faultsEnd)
        : base(AddSystemGroup(world, hocon), hocon, faultsEnd)
    {
        HasZones = Random.Chance(0.3);
        OfProgram = [.. world.Groups.Select(group => PlacedProgram.Presume(group.Settings.Group, Kind))];
        (_tolerance, _released) = (Rule("moves keep the fault tolerance"), Rule("only a journal that is not needed is deleted"));
        (_converges, _independent) = (Rule("the plan converges"), Rule("groups start without the system group's leader"));
        _recovered = new WorkloadRule(RunObserver.Recovered, SystemGroup, "docs/design/group-recovery.md");
        foreach (var group in world.Groups)
            group.Committed.OnMembersChanging = (node, after) => OnMembersChanging(group.NodeOf(node), after);
        if (faultsEnd <= LongestOutage) return;
        if (Random.Chance(0.5)) world.Loop.Schedule(Random.Between(TimeSpan.Zero, faultsEnd - LongestOutage), BeginOutage);
        if (Random.Chance(0.5)) world.Loop.Schedule(Random.Between(TimeSpan.Zero, faultsEnd - LongestOutage), StopProcess);
    }

    /// <summary>Creates the workload <c>placement</c>: key-value stores that are placed.</summary>
    public static Func<Workload> Stores { get; } = () => new PlacedStore();

    public override IEnumerable<WorkloadRule> Rules => [_tolerance, _released, _converges, _independent, _recovered];

    public override void Settle()
    {
        var moves = Changing(() => Newest.Entries.Sum(entry => entry.Placement?.Version ?? 0), "moves go on");
        Await(_converges, () => moves() ?? Unsettled(), Quiet);
        if (World.Options.IsWithoutFaults) return;

        var catalog = Newest;
        SystemGroup.LosesAllRpcs = true;
        foreach (var host in World.Hosts) host.Crash("crash of all nodes");
        foreach (var host in World.Hosts) host.Start("restart while the system group can't elect a leader");
        Await(_independent, () => Outdated(catalog) ?? new SettledPlacement(catalog, World.Groups, HasZones).Problem());
        SystemGroup.LosesAllRpcs = false;
    }

    /// <inheritdoc cref="SettledPlacement.Problem"/>
    public string? Unsettled() => new SettledPlacement(Newest, World.Groups, HasZones).Problem();

    /// <summary>Comes last, because a recovery takes back what Raft has promised.</summary>
    public void LoseMajority()
    {
        if (LosesDisks) new LostMajority(this, _recovered).Run();
    }

    public override void OnDeleting(SimulatedReplica replica)
    {
        if (replica.Group.Observer.HasHistoryEnded) return;
        var members = replica.Group.Committed.Members;
        if (!_released.Holds(members?.IsVoter(replica.View.Id) == false))
            _released.Violated($"group {replica.Settings.Group} has the members {members}", $"{replica} deletes its journal");
    }

    private static SimulatedGroup AddSystemGroup(SimulatedWorld world, string hocon) => world.Add(
        SimulatedSettings.Of(world.Hosts.Count, $"{hocon}\nraft {{ group = system, join = on }}"),
        new PlacementWorkload(world.Hosts.Count),
        isOfCatalog: false);

    /// <summary>Names a process whose copy of the catalogue lacks a change of a group; null if there is none.</summary>
    private string? Outdated(CatalogPage catalog)
    {
        static (long?, int) StateOf(CatalogEntry entry) => (entry.Placement?.Version, entry.Hosts.Count);
        return World.Hosts.Select(ProcessOf).OfType<CatalogProcess>()
            .Where(one => !one.Context.Follower.Reader.Entries.Select(StateOf).SequenceEqual(catalog.Entries.Select(StateOf)))
            .Select(process => $"{process} lacks the last change of the catalogue: {Recovery.StatesOf(SystemGroup)}")
            .FirstOrDefault();
    }

    private void OnMembersChanging(SimulatedNode node, ClusterConfiguration after)
    {
        var before = node.Group.Committed.Members!;
        if (!_tolerance.Holds(after.Voters.Count >= Math.Min(Replicas, before.Voters.Count)))
            _tolerance.Violated($"group {node.Settings.Group} had the members {before}", $"{node} commits {after}");
        var step = after.IsJoint ? ProtocolStep.JointConsensusEntered
            : after.IsChanging ? ProtocolStep.LearnerAdded
            : ProtocolStep.VotersChanged;
        World.Crashes!.After(step, node);
    }

    private void BeginOutage()
    {
        SystemGroup.LosesAllRpcs = true;
        World.Loop.Schedule(Random.Between(LongestOutage / 3, LongestOutage), () => SystemGroup.LosesAllRpcs = false);
    }

    /// <summary>Tells a process to stop, which it does when its replicas have moved or can't.</summary>
    private void StopProcess()
    {
        var host = World.Hosts[Random.Next(World.Hosts.Count)];
        if (ProcessOf(host) is { } leaving) leaving.Tasks.Post(() => _ = StopAsync(leaving));

        async Task StopAsync(CatalogProcess process)
        {
            await process.LeaveAsync().ConfigureAwait(false);
            World.Loop.Schedule(TimeSpan.Zero, () => host.Crash("stop after a drain"));
            World.Loop.Schedule(Random.Between(TimeSpan.Zero, LongestRestart), () => host.Start("start"));
        }
    }

    private WorkloadRule Rule(string name) => new(name, SystemGroup, Source);
}
