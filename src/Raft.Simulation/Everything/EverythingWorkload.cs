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
internal sealed class EverythingWorkload(ActorProgram program) : SlotsWorkload(program)
{
    private WorkloadRule _whole = null!;
    private Task _backups = Task.CompletedTask;
    private SimulatedNode _applier = null!;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, _whole];

    /// <inheritdoc/>
    public override string? Unfinished =>
        base.Unfinished ?? (_backups.IsCompletedSuccessfully ? null : _backups.Exception?.Message ?? "no backup succeeds");

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        _whole = new WorkloadRule("backups have each slot once", group, "docs/design/slots.md");
        if (group.Number == 0) _backups = new BackupOperator(group.World, OnBackup).RunAsync();
    }

    /// <inheritdoc/>
    public override void OnApplied(NodeView node, CommandContext context, ReadOnlyMemory<byte> command, IStateMachine machine)
    {
        _applier = Group.NodeOf(node.Id);
        if (node.State.Leader == node.Id && ActorCommand.Parser.ParseFrom(command.Span).Move?.Part is not null)
            Group.World.Crashes!.After(ProtocolStep.SlotDataCopied, _applier);
        base.OnApplied(node, context, command, machine);
    }

    /// <inheritdoc/>
    protected override void OnSlotsChanged(GroupSlots before, GroupSlots after)
    {
        ProtocolStep? step = before.IsPrepared != after.IsPrepared ? ProtocolStep.SlotsPrepared
            : before.Moves != after.Moves ? ProtocolStep.SlotsCut
            : before.Outgoing is not null && after.Outgoing is null ? ProtocolStep.SlotMoveFinished
            : before.IsPrepared && !Equals(before.Owners, after.Owners) ? ProtocolStep.SlotsArrived
            : null;
        if (step is { } made) Group.World.Crashes!.After(made, _applier);
    }

    private void OnBackup(IReadOnlyList<ReadOnlyMemory<byte>> snapshots)
    {
        var census = new SlotCensus(Catalog.Groups, [.. snapshots.Select(SlotsIn)]);
        if (!_whole.Holds(census.IsWhole))
            _whole.Violated("a backup has succeeded", $"its groups have {string.Join(", ", census.Counts)} slots");
    }

    private GroupSlots SlotsIn(ReadOnlyMemory<byte> snapshot)
    {
        var machine = (ActorStateMachine)CreateStateMachine();
        new SnapshotReading((_, _) => { }, new ObservedStateMachine(Group, node: null, machine)).Read(snapshot, isLast: true);
        return machine.Slots;
    }
}
