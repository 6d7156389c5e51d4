using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// A node of another process. Messages between nodes reach it together with those of other groups, if its process can receive
/// them in this way; all other messages go directly.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="group">The node's group.</param>
/// <param name="process">The way to its process.</param>
/// <param name="isUrgent">Whether the messages must not wait for others.</param>
internal sealed class BatchingRef(IActorRef node, GroupId group, RpcBatcher process, bool isUrgent) : MinimalActorRef
{
    /// <inheritdoc/>
    public override ActorPath Path => node.Path;

    /// <inheritdoc/>
    public override IActorRefProvider Provider => ((IInternalActorRef)node).Provider;

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is RaftRpc rpc && process.IsOpen) process.Add(new GroupMessage(group, rpc), isUrgent);
        else node.Tell(message, sender);
    }
}
