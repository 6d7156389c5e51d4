namespace Raft.Actors.Protocol;

/// <summary>
/// RPCs of several groups, from one process to another. The receiver passes each of them on to its node of the group.
/// </summary>
/// <param name="Messages">The messages, each with its group.</param>
internal sealed record RpcBatch(IReadOnlyList<GroupMessage> Messages)
{
    /// <summary>Whether somebody waits for an answer. Answers to heartbeats alone may wait a moment for each other.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>Requests of the sender's clients, and replies to those of the receiver. Earlier releases ignore them.</summary>
    public IReadOnlyList<ClientMessage> ClientMessages { get; init; } = [];
}

/// <summary>A message to the receiving process's node of a group.</summary>
/// <param name="Group">The group.</param>
/// <param name="Message">The message.</param>
internal sealed record GroupMessage(GroupId Group, RaftRpc Message);

/// <summary>A message from a client to a node, or back.</summary>
/// <param name="From">Its sender.</param>
/// <param name="To">Its receiver.</param>
/// <param name="Message">The message.</param>
internal sealed record ClientMessage(ActorName From, ActorName To, object Message)
{
    /// <summary>Returns whether a type of message can travel in this way.</summary>
    public static bool Carries(Type type) =>
        type == typeof(Propose) || type == typeof(ClientQuery) || type == typeof(ClientReplies);
}

/// <summary>A top-level actor of a process.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Uid">Tells it from earlier actors of that name; 0 for any.</param>
internal readonly record struct ActorName(string Name, long Uid)
{
    /// <summary>What the names of clients begin with. By it a transport knows the actor as one of Raft's.</summary>
    public const string OfClients = "raft.client-";
}
