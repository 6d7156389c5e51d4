using Google.Protobuf;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Backups;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;
using Raft.Simulation.Moving;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Publishing;

/// <summary>
/// Topics in a service that begins with one group and is split into all groups of the run, while backups are restored. The
/// clients of the run only keep each group busy.
/// </summary>
/// <param name="program">The actors.</param>
internal sealed class ChannelWorkload(ActorProgram program) : ActorWorkload(program)
{
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(800);

    private ChannelWorkload _first = null!;
    private ChannelAudit _audit = null!;
    private ChannelCallers _callers = null!;
    private Growth _growth = null!;
    private Task _backups = Task.CompletedTask;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, .. _first._audit.Rules];

    /// <inheritdoc/>
    public override string? Unfinished => _first != this ? null
        : !_growth.IsSpread ? "the slots are not spread evenly"
        : !_backups.IsCompleted ? "no backup succeeds"
        : _callers.IsWaiting ? "a caller gets no answer"
        : FinalMachines.SelectMany(machine => machine.Store.Inboxes.KeysFrom("")).FirstOrDefault() is { } actor
            ? $"the inbox of {actor} is not empty"
        : base.Unfinished ?? (_callers.IsWatcherBehind(FinalMachines) ? "a watcher lacks events" : null);

    /// <summary>Deliveries go on failing and hanging, and each tiny batch of a backlog waits for one.</summary>
    internal override TimeSpan RecoveryTime => TimeSpan.FromMinutes(4);

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        if ((_first = (ChannelWorkload)group.World.Groups[0].Workload) != this) return;
        _audit = new ChannelAudit(Catalog, group);
        _callers = new ChannelCallers(_audit, group.Random("callers of topics"));
        _growth = new Growth(group.World, firstGroups: 1);
        _backups = new BackupOperator(group.World, Restore).RunAsync();
        Continue(group.Random("load of topics"));
    }

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random) => random.Next(2) == 0
        ? new Request(RequestType.Query, new ActorQuery { Slots = new Empty() }.ToByteArray(), "slots")
        : new Request(RequestType.Command, new ActorCommand(Catalog.NewCommand()) { Start = new Empty() }.ToByteArray(), "start");

    /// <inheritdoc/>
    public override NamedActors ActorsOf(HostProcess process) => base.ActorsOf(process) with
    {
        MaxGroups = Group.World.Groups.Count,
        SplitAtBytes = 0,
        SplitAfter = TimeSpan.Zero,
        MoveLimits = MoveLimits.Default with { Actors = 4 },
    };

    /// <inheritdoc/>
    public override IActorGroups GroupsOf(ActorProcess process) =>
        new PlacedActorGroups(process.Actors, process, _growth.NewSet(process));

    /// <inheritdoc/>
    public override void OnFaultsEnded() => _first._growth.HaveFaultsEnded = true;

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if ((_first._growth.Failure ?? _backups.Exception) is { } failure)
            throw new InvalidOperationException(failure.ToString(), failure);
        if (_first == this)
        {
            _audit.Check(FinalMachines, "at the end");
            _callers.Check(FinalMachines);
        }

        return _first.Group.Observer.Violation is { } found ? throw new ViolationException(found) : base.Verify(history);
    }

    /// <inheritdoc/>
    protected override int FirstGroupsOf(SimulatedWorld world) => 1;

    private void Restore(IReadOnlyList<ReadOnlyMemory<byte>> backup)
    {
        var options = new RestoreOptions(_ => { }, _ => { }, IsDrill: false) { HasLanes = true };
        var service = RestoredService.Of(Catalog, Group.World, backup, options);
        _audit.Check(
            [.. service.Groups.Select(group => group.Machine)],
            $"after a restore of the backup of {Group.Loop.Now.TotalSeconds:0.000} s");
    }

    private void Continue(SeededRandom random) => Group.Loop.Schedule(random.Between(TimeSpan.Zero, LongestPause), () =>
    {
        Continue(random);
        if (_growth.AnyProcess() is not { } process) return;
        if (Group.World.IsLoaded) _callers.Call(ProcessOf(process));
        _callers.Watch(ProcessOf(process));
    });
}
