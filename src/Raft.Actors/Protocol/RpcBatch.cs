namespace Raft.Actors.Protocol;

/// <summary>
/// RPCs of several groups, from one process to another. The receiver passes each of them on to its node of the group.
/// </summary>
/// <param name="Messages">The messages, each with its group.</param>
internal sealed record RpcBatch(IReadOnlyList<GroupMessage> Messages)
{
    /// <summary>Whether somebody waits for an answer. Answers to heartbeats alone may wait a moment for each other.</summary>
    public bool IsUrgent { get; init; }
}

/// <summary>A message to the receiving process's node of a group.</summary>
/// <param name="Group">The group.</param>
/// <param name="Message">The message.</param>
internal sealed record GroupMessage(GroupId Group, RaftRpc Message);
