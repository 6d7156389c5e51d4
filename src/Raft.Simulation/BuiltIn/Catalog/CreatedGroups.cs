using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Catalog;

/// <summary>
/// The groups that clients create and drop, with a replica in every process. After the last fault each process must run exactly
/// those of the catalogue, and their leaderships must become even and stay.
/// </summary>
internal sealed class CreatedGroups : CatalogGroups
{
    public const string Followed = "processes follow the catalogue";

    public const string Balanced = "leaderships settle";

    /// <summary>What the balancer needs. It transfers only between nodes of equal preference.</summary>
    public const string Settings = """
        raft { pre-vote = on, check-quorum = on, balance-interval = 2s }
        nodes { n1.raft.leadership-preference = neutral, n2.raft.leadership-preference = neutral }
        """;

    /// <summary>Without a delay, only the reconciler holds a blank node back from bootstrapping a group again.</summary>
    private const string SettingsOfCreated = "raft { join = on, max-voters = 9, bootstrap-delay = 0s }";

    private const string Source = "docs/design/groups.md";
    private const int QuietIntervals = 3;

    private readonly WorkloadRule _followed;
    private readonly WorkloadRule _balanced;

    public CreatedGroups(SimulatedWorld world, string hocon, TimeSpan faultsEnd)
        : base(world.Groups[0], $"{hocon}\n{SettingsOfCreated}", faultsEnd)
    {
        ((CatalogWorkload)SystemGroup.Workload).Members = [.. SystemGroup.Settings.Members.Select(member => member.ToString())];
        (_followed, _balanced) = (new(Followed, SystemGroup, Source), new(Balanced, SystemGroup, Source));
    }

    public override IEnumerable<WorkloadRule> Rules => [_followed, _balanced];

    private IEnumerable<SimulatedGroup> Created => World.AllGroups.Where(group => group.IsOfCatalog);

    public override void Settle()
    {
        Await(_followed, Difference);
        if (LosesDisks) LoseDisk();
        Await(_followed, Difference);
        var transfers = Changing(() => Transfers, "the transfers go on");
        Await(_balanced, () => transfers() ?? Imbalance(), QuietIntervals * SystemGroup.Settings.BalanceInterval);
        Await(_followed, Difference);
    }

    public override void OnDeleting(SimulatedReplica replica) =>
        _followed.Violated($"group {replica.Settings.Group} was not dropped", $"{replica} deletes its journal");

    /// <summary>Returns the leader, if all hosts have a voter that follows it.</summary>
    private static NodeId? LeaderOf(SimulatedGroup group) =>
        group.Committed.Members?.VoterIds.Length == group.Nodes.Count && Recovery.HasConverged(group)
        && group.Nodes.All(node => node.View is { State.IsRunning: true, HasLostData: false })
            ? group.Nodes[0].View.State.Leader
            : null;

    /// <summary>Among other faults, some group is mostly too young to survive the loss of a disk. Now all have grown.</summary>
    private void LoseDisk()
    {
        var victim = SystemGroup.Nodes[Random.Next(SystemGroup.Nodes.Count)];
        var fault = new Fault(FaultKind.BlankDisk, World.Loop.Now, TimeSpan.Zero, [victim.Number], Random.NextDouble());
        World.OnFault(fault);
        var restart = new DiskFaults(World).Begin(fault, victim);
        restart();
    }

    /// <summary>Returns how a process differs from the catalogue; null if none does.</summary>
    private string? Difference()
    {
        var listed = Newest.Entries;
        foreach (var entry in listed)
        {
            if (entry.IsDropped) return $"the dropped group {entry.Id} is remembered for {string.Join(", ", entry.Hosts)}";
            if (LeaderOf(this[entry.Id]) is null)
                return $"group {entry.Id} has no leader that all nodes follow as voters: {Recovery.StatesOf(this[entry.Id])}";
            if (!entry.IsFormed) return $"the catalogue does not say that group {entry.Id} is formed";
        }

        return Created.Where(group => listed.All(entry => entry.Id != group.Settings.Group))
            .SelectMany(group => group.Nodes.Cast<SimulatedReplica>())
            .Select(node => node.IsOccupied ? $"{node} runs the dropped group {node.Settings.Group}"
                : node.Disk.Rows > 0 ? $"{node} has data of the dropped group {node.Settings.Group}"
                : null)
            .FirstOrDefault(problem => problem is not null);
    }

    /// <summary>The groups are idle and few, so the tolerance is less than one leadership.</summary>
    private string? Imbalance()
    {
        NodeId?[] leaders = [.. Created.Where(group => !group.IsDropped).Select(group => group.Nodes[0].View.State.Leader)];
        int[] led = [.. SystemGroup.Nodes.Select(node => leaders.Count(leader => leader == node.View.Id))];
        return leaders.Contains(null) || led.Max() - led.Min() > 1
            ? $"the nodes lead {string.Join(", ", led)} of {leaders.Length} groups"
            : null;
    }
}
