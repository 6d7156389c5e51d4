using Raft.Actors.Protocol;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Checks.Liveness;

/// <summary>
/// Without faults no client waits long, because messages and writes take milliseconds. A client that does wait was forgotten
/// until it retries. The time starts at the last change of a role, because all clients wait during an election, or at the last
/// start of a node, because that node's own clients wait for it. The check applies only while few clients send requests, because
/// many clients wait for each other, and only while there is a leader. If more nodes take part in a bootstrap than become
/// members, it leaves out follower reads: a client tries its nearest node several times before it uses another. It also
/// leaves out stale reads at a node that is no member, because a client sends them to no other, and what overlaps a
/// handler of an actor that waits.
/// </summary>
internal sealed class PromptAnswers() : Check("prompt answers", "design: no client waits for a timeout unnecessarily")
{
    private const int FewRequests = 16;

    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(250);

    private IReadOnlyList<NodeView> _nodes = [];
    private bool _hasLeader;
    private bool _clientsKnowNonMembers;
    private int _underWay;
    private TimeSpan _calmSince;

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (!cluster.IsWithoutFaults) return;
        _nodes = cluster.Nodes;
        _hasLeader = cluster.Nodes.Any(node => node.State.Role == RaftRole.Leader);
        _clientsKnowNonMembers = cluster.Settings.BootstrapExpect > 0 && cluster.Nodes.Count > cluster.Settings.BootstrapExpect;
        if (change.Before.Role != change.After.Role || !change.IsSameIncarnation) _calmSince = cluster.Now;
    }

    /// <inheritdoc/>
    public override void OnInvoked(Operation operation)
    {
        _underWay++;
        if (_underWay > FewRequests) _calmSince = operation.InvokedAt;
    }

    /// <inheritdoc/>
    public override void OnReturned(Operation operation)
    {
        if (_underWay > FewRequests) _calmSince = operation.ReturnedAt!.Value;
        _underWay--;
        if (!_hasLeader || operation.MayHaveWaited || (_clientsKnowNonMembers && MayWaitForNonMember(operation))) return;
        Examine();
        var since = operation.InvokedAt > _calmSince ? operation.InvokedAt : _calmSince;
        if (operation.ReturnedAt - since > Longest)
            throw Violated(
                $"without faults a request is answered within {Longest.TotalMilliseconds} ms",
                $"{operation} was asked at {operation.InvokedAt} and answered at {operation.ReturnedAt}, "
                    + $"though since {_calmSince} no role changed, no node started and few clients asked");
    }

    /// <summary>The nearest node of a client is the one with its number.</summary>
    private bool MayWaitForNonMember(Operation operation) => operation.Request.Kind == RequestType.FollowerQuery
        || (operation.Request.Kind == RequestType.StaleQuery && !_nodes[operation.Client % _nodes.Count].State.IsRunning);
}
