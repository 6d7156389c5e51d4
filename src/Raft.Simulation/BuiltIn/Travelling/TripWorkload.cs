using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Backups;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;
using Raft.Simulation.Moving;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Travelling;

/// <summary>
/// Workflows in a service that begins with one group and is split into all groups of the run, while a faulty build comes and goes
/// and backups are restored. The clients of the run only keep each group busy.
/// </summary>
/// <param name="program">The actors.</param>
internal sealed class TripWorkload(ActorProgram program) : ActorWorkload(program)
{
    /// <summary>The build without mistakes, which a restored service has too.</summary>
    public const uint FinalBuild = 0;

    private const uint FaultyBuild = 1;

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The newest state machine of each process for this group.</summary>
    private readonly Dictionary<HostProcess, ActorStateMachine> _replicas = [];
    private TripWorkload _first = null!;
    private TripAudit _audit = null!;
    private Provider _provider = null!;
    private TripCallers _callers = null!;
    private AlternatingBuilds _builds = null!;
    private Growth _growth = null!;
    private Task _backups = Task.CompletedTask;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, .. _first._audit.Rules.All];

    /// <inheritdoc/>
    public override string? Unfinished => _first != this ? null
        : !_growth.IsSpread ? "the slots are not spread evenly"
        : !_backups.IsCompleted ? "no backup succeeds"
        : _audit.Open.LastOrDefault() is { } open ? $"{open.Id} stays {open.Stored}"
        : _callers.IsWaiting ? "a caller does not learn that its workflow has ended"
        : base.Unfinished ?? (FinalMachines.Any(machine => machine.Store.Calls.KeptCount > 0 || machine.Store.Records.All.Any())
            ? "an actor keeps an answer or a record for a workflow that has ended"
            : null);

    /// <summary>An attempt that was interrupted four times is repeated after three minutes.</summary>
    internal override TimeSpan RecoveryTime => TimeSpan.FromMinutes(4);

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        if ((_first = (TripWorkload)group.World.Groups[0].Workload) != this) return;
        _audit = new TripAudit(new TripRules(group), new Planner(group.Random("plans of trips")));
        _provider = new Provider(_audit.Rules, group.Random("provider of trips")) { HasFaults = true };
        _callers = new TripCallers(_audit, group.Random("callers of trips"));
        _growth = new Growth(group.World, firstGroups: 1);
        _builds = new AlternatingBuilds(group.World, group.Random("deploys of trips"));
        var restored = new RestoredTrips(Catalog, group.World, _audit, _provider);
        _backups = new BackupOperator(group.World, backup =>
        {
            if (_audit.Open.Any()) restored.Check(backup);
        }).RunAsync();
        Continue(group.Random("load of trips"));
    }

    /// <inheritdoc/>
    public override IStateMachine CreateStateMachine(NodeMachine node) =>
        _replicas[node.Host.Process!] = (ActorStateMachine)base.CreateStateMachine(node);

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random) => random.Next(2) == 0
        ? new Request(RequestType.Query, new ActorQuery { Slots = new Empty() }.ToByteArray(), "slots")
        : new Request(RequestType.Command, new ActorCommand(Catalog.NewCommand()) { Start = new Empty() }.ToByteArray(), "start");

    /// <inheritdoc/>
    public override NamedActors ActorsOf(HostProcess process)
    {
        var actors = base.ActorsOf(process);
        return actors with
        {
            Workflows = actors.Workflows with
            {
                Build = _builds.IsFinal(process) ? FinalBuild : FaultyBuild,
                Window = 2 + (process.Number % 3),
                MaxPerName = 2 + (process.Number % 5),
            },
            MaxGroups = Group.World.Groups.Count,
            SplitAtBytes = 0,
            SplitAfter = TimeSpan.Zero,
            MoveLimits = MoveLimits.Default with { Actors = 4 },
        };
    }

    /// <inheritdoc/>
    public override IActorGroups GroupsOf(ActorProcess process) =>
        new PlacedActorGroups(process.Actors, process, _growth.NewSet(process));

    /// <inheritdoc/>
    public override void AddServices(IServiceCollection services, HostProcess? process)
    {
        if (process is null) return;
        services.AddSingleton(_provider)
            .AddSingleton(new Agency(_audit, IsFaulty: !_builds.IsFinal(process), (id, key) => OnStep(process, id, key)));
    }

    /// <inheritdoc/>
    public override void OnFaultsEnded()
    {
        (_first._growth.HaveFaultsEnded, _first._provider.HasFaults) = (true, false);
        _first._builds.OnFaultsEnded();
    }

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if ((_first._growth.Failure ?? _backups.Exception) is { } failure)
            throw new InvalidOperationException(failure.ToString(), failure);
        if (_first == this)
        {
            _audit.CheckAcknowledged();
            _audit.CheckEnds(Catalog, FinalMachines, _provider, "at the end");
        }

        return _first.Group.Observer.Violation is { } found ? throw new ViolationException(found) : base.Verify(history);
    }

    /// <inheritdoc/>
    protected override int FirstGroupsOf(SimulatedWorld world) => 1;

    /// <inheritdoc/>
    protected override bool IsExplained(Exception failure) => failure is IOException || base.IsExplained(failure);

    /// <inheritdoc/>
    protected override void OnCommitted(CommandContext context, ActorStateMachine machine)
    {
        var audit = _first._audit;
        foreach (var (id, record) in StoredTrip.In(machine.Store).Where(trip => Owns(machine, trip.Id)))
        {
            if (!audit.Courses.TryGetValue(id, out var course)) audit.Courses.Add(id, course = new Course(id, audit.Rules));
            course.OnCommitted(machine.Store, record, (Group.Number, context.Term.Value));
        }
    }

    private bool Owns(ActorStateMachine machine, string id) =>
        machine.Store.Slots.Owners.OwnerOf(Catalog.SlotOf(nameof(Trip), id)) == Group.Number;

    private bool Leads(HostProcess process, string id) =>
        _replicas.GetValueOrDefault(process) is { Running: not null } machine && Owns(machine, id);

    private void OnStep(HostProcess process, string id, string key)
    {
        if (_audit.Courses.TryGetValue(id, out var course)) course.OnStep(key);
        else _audit.Rules.Commits.Violated($"the start of {id} is not committed", "one of its steps begins");
        _audit.Rules.Leaders.Require(
            Group.World.Groups.Any(group => ((TripWorkload)group.Workload).Leads(process, id)),
            $"{process.Machines[0]} knows that it does not lead the group of {id}",
            "it begins one of its steps");
    }

    /// <summary>A trip waits for dates, and a leader whose clock had jumped may have set them hours ahead.</summary>
    private void CatchUpWithJumps()
    {
        var latest = DateTimeOffset.FromUnixTimeMilliseconds(
            _audit.Open.SelectMany(course => course.Stored.History).Select(entry => entry.At).DefaultIfEmpty().Max());
        foreach (var process in Group.World.Hosts.Select(host => host.Process).OfType<HostProcess>())
        {
            var lead = latest - (VirtualScheduler.Epoch + process.Clock(Group.Loop.Now) + process.WallClockError);
            if (lead > TimeSpan.FromMinutes(1)) process.WallClockError += lead;
        }
    }

    private void Continue(SeededRandom random) => Group.Loop.Schedule(random.Between(TimeSpan.Zero, LongestPause), () =>
    {
        Continue(random);
        if (_growth.HaveFaultsEnded) CatchUpWithJumps();
        if (_growth.AnyProcess() is not { } process) return;
        if (Group.World.IsLoaded) _callers.Order(ProcessOf(process));
        _callers.Resume(ProcessOf(process));
    });
}
