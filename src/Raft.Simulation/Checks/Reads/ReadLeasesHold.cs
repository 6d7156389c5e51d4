using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Reads;

/// <summary>
/// While a follower holds a read lease by its own clock, no node has committed an entry that its reads would not heed, and none
/// leads a later term. This holds whether or not a read comes, so it finds what a history seldom shows. Only a follower that has
/// asked gets a lease, and only a node with read leases gets their messages, which an earlier release could not read. A
/// restarted voter helps to elect nobody within the longest lease, whatever its timeout is now.
/// </summary>
internal sealed class ReadLeasesHold() : Check("read leases hold", "docs/design/reads.md, hazard 13")
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(1);

    private readonly Dictionary<NodeId, TimeSpan> _restartedAt = [];

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (!change.IsSameIncarnation && change.After.IsRunning)
        {
            // A node promises nothing before its term is on disk.
            if (change.Node.Disk.Term > Term.Zero) _restartedAt[change.Node.Id] = cluster.Now;
            else _restartedAt.Remove(change.Node.Id);
        }

        foreach (var node in cluster.Nodes) Compare(cluster, node);
    }

    /// <inheritdoc/>
    public override void OnReplySent(ClusterView cluster, NodeView node, string client, ClientReply reply) =>
        Compare(cluster, node);

    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        switch (rpc)
        {
            case ReadIndexGranted { Lease.Ticks: > 0 } when !cluster[receiver].HasReadLeases:
                throw Violated($"{receiver} has asked for no lease", $"{sender} grants it one, and will wait for its receipts");
            case LeaseReceipt or RevokeLease when !cluster[receiver].HasReadLeases:
                throw Violated($"{receiver} may run a release without read leases", $"{sender} sends it {rpc.GetType().Name}");
            case PreVoteGranted or RequestPreVote: CompareStart(cluster, sender, rpc); break;
        }
    }

    private void CompareStart(ClusterView cluster, NodeView voter, RaftRpc rpc)
    {
        var wait = ReadLeaseLimit.Longest / (1 + cluster.Settings.MaxClockDrift);
        if (rpc.Term > Term.Zero && _restartedAt.TryGetValue(voter.Id, out var at) && cluster.Now + Tolerance < at + wait)
            throw Violated($"{voter} restarted at {at}", $"it sends {rpc.GetType().Name} at {cluster.Now}");
    }

    private void Compare(ClusterView cluster, NodeView holder)
    {
        if (!holder.State.IsRunning || holder.LeaseCovers() is not { } covers) return;
        Examine();
        foreach (var other in cluster.Nodes)
        {
            if (other == holder || other.State is not { IsRunning: true } state) continue;
            if (state.Role == RaftRole.Leader && state.Term > holder.State.Term)
                throw Violated($"{holder} holds a read lease of term {holder.State.Term}", $"{other} leads term {state.Term}");
            if (state.CommitIndex > covers)
                throw Violated(
                    $"{holder} holds a read lease, and its reads heed entries up to {covers}",
                    $"{other} has committed entry {state.CommitIndex}");
        }
    }
}
