using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Storage;
using Raft.Simulation.Backups;
using Raft.Simulation.Checks;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;
using Raft.Simulation.Moving;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Shelving;

/// <summary>
/// Shelves in a service that begins with one group and is split into all groups of the run. At the end, a backup from the middle
/// of the run is restored. The clients of the run only keep each group busy.
/// </summary>
/// <param name="program">The actors.</param>
internal sealed class ShelfWorkload(ActorProgram program) : ActorWorkload(program)
{
    public const string Source = "docs/design/search.md";

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(200);

    private readonly ShelfHistory _history = new();
    private readonly List<IReadOnlyList<ReadOnlyMemory<byte>>> _backups = [];
    private ShelfWorkload _first = null!;
    private WorkloadRule _indexes = null!;
    private WorkloadRule _rows = null!;
    private WorkloadRule _copies = null!;
    private ShelfCallers _callers = null!;
    private AlternatingBuilds _deploys = null!;
    private ShelfCopy _copy = null!;
    private Growth _growth = null!;
    private RestoredShelves? _restored;
    private Task _operator = Task.CompletedTask;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules =>
        [.. base.Rules, _first._indexes, _first._rows, _first._copies, _first._callers.Rule];

    /// <inheritdoc/>
    public override string? Unfinished => _first != this ? null
        : !_growth.IsSpread ? "the slots are not spread evenly"
        : !_operator.IsCompleted ? "no backup succeeds"
        : !IsProjected ? $"the projection differs from the states in {Difference}"
        : _backups.Count > 0 && _restored is not { IsProjected: true } ? "the projection differs from the restored states"
        : FinalMachines.Select(machine => machine.Store).Concat(_restored?.Stores ?? []).All(IsIndexed) ? null
        : "an index is not complete";

    private bool IsProjected => _copy.Rows.SequenceEqual(_history.Newest);

    private string Difference => string.Join(
        ", ", _copy.Rows.Except(_history.Newest).Concat(_history.Newest.Except(_copy.Rows)).Select(one => one.Name).Distinct())
        + $" at {FinalMachines[0].Store.Projections.Of("copy")}";

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        if ((_first = (ShelfWorkload)group.World.Groups[0].Workload) != this) return;
        _indexes = new WorkloadRule("indexes equal their recomputation", group, Source);
        _rows = new WorkloadRule("rows belong to their states", group, Source);
        _copies = new WorkloadRule("projections never go back", group, Source);
        _growth = new Growth(group.World, firstGroups: 1);
        _deploys = new AlternatingBuilds(group.World, group.World.Random("deploys of shelves"));
        (_callers, var random) = (new ShelfCallers(group, _history), group.Random("copy of the shelves"));
        _copy = new ShelfCopy(random, tellsVersion: random.Chance(0.5)) { HasFaults = true, OnReplaced = OnProjected };
        _operator = new BackupOperator(group.World, _backups.Add).RunAsync();
        Continue(random);
    }

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random) => random.Next(2) == 0
        ? new Request(RequestType.Query, new ActorQuery { Slots = new Empty() }.ToByteArray(), "slots")
        : new Request(RequestType.Command, new ActorCommand(Catalog.NewCommand()) { Start = new Empty() }.ToByteArray(), "start");

    /// <inheritdoc/>
    public override NamedActors ActorsOf(HostProcess process) => base.ActorsOf(process) with
    {
        Catalog = BuildOf(process).Catalog,
        Projections = BuildOf(process).Catalogs.Options.Projections,
        MaxGroups = Group.World.Groups.Count,
        SplitAtBytes = 0,
        SplitAfter = TimeSpan.Zero,
        MoveLimits = MoveLimits.Default with { Actors = 4 },
    };

    /// <inheritdoc/>
    public override IActorGroups GroupsOf(ActorProcess process) =>
        new PlacedActorGroups(process.Actors, process, _growth.NewSet(process));

    /// <inheritdoc/>
    public override void AddServices(IServiceCollection services, HostProcess? process)
    {
        if (process is not null) services.AddSingleton(process).AddSingleton(_copy);
    }

    /// <inheritdoc/>
    public override void OnApplied(NodeView node, CommandContext context, ReadOnlyMemory<byte> command, IStateMachine machine)
    {
        base.OnApplied(node, context, command, machine);
        if (ActorCommand.Parser.ParseFrom(command.Span).Start is null)
            _first.Check(MachineOf(machine).Store, $"{node} has applied entry {context.Index}");
    }

    /// <inheritdoc/>
    public override void OnFaultsEnded()
    {
        (_first._growth.HaveFaultsEnded, _first._copy.HasFaults) = (true, false);
        _first._deploys.OnFaultsEnded();
    }

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if ((_first._growth.Failure ?? _operator.Exception) is { } failure)
            throw new InvalidOperationException(failure.ToString(), failure);
        foreach (var store in _restored?.Stores ?? []) Check(store, "a backup is restored");
        return _first.Group.Observer.Violation is { } found ? throw new ViolationException(found) : base.Verify(history);
    }

    /// <inheritdoc/>
    protected override int FirstGroupsOf(SimulatedWorld world) => 1;

    /// <inheritdoc/>
    protected override bool IsExplained(Exception failure) =>
        failure is IOException or TimeoutException || base.IsExplained(failure);

    /// <inheritdoc/>
    protected override void OnCommitted(CommandContext context, ActorStateMachine machine)
    {
        var marks = new StoredShelves(machine.Store).Marks.ToDictionary(one => one.Name, one => (ShelfMark?)one.Mark);
        foreach (var name in ShelfHistory.Names)
        {
            if (machine.Store.Slots.Owners.OwnerOf(Catalog.SlotOf(ShelfBuild.Kind, name)) == Group.Number)
                _first._history.OnCommitted(name, marks.GetValueOrDefault(name));
        }
    }

    private static bool IsIndexed(ActorStore store) => ShelfBuild.Rows.Indexes.All
        .All(index => store.Actors.Indexes.SeenBy(ShelfBuild.Kind, index.Id) == store.Actors.CountOf(ShelfBuild.Kind));

    private ShelfBuild BuildOf(HostProcess process) => _deploys.IsFinal(process) ? ShelfBuild.Rows : ShelfBuild.Plain;

    private void Check(ActorStore store, string fact)
    {
        var shelves = new StoredShelves(store);
        if (shelves.ProblemOfRows() is var rows && !_rows.Holds(rows is null)) _rows.Violated(fact, rows!);
        else if (shelves.ProblemOfIndexes() is var index && !_indexes.Holds(index is null)) _indexes.Violated(fact, index!);
    }

    private void OnProjected(string name, ShelfMark former, ShelfMark next)
    {
        if (!_copies.Holds(_history.IsInOrder(name, former, next)))
            _copies.Violated($"the copy has {former} for {name}", $"a higher version brings {next}, which is older or wrong");
    }

    private void Continue(SeededRandom random) => Group.Loop.Schedule(random.Between(TimeSpan.Zero, LongestPause), () =>
    {
        Continue(random);
        if (_growth.AnyProcess() is not { } process) return;
        if (Group.World.IsLoaded) _growth.Run(process, () => _callers.CallAsync(ProcessOf(process), BuildOf(process)));
        else if (_restored is not { Process.IsDead: false } && _backups.Count > 0 && IsProjected)
            _restored = new RestoredShelves(Group.World, _backups[(_backups.Count - 1) / 2], ProcessOf(process), _copy);
    });
}
