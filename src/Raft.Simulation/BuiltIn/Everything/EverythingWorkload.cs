using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Raft.Simulation.Backups;
using Raft.Simulation.Banking;
using Raft.Simulation.Checks;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.Moving;

namespace Raft.Simulation.Everything;

/// <summary>The bank, while its slots move between placed groups and an operator takes backups of them.</summary>
/// <param name="program">The actors.</param>
internal sealed class EverythingWorkload(ActorProgram program) : SlotsWorkload(program), IRecoveredWorkload
{
    private const int MovedSlots = 1000;

    private static readonly TimeSpan BetweenSnapshots = TimeSpan.FromMilliseconds(300);

    private WorkloadRule _whole = null!;
    private WorkloadRule _late = null!;
    private BackupOperator _operator = null!;
    private Task _backups = Task.CompletedTask;
    private SimulatedNode _applier = null!;
    private string? _outdated;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, _whole, _late];

    /// <inheritdoc/>
    public override string? Unfinished =>
        base.Unfinished ?? (_backups.IsCompletedSuccessfully
            ? null
            : _backups.Exception?.Message ?? $"no backup succeeds ({_operator.Obstacle})");

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _whole = new WorkloadRule("backups have each slot once", group, "docs/design/slots.md");
        _late = new WorkloadRule("late requests move no slots", group, "docs/design/slots.md");
        if (group.Number > 0) return;
        _operator = new BackupOperator(group.World, OnBackup) { OnHeld = MoveSoon };
        _backups = _operator.RunAsync();
    }

    /// <inheritdoc/>
    public override void OnApplied(NodeView node, CommandContext context, ReadOnlyMemory<byte> command, IStateMachine machine)
    {
        _applier = Group.NodeOf(node.Id);
        if (node.State.Leader == node.Id && ActorCommand.Parser.ParseFrom(command.Span).Move?.Part is not null)
            Group.World.Crashes!.After(ProtocolStep.HandoffPartCopied, _applier);
        base.OnApplied(node, context, command, machine);
    }

    /// <summary>Moves slots to the last group. If that is this one, it will forget their arrival; else their departure.</summary>
    public async Task ChangeAsync(SimulatedGroup group, HostProcess process)
    {
        var source = group.Number % (group.World.Groups.Count - 1);
        if (!_late.Holds(await MoveAsync(process, source, isLate: true).ConfigureAwait(false) == 0))
            _late.Violated($"a request to group {source} was planned before its last move", "the group begins a handoff");
        await MoveAsync(process, source).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task ContinueAsync(SimulatedGroup group, HostProcess process)
    {
        Growth.OnRecovered();
        var last = group.World.Groups.Count - 1;
        var census = await SlotCensus.TakeAsync(Growth.StepsOf(process), last + 1, default).ConfigureAwait(false);
        var (own, theirs) = (SlotMap.Of(census.Groups[group.Number].Owners), SlotMap.Of(census.Groups[last].Owners));
        bool IsInBoth(int slot) => group.Number < last && own.OwnerOf(slot) == group.Number && theirs.OwnerOf(slot) == last;
        var names = Enumerable.Range(0, MovedSlots).Select(number => $"moved{number}");
        if (names.FirstOrDefault(name => IsInBoth(Catalog.SlotOf(nameof(Account), name))) is not { } moved) return;

        // A caller whose route is as outdated as the survivor.
        var command = Catalog.NewCommand();
        command.Call = new Call { Kind = nameof(Account), Name = moved, Type = "Unknown" };
        try
        {
            await process.ClientOf(group).ProposeAsync(command.ToByteArray()).ConfigureAwait(false);
            _outdated = $"group {group.Number} has answered a command for {moved}, which has moved to group {last}";
        }
        catch (RequestRefusedException)
        {
            // The caller is told to wait, or where the actor is.
        }
    }

    /// <inheritdoc/>
    public string? ProblemOf(SimulatedGroup group)
    {
        var newest = group.World.Groups.Select(each => each.Nodes.MaxBy(node => node.View.State.LastApplied)!.View.Machine!);
        return _outdated ?? ProblemOf(newest.Select(machine => MachineOf(((ObservedStateMachine)machine).Inner).Slots));
    }

    /// <inheritdoc/>
    protected override void OnSlotsChanged(GroupSlots before, GroupSlots after)
    {
        ProtocolStep? step = before.IsPrepared != after.IsPrepared ? ProtocolStep.SlotsPrepared
            : before.Moves != after.Moves ? ProtocolStep.HandoffBegun
            : before.Outgoing is not null && after.Outgoing is null ? ProtocolStep.HandoffFinished
            : before.IsPrepared && !Equals(before.Owners, after.Owners) ? ProtocolStep.SlotsArrived
            : null;
        if (step is { } made) Group.World.Crashes!.After(made, _applier);
    }

    /// <summary>Few backups meet a move of the mover, so later ones get a request of their own, which must be refused.</summary>
    private void MoveSoon() => Group.Loop.Schedule(BetweenSnapshots, () =>
    {
        if (Growth.IsSpread && Growth.AnyProcess() is { } process) process.Tasks.Post(() => _ = MoveAsync(process, source: 0));
    });

    /// <summary>Asks a group to give slots to the last one, and returns how many moves it has begun meanwhile.</summary>
    private async Task<long> MoveAsync(HostProcess process, int source, bool isLate = false)
    {
        var (steps, target) = (Growth.StepsOf(process), Group.World.Groups.Count - 1);
        var before = await steps.ReadAsync(source, default).ConfigureAwait(false);
        var begin = new BeginHandoff { Moves = before.Moves - (isLate ? 1 : 0), Target = target, Slots = MovedSlots };
        begin.TargetFormat = (await steps.ReadAsync(target, default).ConfigureAwait(false)).Format;
        var after = await steps.TakeAsync(source, before.Version, new MoveStep { Begin = begin }, GroupSlots.Parser, default)
            .ConfigureAwait(false);
        return after.Moves - before.Moves;
    }

    private void OnBackup(IReadOnlyList<ReadOnlyMemory<byte>> snapshots)
    {
        var problem = ProblemOf(snapshots.Select(SlotsIn));
        if (!_whole.Holds(problem is null)) _whole.Violated("a backup has succeeded", problem!);
    }

    private string? ProblemOf(IEnumerable<GroupSlots> groups) =>
        new SlotCensus(Catalog.Groups, [.. groups]) is { IsWhole: false } census
            ? $"not every slot has one owner: the groups have {string.Join(", ", census.Counts)} slots"
            : null;

    private GroupSlots SlotsIn(ReadOnlyMemory<byte> snapshot)
    {
        var machine = (ActorStateMachine)CreateStateMachine();
        new SnapshotReading((_, _) => { }, new ObservedStateMachine(Group, node: null, machine)).Read(snapshot, isLast: true);
        return machine.Slots;
    }
}
