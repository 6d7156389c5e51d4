using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Slots;
using Raft.Simulation.Banking;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;
using Raft.Simulation.News;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Moving;

/// <summary>
/// The bank in a service that begins with one group and is split into all groups of the run. Its callers, subscribers and
/// messages use the real client in the processes of the nodes; the clients of the run only keep each group busy.
/// </summary>
/// <param name="program">The actors.</param>
internal class SlotsWorkload(ActorProgram program) : BankWorkload(program)
{
    private const double Keyed = 0.2;

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(200);
    private static readonly MoveLimits Limits = MoveLimits.Default with { Actors = 2 };

    private readonly Dictionary<int, SlotMap> _owners = [];
    private readonly List<(INumbered Command, OperationOutcome Outcome)> _failed = [];
    private readonly List<Watch> _watches = [];
    private readonly List<Func<HostProcess, Task>> _repetitions = [];
    private SlotsWorkload _first = null!;
    private Growth _growth = null!;
    private SeededRandom _random = null!;
    private WorkloadRule _owner = null!;
    private WorkloadRule _reads = null!;
    private GroupSlots _slots = new();

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, _owner, _reads];

    /// <inheritdoc/>
    public override string? Unfinished => _first != this ? null
        : !_growth.IsSpread ? "the slots are not spread evenly"
        : _watches.Find(watch => watch.Count < Audit.EventsOf(watch.Key).Count) is { } behind
            ? $"the subscriber of {behind.Key} lacks events"
        : base.Unfinished;

    protected Growth Growth => _growth;

    /// <inheritdoc/>
    protected override bool HasSubscribers => false;

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _first = (SlotsWorkload)group.World.Groups[0].Workload;
        _growth = _first._growth ?? new Growth(group.World, Catalog.Groups);
        _owner = _first._owner ?? new WorkloadRule("each actor has one owner", group);
        _reads = _first._reads ?? new WorkloadRule("reads are linearizable across moves", group);
        if (_first != this) return;
        _random = group.Random("callers of the bank");
        _watches.AddRange([new(nameof(Account), Account.NameOf(_random.Next(6))), new(nameof(Card), Card.Names[0])]);
        Continue();
    }

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random) => random.Next(2) == 0
        ? new Request(RequestType.Query, new ActorQuery { Slots = new Empty() }.ToByteArray(), "slots")
        : new Request(RequestType.Command, new ActorCommand(Catalog.NewCommand()) { Start = new Empty() }.ToByteArray(), "start");

    /// <summary>A run splits as soon as it has further processes, and never for the size of its state.</summary>
    public override NamedActors ActorsOf(HostProcess process) => base.ActorsOf(process) with
    {
        MaxGroups = Group.World.Groups.Count,
        SplitAtBytes = 0,
        SplitAfter = TimeSpan.Zero,
        MoveLimits = Group.World.Options.HasStores ? Limits with { IndexedActors = 3 } : Limits,
    };

    /// <inheritdoc/>
    public override IActorGroups GroupsOf(ActorProcess process) =>
        new PlacedActorGroups(process.Actors, process, _growth.NewSet(process));
    /// <inheritdoc/>
    public override void OnFaultsEnded()
    {
        base.OnFaultsEnded();
        _growth.HaveFaultsEnded = true;
    }

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if (_growth.Failure is { } failure) throw new InvalidOperationException(failure.ToString(), failure);
        foreach (var (command, outcome) in _failed) Audit.OnNotSucceeded(command, outcome);
        GroupSlots[] all = [.. Group.World.Groups.Select(group => ((SlotsWorkload)group.Workload)._slots)];
        if (!_owner.Holds(new SlotCensus(Catalog.Groups, all).IsWhole))
            _owner.Violated("all moves have ended", "not every slot is in exactly one group");
        return base.Verify(history);
    }

    /// <inheritdoc/>
    protected override int FirstGroupsOf(SimulatedWorld world) => 1;

    /// <inheritdoc/>
    protected override void OnCommitted(CommandContext context, ActorStateMachine machine)
    {
        base.OnCommitted(context, machine);
        if (!_slots.Equals(machine.Slots)) OnSlotsChanged(_slots, machine.Slots);
        var own = _first._owners[Group.Number] = SlotMap.Of((_slots = machine.Slots).Owners);
        foreach (var (key, _) in machine.Actors)
        {
            var slot = Catalog.SlotOf(ActorKey.Parse(key).Kind, ActorKey.Parse(key).Name);
            var owners = _first._owners.Count(group => group.Value.OwnerOf(slot) == group.Key);
            if (!_owner.Holds(owners == 1 && own.OwnerOf(slot) == Group.Number))
                _owner.Violated($"group {Group.Number} has {key}", $"{owners} groups own its slot, or that one does not");
        }
    }

    /// <summary>A step of a move is committed.</summary>
    protected virtual void OnSlotsChanged(GroupSlots before, GroupSlots after) => _growth.OnStep(Group);

    private ActorClient ClientOf(HostProcess process) => ProcessOf(process).Client;

    private void Continue() => Group.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestPause), () =>
    {
        if (_growth.AnyProcess() is { } process)
        {
            if (Group.World.IsLoaded) _growth.Run(process, () => CallAsync(process));
            foreach (var watch in _watches.Where(watch => watch.Process is not { IsDead: false }))
                _growth.Run(watch.Process = process, () => WatchAsync(watch, process));
        }

        Continue();
    });

    /// <summary>
    /// A command with a key is sent again later, from any process, unless the run forgets keys early. Once it has succeeded,
    /// another user tries its key, too.
    /// </summary>
    private Task CallAsync(HostProcess process)
    {
        if (_repetitions.Count > 0 && _random.Chance(Keyed)) return _repetitions[_random.Next(_repetitions.Count)](process);
        var next = NextCall(_random);
        var call = CallOf(next);
        if (Press.Has(next)) return TryAsync(process, call, key: null);
        if (next.Message is not INumbered command) return ReadAsync(process, call);
        Audit.OnInvoked(command);
        var keepsKeys = Group.Settings is
        {
            IdempotencyKeyLifetime.TotalMinutes: > 10, SessionTimeout.TotalMinutes: > 10, MaxSessions: > 1000,
        };
        if (!keepsKeys || command is Shred || !_random.Chance(Keyed)) return SendAsync(process, call, command, key: null);
        var key = new IdempotencyKey($"k{command.Number}") { Owner = "ann" };
        _repetitions.Add(from => SendAsync(from, call.Clone(), command, key));
        return _repetitions[^1](process);
    }

    private async Task TryAsync(HostProcess process, Call call, IdempotencyKey? key)
    {
        try
        {
            await ClientOf(process).CallAsync(call, key, consistency: null, default).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or ActorFailedException or ActorRefusedException)
        {
            // The states show at the end whether it has done all or nothing.
        }
    }

    private async Task SendAsync(HostProcess process, Call call, INumbered command, IdempotencyKey? key)
    {
        try
        {
            var result = await ClientOf(process).CallAsync(call, key, consistency: null, default).ConfigureAwait(false);
            if (command is not Shred) Audit.OnSucceeded(command, StampOf(result));
            if (key is { } used) await TryAsync(process, call.Clone(), used.OwnedBy("bob")).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ActorRefusedException or ActorFailedException)
        {
            Audit.OnRefused(e.Message);
            _failed.Add((command, OperationOutcome.Done));
        }
        catch (RaftClientException e)
        {
            if (key is null && e is not OutcomeUnknownException) _failed.Add((command, OperationOutcome.NotDone));
        }
    }

    private async Task ReadAsync(HostProcess process, Call call)
    {
        var key = ActorKey.Of(call.Kind, call.Name);
        var since = Audit.StampsOf(key).Count - 1;
        try
        {
            var consistency = _random.Chance(0.5) ? ReadConsistency.Linearizable : ReadConsistency.Follower;
            var stamp = StampOf(await ClientOf(process).CallAsync(call, key: null, consistency, default).ConfigureAwait(false));
            if (!_reads.Holds(Audit.StampsOf(key).Skip(since).Contains(stamp)))
                _reads.Violated($"{key} had the stamp {Audit.StampsOf(key)[since]} before a query", $"that has seen {stamp}");
        }
        catch (Exception e) when (e is RaftClientException or ActorFailedException or ActorRefusedException)
        {
            // A fault was in the way, or the group is not upgraded.
        }
    }

    private async Task WatchAsync(Watch watch, HostProcess process)
    {
        var events = watch.Kind == nameof(Card)
            ? ClientOf(process).WatchAsync<Card, Step>(watch.Name, watch.Position, default)
            : ClientOf(process).WatchAsync<Account, Step>(watch.Name, watch.Position, default);
        try
        {
            await foreach (var next in events.ConfigureAwait(false))
            {
                Audit.OnEvent(watch.Key, watch.Count++, next.Event);
                watch.Position = next.Position;
            }
        }
        catch (EventsLostException)
        {
            Audit.OnEventsLost(watch.Key);
        }
    }

    private int StampOf(ReadOnlyMemory<byte> result) => Catalog.Codec.Read<Receipt>(new ReadOnlySequence<byte>(result)).Stamp;

    /// <summary>A subscriber, which goes on in another process when its own has died.</summary>
    private sealed record Watch(string Kind, string Name)
    {
        public string Key => ActorKey.Of(Kind, Name);

        public EventPosition Position { get; set; } = EventPosition.Oldest;

        public int Count { get; set; }

        public HostProcess? Process { get; set; }
    }
}
