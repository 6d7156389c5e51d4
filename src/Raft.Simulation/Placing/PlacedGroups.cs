using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Simulation.Catalog;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Faults;
using Raft.Simulation.Network;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Placing;

/// <summary>
/// The groups that the planner places in a run whose one group is the system group. Every process calls all of them. After the
/// last fault the plan must end, with each group whole and no journal left elsewhere.
/// </summary>
internal sealed class PlacedGroups : ICreatedGroups
{
    public const int Replicas = 3;
    public const string Kind = "counter";
    public const string Source = "docs/design/placement.md";

    public const string Settings = """
        raft { placement = on, join = on, pre-vote = on, check-quorum = on }
        raft { rebuild-after = 5s, placement-interval = 500ms, balance-interval = 0s }
        """;

    /// <summary>Snapshots are frequent, so that a new replica needs one, and a journal that is half deleted has a gap.</summary>
    public const string SettingsOfPlaced =
        "raft { placement = on, bootstrap-delay = 0s, snapshot-after-bytes = 1KiB, snapshot-keep-entries = 2 }";

    private const int Groups = 3;
    private const double CrashAtStage = 0.1;

    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(6);

    private readonly SimulatedWorld _world;
    private readonly TimeSpan _faultsEnd;
    private readonly SeededRandom _random;
    private readonly bool _hasZones;
    private readonly Endpoint[] _reporters;
    private readonly SortedDictionary<MoveStage, long> _crashes = [];
    private long _numbers;

    /// <param name="world">The world.</param>
    /// <param name="faultsEnd">Until when processes crash at the steps of moves, and requests come late.</param>
    public PlacedGroups(SimulatedWorld world, TimeSpan faultsEnd)
    {
        (_world, _faultsEnd, _random) = (world, faultsEnd, world.Random("placement"));
        _hasZones = _random.Chance(0.3);
        ((PlacementWorkload)SystemGroup.Workload).Processes = SystemGroup.Nodes.Count;
        CatalogMachine[] machines = [.. SystemGroup.Nodes.Select(node => new CatalogMachine(this, node))];
        foreach (var machine in machines) machine.SystemNode.Host.Created = machine;
        _reporters = [.. machines.Select(NewReporter)];
        All =
        [
            .. Enumerable.Range(1, Groups).Select(number => new PlacedGroup(
                new CreatedGroup(
                    PlacedProgram.Presume(new GroupId($"p{number}"), Kind), machines, SystemGroup.Observer.Found), this)),
        ];
        (Tolerance, Released) = (Rule("moves keep the fault tolerance"), Rule("only a journal that is not needed is deleted"));
        (Linearizable, Converges) = (Rule("calls are linearizable across moves"), Rule("the plan converges"));
    }

    public IReadOnlyList<PlacedGroup> All { get; }

    public PlacementRule Tolerance { get; }

    public PlacementRule Released { get; }

    public PlacementRule Linearizable { get; }

    public PlacementRule Converges { get; }

    public IEnumerable<KeyValuePair<string, long>> Examined =>
    [
        new(CreatedGroup.FormedOnce, All.Sum(group => group.Nodes.Formations)),
        .. new[] { Tolerance, Released, Linearizable, Converges }.Select(rule => KeyValuePair.Create(rule.Name, rule.Examined)),
        .. Enum.GetValues<MoveStage>().Select(stage => KeyValuePair.Create(CrashAt(stage), _crashes.GetValueOrDefault(stage))),
    ];

    IEnumerable<CreatedGroup> ICreatedGroups.All => All.Select(group => group.Nodes);

    private SimulatedGroup SystemGroup => _world.Groups[0];

    private bool HasFaults => _world.Loop.Now < _faultsEnd;

    public PlacedGroup this[GroupId id] => All.First(group => group.Name == id.Value);

    /// <summary>Returns the name under which the crashes after a step are counted.</summary>
    public static string CrashAt(MoveStage stage) => $"a move survives a crash when {stage.ToString().ToLowerInvariant()}";

    public ICatalogProcess StartIn(CatalogMachine machine, HostProcess process) => new SimulatedPlacement(this, machine, process);

    public bool MayLoseDisk(CreatedNode node) => this[node.Group.Entry.Id].MayLoseDisk(node);

    public Endpoint ReporterOf(NodeId node) => _reporters.First(reporter => reporter.Machine.Name == node.Value);

    public string ZoneOf(int machine) => _hasZones ? $"z{machine % Replicas}" : "";

    public long NextNumber() => ++_numbers;

    /// <summary>Returns for how long a process does nothing between two steps.</summary>
    public TimeSpan Hesitation() => HasFaults && _random.Chance(0.5) ? _random.Between(TimeSpan.Zero, 4 * Second) : TimeSpan.Zero;

    /// <summary>Sends a request again seconds later, as a planner would that was suspended and has been replaced.</summary>
    public void RepeatLate(Action send, ProcessTasks tasks)
    {
        for (var copy = 0; copy < 2 && HasFaults; copy++) tasks.Post(_random.Between(TimeSpan.Zero, 12 * Second), send);
    }

    /// <summary>A process has made a step of a move. It may crash within its next few messages.</summary>
    public void OnStage(MoveStage stage, SimulatedNode node)
    {
        var down = _random.Between(TimeSpan.Zero, 2 * Second);
        if (_world.Loop.Now + (2 * down) >= _faultsEnd || !_random.Chance(CrashAtStage) || node.Host.Process is not { } process)
            return;
        _world.Loop.Schedule(_random.Between(TimeSpan.Zero, Second / 100), () =>
        {
            if (process.IsDead) return;
            _crashes[stage] = _crashes.GetValueOrDefault(stage) + 1;
            SystemGroup.Observer.OnFault(new Fault(FaultKind.Crash, _world.Loop.Now, down, [node.Number], 0));
            node.Host.Crash($"crash at the step '{stage}' of a move");
            _world.Loop.Schedule(down, () => node.Host.Start("restart"));
        });
    }

    /// <summary>Sends commands and linearizable queries from a process, while the run has load.</summary>
    public async Task CallAsync(IReadOnlyList<IRaftClient> clients, ProcessTasks tasks)
    {
        while (_world.IsLoaded)
        {
            await tasks.PauseAsync(_random.Between(TimeSpan.Zero, Second)).ConfigureAwait(false);
            var number = _random.Next(All.Count);
            var (group, command, before) = (All[number], NextNumber(), All[number].Acknowledged);
            try
            {
                var answer = command % 3 == 0
                    ? (await clients[number].QueryAsync(default).ConfigureAwait(false)).Answer
                    : (await clients[number].ProposeAsync(BitConverter.GetBytes(command)).ConfigureAwait(false)).Result;
                var count = BitConverter.ToInt64(answer.Span);
                if (command % 3 != 0) group.OnAcknowledged(command, count);
                Linearizable.Require(count >= before, $"a call of group {group.Name} got {before}", $"a later one gets {count}");
            }
            catch (RaftClientException)
            {
                // The group has no leader, or this process is cut off.
            }
        }
    }

    public void Settle(FaultOptions faults)
    {
        var (end, since) = (_world.Loop.Now + Bound, _world.Loop.Now);
        for (var before = ""; _world.Loop.Now - since < Quiet; _world.RunUntil(_world.Loop.Now + (Second / 4)))
        {
            var catalog = CatalogCodec.Read(SystemGroup.Nodes.MaxBy(node => node.View.State.LastApplied)!.View.Machine!
                .Query(CatalogCodec.Json.Write(new CatalogQuery(After: 0))));
            var problem = new SettledPlacement(catalog, All, _hasZones).Problem();
            var versions = string.Join(' ', catalog.Entries.Select(entry => entry.Placement?.Version));
            if (problem is not null || versions != before) (since, before) = (_world.Loop.Now, versions);
            Converges.Require(
                _world.Loop.Now < end, "the faults have ended and the clients have stopped", problem ?? "moves go on");
        }
    }

    public void Dispose()
    {
        foreach (var node in All.SelectMany(group => group.Nodes.Nodes)) node.Dispose();
    }

    private static TimeSpan Second => TimeSpan.FromSeconds(1);

    private PlacementRule Rule(string name) => new(name, SystemGroup.Observer.Found);

    private Endpoint NewReporter(CatalogMachine machine)
    {
        Endpoint? own = null;
        return own = machine.NewEndpoint(
            () => new Receiver(own!, (_, planner) => ((SimulatedPlacement?)machine.Catalog)?.Report(planner, own!)));
    }
}

/// <summary>A property of placement, with how often it was examined.</summary>
internal sealed class PlacementRule(string name, Action<Violation> found)
{
    public string Name => name;

    public long Examined { get; private set; }

    public void Require(bool holds, string fact, string contradiction)
    {
        Examined++;
        if (!holds) found(new Violation(name, PlacedGroups.Source, fact, contradiction));
    }
}
