using Raft.Actors.Catalog;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Catalog;

/// <summary>
/// The groups that clients create and drop in a run whose one group is the system group. After the last fault each process must
/// run exactly those of the catalogue, and their leaderships must become even and stay.
/// </summary>
internal sealed class CreatedGroups : ICreatedGroups
{
    public const string Followed = "processes follow the catalogue";

    public const string Balanced = "leaderships settle";

    public const string Source = "docs/design/groups.md";

    /// <summary>What the balancer needs of the system group. It transfers only between nodes of equal preference.</summary>
    public const string Settings = """
        raft { pre-vote = on, check-quorum = on, balance-interval = 2s }
        nodes { n1.raft.leadership-preference = neutral, n2.raft.leadership-preference = neutral }
        """;

    /// <summary>Without a delay, only the reconciler holds a blank node back from bootstrapping a group again.</summary>
    public const string SettingsOfCreated = "raft { join = on, max-voters = 9, bootstrap-delay = 0s }";

    private const int QuietIntervals = 3;

    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(200);

    private readonly SimulatedWorld _world;
    private readonly CatalogMachine[] _machines;
    private readonly SortedDictionary<long, CreatedGroup> _groups = [];
    private readonly List<LeaderMove> _transfers = [];
    private bool _isFollowed;

    public CreatedGroups(SimulatedWorld world)
    {
        _world = world;
        ((CatalogWorkload)SystemGroup.Workload).Members = [.. SystemGroup.Settings.Members.Select(member => member.ToString())];
        _machines = [.. SystemGroup.Nodes.Select(node => new CatalogMachine(this, node))];
        foreach (var machine in _machines) machine.SystemNode.Host.Created = machine;
    }

    /// <summary>All groups that a process has ever seen.</summary>
    public IEnumerable<CreatedGroup> All => _groups.Values;

    /// <summary>How much each check has examined: events of formation, groups, and transfers.</summary>
    public IEnumerable<KeyValuePair<string, long>> Examined =>
    [
        new(CreatedGroup.FormedOnce, All.Sum(group => group.Formations)),
        new(Followed, _isFollowed ? _groups.Count : 0),
        new(Balanced, _transfers.Count),
    ];

    private SimulatedGroup SystemGroup => _world.Groups[0];

    public CreatedGroup Of(CatalogEntry entry) => _groups.TryGetValue(entry.Created, out var group)
        ? group
        : _groups[entry.Created] = new CreatedGroup(entry, _machines, SystemGroup.Observer.Found);

    public ICatalogProcess StartIn(CatalogMachine machine, HostProcess process) => new CatalogProcess(this, machine, process);

    public bool MayLoseDisk(CreatedNode node) => node.Group.MayLoseDisk(node);

    /// <summary>A balancer asks for a transfer.</summary>
    public void OnTransfer(LeaderMove move) => _transfers.Add(move);

    /// <summary>Runs on after the system group has recovered and the clients have stopped.</summary>
    /// <exception cref="ViolationException">The groups don't settle.</exception>
    public void Settle(FaultOptions faults)
    {
        Await(Followed, Difference);
        if (faults.BlankDisk > 0) LoseDisk();
        Await(Followed, Difference);
        _isFollowed = true;
        Await(Balanced, Imbalance);

        // A balancer may still act on what it saw before.
        var (end, quiet) = (_world.Loop.Now + Bound, QuietIntervals * SystemGroup.Settings.BalanceInterval);
        for (var before = -1; before != _transfers.Count;)
        {
            if (_world.Loop.Now > end) throw Violated(Balanced, $"the transfers go on, last of {_transfers[^1].Group}");
            before = _transfers.Count;
            _world.RunUntil(_world.Loop.Now + quiet);
        }

        if (Difference() is { } difference) throw Violated(Followed, difference);
        if (Imbalance() is { } imbalance) throw Violated(Balanced, imbalance);
    }

    public void Dispose()
    {
        foreach (var node in All.SelectMany(group => group.Nodes)) node.Dispose();
    }

    /// <summary>Among other faults, some group is mostly too young to survive the loss of a disk. Now all have grown.</summary>
    private void LoseDisk()
    {
        var random = _world.Random("last disk");
        var victim = SystemGroup.Nodes[random.Next(SystemGroup.Nodes.Count)];
        var fault = new Fault(FaultKind.BlankDisk, _world.Loop.Now, TimeSpan.Zero, [victim.Number], random.NextDouble());
        SystemGroup.Observer.OnFault(fault);
        var restart = new DiskFaults(_world).Begin(fault, victim);
        restart();
    }

    private void Await(string check, Func<string?> problem)
    {
        var end = _world.Loop.Now + Bound;
        while (problem() is { } still)
        {
            if (_world.Loop.Now > end) throw Violated(check, still);
            _world.RunUntil(_world.Loop.Now + BetweenLooks);
        }
    }

    private ViolationException Violated(string check, string contradiction)
    {
        var violation = new Violation(check, Source, "the faults have ended and the clients have stopped", contradiction);
        SystemGroup.Observer.Found(violation);
        return new ViolationException(violation);
    }

    /// <summary>Returns how a process differs from the catalogue; null if none does.</summary>
    private string? Difference()
    {
        var newest = SystemGroup.Nodes.MaxBy(node => node.View.State.LastApplied)!.View.Machine!;
        var listed = CatalogCodec.Read(newest.Query(CatalogCodec.Json.Write(new CatalogQuery(After: 0)))).Entries;
        foreach (var entry in listed)
        {
            if (entry.IsDropped) return $"the dropped group {entry.Id} is remembered for {string.Join(", ", entry.Hosts)}";
            var group = Of(entry);
            foreach (var (machine, node) in _machines.Zip(group.Nodes))
            {
                if (!node.IsRunning) return $"{machine} does not run group {entry.Id}";
                if (((CatalogProcess)machine.Catalog!).Find(entry.Name) != node)
                    return $"{machine} does not find group {entry.Id} by its name";
            }

            if (group.Leader is null) return $"group {entry.Id} has no leader that all nodes follow as voters";
            if (!entry.IsFormed) return $"the catalogue does not say that group {entry.Id} is formed";
        }

        return All.Where(group => listed.All(entry => entry.Created != group.Entry.Created))
            .SelectMany(group => group.Nodes)
            .Select(node => node.IsRunning ? $"{node.Id} runs the dropped group {node.Group.Entry.Id}"
                : node.Disk.Rows > 0 ? $"{node.Id} has data of the dropped group {node.Group.Entry.Id}"
                : null)
            .FirstOrDefault(problem => problem is not null);
    }

    /// <summary>The groups are idle and few, so the tolerance is less than one leadership.</summary>
    private string? Imbalance()
    {
        NodeId?[] leaders = [.. All.Where(group => !group.IsDropped).Select(group => group.Leader)];
        int[] led = [.. SystemGroup.Nodes.Select(node => leaders.Count(leader => leader == node.View.Id))];
        return leaders.Contains(null) || led.Max() - led.Min() > 1
            ? $"the nodes lead {string.Join(", ", led)} of {leaders.Length} groups"
            : null;
    }
}
