using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Archives;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Writing;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Slots;
using Raft.Simulation.Backups;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Archiving;

/// <summary>Payments by messages and by awaited calls, while each process runs the archiver against a faulty store.</summary>
/// <param name="program">The actors.</param>
internal sealed class ArchiveWorkload(ActorProgram program) : ActorWorkload(program)
{
    private const int Payers = 5;
    private const int Payees = 3;

    private readonly HashSet<int> _awaited = [];
    private readonly Market _market = new(first: 0);
    private readonly MemoryBucket _objects = new();
    private ArchiveWorkload _first = null!;
    private RaftBackupOptions _options = null!;
    private ArchiveFaults _faults = null!;
    private ArchiveChecks _checks = null!;
    private OrderlyStop _stop = null!;
    private PaymentAudit _audit = null!;
    private SplittingService? _splits;
    private int _archiversPerProcess;
    private int _payments;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules =>
        [.. base.Rules, .. _first._checks.Rules, _first._stop.Rule, .. _first._audit.Rules];

    /// <inheritdoc/>
    public override string? Unfinished => Group.World.Callers.Any(caller => caller.IsWaiting) ? "a client still waits"
        : _first._splits is { IsFinished: false } ? "a split or a call is under way"
        : base.Unfinished is { } left ? left
        : Group.World.Hosts.Select(host => host.Process?.Archiving!.Warning).FirstOrDefault(one => one is not null) is { } warning
            ? warning
        : _first._checks.Points is [.., var newest] && newest.Parts[Group.Number].HasAllCommands ? null
        : "no point of the archive has all commands";

    /// <inheritdoc cref="BackupWorkload.RecoveryTime"/>
    internal override TimeSpan RecoveryTime => TimeSpan.FromMinutes(2);

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _first = (ArchiveWorkload)group.World.Groups[0].Workload;
        if (_first != this) return;

        var (world, random) = (group.World, group.Random("archive"));
        if (Catalog.Groups < world.Groups.Count) _splits = new SplittingService(world, ProcessOf);
        _options = new RaftBackupOptions
        {
            Every = TimeSpan.FromSeconds(random.Next(1, 5)),
            Keep = TimeSpan.FromSeconds(random.Next(1, 12)),
            Key = random.Chance(0.25) ? "the key of the backups in a simulation" : null,
        };
        _faults = new ArchiveFaults(random) { AreOver = world.Options.IsWithoutFaults };
        (_checks, _audit) = (new ArchiveChecks(world, _objects, _options), new PaymentAudit(group));
        _stop = new OrderlyStop(world, _checks);
        world.Loop.Schedule(random.Between(TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(30)), () =>
        {
            if (!_faults.AreOver) _stop.Begin();
        });

        // A deposed leader overlaps with the next one only briefly, and a small budget leads to gaps.
        (_archiversPerProcess, var budget) = (random.Chance(0.4) ? 2 : 1, random.Chance(0.4) ? 4 << 10 : 1 << 20);
        foreach (var host in world.Hosts)
            host.NewArchiving = () => new(_objects.Address) { FirstGroup = group.Settings.Group, Budget = new(budget) };
    }

    /// <summary>Payers await only those with higher numbers, so no two wait for each other.</summary>
    public override Request NextRequest(int client, Random random)
    {
        var (number, from, to, kind) = (++_first._payments, random.Next(Payers), $"{random.Next(Payees)}", random.Next(10));
        Request Of(ActorCall command) => _first._splits?.Pass(CallOf(command), Catalog.NewCommand()) ?? RequestOf(command);
        if (kind < 1 && _first._splits is null) return RequestOf(ActorCall.To<Payee, int>(to, new CountPayments()));
        if (kind < 5) return Of(ActorCall.To<Payer>($"{from}", new Send(number, to)));

        var via = from < Payers - 1 && random.Next(2) == 0 ? $"{random.Next(from + 1, Payers)}" : null;
        var work = TimeSpan.FromMilliseconds(random.Next(1, random.Next(10) == 0 ? 1500 : 100));
        var call = ActorCall.To<Payer>($"{from}", new Pay(number, to, via, work));
        _first._awaited.Add(number);
        return Of(call);
    }

    /// <inheritdoc/>
    public override void AddServices(IServiceCollection services, HostProcess? process) =>
        services.AddSingleton(_ => _first._market);

    /// <inheritdoc/>
    public override void OnFaultsEnded()
    {
        _first._faults.AreOver = true;
        _first._splits?.Growth.HaveFaultsEnded = true;
    }

    /// <inheritdoc/>
    public override NamedActors ActorsOf(HostProcess process) => _splits is null
        ? base.ActorsOf(process)
        : base.ActorsOf(process) with { MaxGroups = Group.World.Groups.Count, SplitAtBytes = 0, SplitAfter = TimeSpan.Zero };

    /// <inheritdoc/>
    public override IActorGroups GroupsOf(ActorProcess process) =>
        _splits is null ? base.GroupsOf(process) : new PlacedActorGroups(process.Actors, process, _splits.Growth.NewSet(process));

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if (_first != this) return base.Verify(history);
        if (_splits?.Growth.Failure is { } failure) throw new InvalidOperationException(failure.ToString(), failure);
        _checks.Examine(rereads: true);
        _audit.Check(Catalog, FinalMachines, "at the end", isChecked: _ => true);
        foreach (var point in _checks.Points) Restore(point);
        return Group.Observer.Violation is { } found ? throw new ViolationException(found) : base.Verify(history);
    }

    /// <inheritdoc/>
    protected override void OnCommitted(CommandContext context, ActorStateMachine machine) =>
        _first._audit.OnCommitted(Catalog, machine);

    /// <inheritdoc/>
    protected override int FirstGroupsOf(SimulatedWorld world) => world.Random("splits").Chance(0.3) ? 1 : world.Groups.Count;

    /// <inheritdoc/>
    protected override void Start(ActorProcess process)
    {
        base.Start(process);
        var service = new ArchivingProcess(Group.World, process.Process, _faults, () => _checks.ReadClock(_faults));
        var store = new FaultyStore(_objects, _faults, Group.Loop, process.Process.Tasks);
        var bucket = new Bucket(store, _options.Key, service.PauseAsync);
        process.Run(() => new ArchiveWatch(service, bucket, _options, new BackupMemory(folder: null)).RunAsync(process.Stopping));
        for (var i = 0; i < _archiversPerProcess; i++)
        {
            var archiver = new Archiver(service, bucket, _options);
            _stop.OnStarted(process, archiver);
            process.Run(async () =>
            {
                await service.PauseAsync(_faults.Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1)), process.Stopping)
                    .ConfigureAwait(false);
                await archiver.RunAsync(process.Stopping).ConfigureAwait(false);
            });
        }
    }

    /// <summary>The outboxes are not restored, so only the awaited payments are checked.</summary>
    private void Restore(RestoredPoint point)
    {
        ActorStateMachine[] machines = [.. point.Parts.Select(part => MachineOf(part.ToMachine()))];

        // An actor that is moving has its state in no group.
        if (_splits is not null && !new SlotCensus(Catalog.Groups, [.. machines.Select(one => one.Slots)]).IsWhole) return;
        if (machines.Any(one => one.Store.Records.OpenCount > 0))
            machines = [.. RestoredService.Of(Catalog, machines).Groups.Select(one => one.Machine)];
        _audit.Check(Catalog, machines, $"after a restore of {point}", _awaited.Contains);
    }
}
