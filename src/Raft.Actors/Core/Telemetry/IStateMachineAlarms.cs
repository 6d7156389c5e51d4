using Raft.Actors.Protocol;

namespace Raft.Actors.Telemetry;

/// <summary>The alarms about a node's state machine. Any thread reads them: they can change while the node is idle.</summary>
internal interface IStateMachineAlarms
{
    /// <summary>Whether a call of the state machine has not returned within <c>raft.apply-timeout</c>.</summary>
    bool IsStuck { get; }

    /// <summary>The members whose replicas differ, and the index at which that was first seen.</summary>
    IEnumerable<(NodeId Node, LogIndex Index)> Differing { get; }
}
