using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine with tasks while its node leads, such as ending leases. Unlike one that decides, it has no part in the
/// commands of clients before they are committed, so they cost nothing more. All members run on the turn of its actor.
/// </summary>
internal interface ILeadingStateMachine : IWaitingStateMachine
{
    /// <summary>Its leases and locks. The node gets this once, before the actor starts.</summary>
    ILeaseCounts Counts { get; }

    /// <summary>
    /// Returns whether a command, whose bytes may be invalid, adds a lease. It is called on the node's thread, so it must look
    /// only at the bytes.
    /// </summary>
    bool GrantsLease(ReadOnlyMemory<byte> command);

    /// <summary>
    /// Returns whether a query, whose bytes may be invalid, needs the leader tasks. It must be cheap. The state machine gets such
    /// a query only while they last, and only if a majority has confirmed the leader of their term after it arrived.
    /// </summary>
    bool IsForLeader(ReadOnlySpan<byte> query);

    /// <summary>This node leads, and has applied everything up to the first entry of its term.</summary>
    ILeaderTasks Lead(ILeaderTerm term);

    /// <summary>The leader tasks have their time from the term.</summary>
    void IWaitingStateMachine.Attach(IStateMachineTurns turns)
    {
    }

    /// <summary>The leader tasks have ended before.</summary>
    void IWaitingStateMachine.Detach()
    {
    }
}

/// <summary>The leader tasks of one term. What they remember is not replicated, and ends with the term.</summary>
internal interface ILeaderTasks
{
    /// <summary>Does what is due. Called after each batch of entries or queries.</summary>
    /// <returns>The log time at which it must be called again at the latest; null for none.</returns>
    TimeSpan? Continue();

    /// <summary>The term is over. The clients of unanswered queries turn to the next leader.</summary>
    void End();
}

/// <summary>The leader of one term, as its tasks see it.</summary>
internal interface ILeaderTerm
{
    /// <summary>The term.</summary>
    Term Term { get; }

    /// <summary>The log time now.</summary>
    TimeSpan LogTime { get; }

    /// <summary>The log time of the newest applied entry.</summary>
    TimeSpan RecordedTime { get; }

    /// <summary>The settings that concern the leader tasks.</summary>
    LeaderTaskLimits Limits { get; }

    /// <summary>Appends a command without a client, in this term or never. Only the end of the term loses it.</summary>
    void Append(ReadOnlyMemory<byte> command);
}

/// <summary>The settings of a leader that concern its tasks.</summary>
/// <param name="ClockDrift"><c>raft.max-clock-drift</c>.</param>
/// <param name="HeartbeatInterval"><c>raft.heartbeat-interval</c>.</param>
/// <param name="CheckpointInterval"><c>raft.timer-checkpoint-interval</c>.</param>
/// <param name="MaxEntryBytes">Maximum size of a command in bytes.</param>
internal sealed record LeaderTaskLimits(
    double ClockDrift, TimeSpan HeartbeatInterval, TimeSpan CheckpointInterval, int MaxEntryBytes);
