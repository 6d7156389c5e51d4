using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>Peers of a node that are probes.</summary>
internal sealed class ProbePeers(IReadOnlyDictionary<NodeId, IActorRef> probes, PeerProofs proofs) : IPeers
{
    public IEnumerable<NodeId> Known => probes.Keys.Except(Unlisted);

    /// <summary>The nodes whose addresses it has yet to learn.</summary>
    public ISet<NodeId> Unlisted { get; init; } = new HashSet<NodeId>();

    public Discovery Discovery => Discovery.Open;

    public IActorRef this[NodeId node] => probes.GetValueOrDefault(node) ?? ActorRefs.Nobody;

    public IActorRef Heartbeats(NodeId node) => this[node];

    public TimeSpan UntilHeartbeat(TimeSpan interval) => interval;

    public ProcessSignals Signals { get; } = new(epoch: 1);

    public PeerProofs Proofs => proofs;

    public PeerReleases? Releases { get; init; }

    public string AddressOf(NodeId node) => Unlisted.Contains(node) ? "" : $"{node}:1";

    public string OwnAddress => "127.0.0.1:1";

    public void Learn(NodeId node, string address) => Unlisted.Remove(node);

    public void Heard(NodeId node)
    {
    }
}
