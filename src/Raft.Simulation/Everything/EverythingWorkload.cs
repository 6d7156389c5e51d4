using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Raft.Simulation.Backups;
using Raft.Simulation.Checks;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.Moving;

namespace Raft.Simulation.Everything;

/// <summary>The bank, while its slots move between placed groups and an operator takes backups of them.</summary>
/// <param name="program">The actors.</param>
internal sealed class EverythingWorkload(ActorProgram program) : SlotsWorkload(program), IRecoveredWorkload
{
    private const int LostSlots = 1000;

    private WorkloadRule _whole = null!;
    private WorkloadRule _late = null!;
    private Task _backups = Task.CompletedTask;
    private SimulatedNode _applier = null!;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, _whole, _late];

    /// <inheritdoc/>
    public override string? Unfinished =>
        base.Unfinished ?? (_backups.IsCompletedSuccessfully ? null : _backups.Exception?.Message ?? "no backup succeeds");

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _whole = new WorkloadRule("backups have each slot once", group, "docs/design/slots.md");
        _late = new WorkloadRule("late requests move no slots", group, "docs/design/slots.md");
        if (group.Number == 0) _backups = new BackupOperator(group.World, OnBackup).RunAsync();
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
        var (steps, target) = (Growth.StepsOf(process), group.World.Groups.Count - 1);
        var source = group.Number % target;
        var slots = await steps.ReadAsync(source, default).ConfigureAwait(false);
        var begin = new BeginHandoff { Moves = slots.Moves - 1, Target = target, Slots = LostSlots };
        begin.TargetFormat = (await steps.ReadAsync(target, default).ConfigureAwait(false)).Format;
        Task<GroupSlots> SendAsync() =>
            steps.TakeAsync(source, slots.Version, new() { Begin = begin }, GroupSlots.Parser, default);
        if (!_late.Holds((await SendAsync().ConfigureAwait(false)).Moves == slots.Moves))
            _late.Violated($"group {source} has begun {slots.Moves} moves", "it obeys a request from before the last one");
        begin.Moves++;
        await SendAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task ContinueAsync(SimulatedGroup group, HostProcess process)
    {
        Growth.OnRecovered();
        return Growth.StepsOf(process).ReadAsync(group.Number, default);
    }

    /// <inheritdoc/>
    public string? ProblemOf(SimulatedGroup group)
    {
        var newest = group.World.Groups.Select(each => each.Nodes.MaxBy(node => node.View.State.LastApplied)!.View.Machine!);
        return ProblemOf(newest.Select(machine => ActorsOf(((ObservedStateMachine)machine).Inner).Slots));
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
