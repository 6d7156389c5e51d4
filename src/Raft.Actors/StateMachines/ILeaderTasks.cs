using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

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
/// <param name="TimeRecordInterval"><c>raft.timer-checkpoint-interval</c>.</param>
/// <param name="MaxEntryBytes">Maximum size of a command in bytes.</param>
internal sealed record LeaderTaskLimits(
    double ClockDrift, TimeSpan HeartbeatInterval, TimeSpan TimeRecordInterval, int MaxEntryBytes);
