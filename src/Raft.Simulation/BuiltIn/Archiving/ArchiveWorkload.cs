using Google.Protobuf;
using Raft.Actors.Archives;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Writing;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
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
    public const string Open = "points know their open commands";

    private const int Payers = 5;
    private const int Payees = 3;

    private readonly List<(int Number, string Payer, ByteString Message)> _awaited = [];
    private readonly MemoryBucket _objects = new();
    private ArchiveWorkload _first = null!;
    private RaftBackupOptions _options = null!;
    private ArchiveFaults _faults = null!;
    private ArchiveChecks _checks = null!;
    private WorkloadRule _open = null!;
    private SplittingService? _splits;
    private int _archiversPerProcess;
    private int _payments;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, .. _first._checks.Rules, _first._open];

    /// <inheritdoc/>
    public override string? Unfinished => Group.World.Callers.Any(caller => caller.IsWaiting) ? "a client still waits"
        : _first._splits is { IsFinished: false } ? "a split or a call is under way"
        : _first._checks.Points is [.., var newest] && newest.Parts[Group.Number].HasAllCommands ? null
        : "no point of the archive has all commands";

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
        (_checks, _open) = (new ArchiveChecks(world, _objects, _options), new WorkloadRule(Open, group, ArchiveChecks.Source));

        // A deposed leader overlaps with the next one only briefly, and a small budget leads to gaps.
        (_archiversPerProcess, var budget) = (random.Chance(0.4) ? 2 : 1, random.Chance(0.4) ? 4 << 10 : 1 << 20);
        foreach (var host in world.Hosts)
            host.NewArchiving = () => new NodeArchiving(_objects.Address, budget) { FirstGroup = group.Settings.Group };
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
        _first._awaited.Add((number, $"{from}", CallOf(call).Message));
        return Of(call);
    }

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
        var final = new ActorStates(Catalog, FinalMachines).Of<Payer, Ledger>();
        foreach (var point in _checks.Points) CheckOpenCommands(point, final);
        return Group.Observer.Violation is { } found ? throw new ViolationException(found) : base.Verify(history);
    }

    /// <inheritdoc/>
    protected override int FirstGroupsOf(SimulatedWorld world) => world.Random("splits").Chance(0.3) ? 1 : world.Groups.Count;

    /// <inheritdoc/>
    protected override void Start(ActorProcess process)
    {
        base.Start(process);
        var service = new ArchivingProcess(Group.World, process.Process, _faults, _checks.ReadClock);
        var store = new FaultyStore(_objects, _faults, Group.Loop, process.Process.Tasks);
        for (var i = 0; i < _archiversPerProcess; i++)
        {
            process.Run(async () =>
            {
                await service.PauseAsync(_faults.Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1)), process.Stopping)
                    .ConfigureAwait(false);
                await new Archiver(service, new Bucket(store, _options.Key, service.PauseAsync), _options)
                    .RunAsync(process.Stopping).ConfigureAwait(false);
            });
        }
    }

    /// <summary>Faults can leave a payment half done for good, but a restore must not.</summary>
    private void CheckOpenCommands(RestoredPoint point, IReadOnlyDictionary<string, Ledger> final)
    {
        ActorStateMachine[] machines = [.. point.Parts.Select(part => MachineOf(part.ToMachine()))];

        // An actor that is moving has its state in no group.
        if (_splits is not null && !new SlotCensus(Catalog.Groups, [.. machines.Select(one => one.Slots)]).IsWhole) return;
        var states = new ActorStates(Catalog, machines);
        var payers = states.Of<Payer, Ledger>();
        var taken = states.Of<Payee, Ledger>().Values.SelectMany(ledger => ledger.Payments).ToHashSet();
        var open = machines.SelectMany(machine => machine.Store.Calls.Open.All).Where(one => !one.Command.IsEmpty)
            .Select(one => ActorCommand.Parser.ParseFrom(one.Command).Call.Message).ToHashSet();
        foreach (var (number, payer, message) in _awaited.Where(payment => taken.Contains(payment.Number)))
        {
            bool IsDoneIn(IReadOnlyDictionary<string, Ledger> all) =>
                all.GetValueOrDefault(payer)?.Payments.Contains(number) == true;
            if (!IsDoneIn(final) || _open.Holds(IsDoneIn(payers) != open.Contains(message))) continue;
            _open.Violated(
                $"payment {number} is {(IsDoneIn(payers) ? "finished" : "half done")} in {point}",
                $"its command is {(open.Contains(message) ? "still" : "not")} open there");
        }
    }
}
