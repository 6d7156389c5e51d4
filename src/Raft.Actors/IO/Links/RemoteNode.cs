using Akka.Actor;
using Raft.Actors.Membership;

namespace Raft.Actors.Links;

/// <summary>The references by which this process reaches a node of another one.</summary>
/// <param name="Member">The node and its address; null if the address is unknown.</param>
/// <param name="Node">For messages that must not wait.</param>
/// <param name="Heartbeats">For heartbeats and their answers.</param>
internal sealed record RemoteNode(RaftMember? Member, IActorRef Node, IActorRef Heartbeats)
{
    /// <summary>A node whose address is unknown.</summary>
    public static readonly RemoteNode Unknown = new(null, ActorRefs.Nobody, ActorRefs.Nobody);
}
