using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Runtime;

/// <summary>How a node reaches the other nodes of its group.</summary>
internal interface IPeers
{
    /// <summary>All nodes that have an address, members or not.</summary>
    IEnumerable<NodeId> Known { get; }

    /// <summary>Whether there can be nodes that are not known yet.</summary>
    Discovery Discovery { get; }

    /// <summary>
    /// Passes messages on to a node; nobody if its address is unknown. Addresses change, so look the actor up for each message.
    /// </summary>
    IActorRef this[NodeId node] { get; }

    /// <summary>
    /// Passes heartbeats on to a node, which may wait a moment for those of the process's other groups; nobody if its address is
    /// unknown.
    /// </summary>
    IActorRef Heartbeats(NodeId node);

    /// <summary>
    /// How long until a leader's next heartbeats. All groups of a process send them at the same time, so that they travel
    /// together.
    /// </summary>
    /// <param name="interval">The interval of the heartbeats.</param>
    TimeSpan UntilHeartbeat(TimeSpan interval);

    /// <summary>The signals between the processes, which stand for the heartbeats of groups that hibernate.</summary>
    ProcessSignals Signals { get; }

    /// <summary>Which process is which node.</summary>
    PeerProofs Proofs { get; }

    /// <summary>The nodes whose release is refused; null if all run this program.</summary>
    PeerReleases? Releases => null;

    /// <summary>The address of a node as <c>host:port</c>; empty if it is unknown.</summary>
    string AddressOf(NodeId node);

    /// <summary>The address of this process, in the same form.</summary>
    string OwnAddress { get; }

    /// <summary>
    /// Records the address of a node, <c>host:port</c>, if no other source has told one, and no other node has this address by
    /// now.
    /// </summary>
    void Learn(NodeId node, string address);

    /// <summary>Records that a message from a node of the group got through.</summary>
    void Heard(NodeId node);
}
