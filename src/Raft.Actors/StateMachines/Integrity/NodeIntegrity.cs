using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Integrity;

/// <summary>What a node knows about the soundness of its state machine and of the other replicas.</summary>
internal sealed class NodeIntegrity : IStateMachineAlarms
{
    public NodeIntegrity(RaftSettings settings, IActionScheduler scheduler, ILoggingAdapter log)
    {
        var limits = new CallLimits(
            settings.NodeId,
            settings.Group,
            settings.ApplyTimeout,
            settings.ApplyMarkerFolder,
            CommandId.ParseList(settings.SkipCommands))
        {
            IsDebugged = () => settings.Attached.Debugging.IsOn,
        };
        Guards = new StateMachineGuards(
            new CallGuard(limits, scheduler, log),
            new ReplicaHashes(settings.ComparisonVersion),
            settings.ComparisonVersion == 0 ? TimeSpan.Zero : settings.StateCheckInterval)
        {
            LargeStateBytes = settings.StateStoreAfterBytes,
        };
        Comparison = new ReplicaComparison(settings.NodeId, Guards.Hashes, log);
    }

    /// <summary>What the state machine's actor gets.</summary>
    public StateMachineGuards Guards { get; }

    public ReplicaComparison Comparison { get; }

    /// <summary>Whether another node should lead, because this one answers wrongly or not at all.</summary>
    public bool IsUnfit => Comparison.HasDiverged || IsStuck;

    /// <inheritdoc/>
    public bool IsStuck => Guards.Calls.Alarm is not null;

    /// <inheritdoc/>
    public IEnumerable<(NodeId Node, LogIndex Index)> Differing =>
        Comparison.Differences.Select(difference => (difference.Node, difference.Index)).DistinctBy(found => found.Node);

    /// <summary>Adds the alarms and the skipped commands to the node's status.</summary>
    public NodeStatus AddTo(NodeStatus status) => status with
    {
        ApplyAlarm = Guards.Calls.Alarm,
        DivergenceAlarm = Comparison.Refusal is { } why ? $"{Comparison.Alarm ?? Verdicts.Headline} {why}" : Comparison.Alarm,
        HasDiverged = Comparison.HasDiverged,
        SkippedCommands = Guards.Hashes.Skipped,
    };
}
