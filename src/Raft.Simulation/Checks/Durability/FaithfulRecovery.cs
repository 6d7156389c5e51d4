using Raft.Actors.Events;
using Raft.Actors.Log;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Durability;

/// <summary>
/// A node starts with exactly the term, vote and log on its disk (Raft, Figure 2: persistent state), as a follower that has
/// committed only what its journal or its state store says. There are two exceptions. An RPC that waited for the start may be
/// handled in the same step; it may raise the term, grant a vote and change entries that are not durable. And a write that was
/// given up may be done after the node has read its journal; then the node starts with the earlier contents.
/// </summary>
internal sealed class FaithfulRecovery() : Check("faithful recovery", "Raft §5.2, Figure 2, hazard 2")
{
    private readonly PerNode<Journal> _journals = new();

    /// <inheritdoc/>
    public override void OnWritten(ClusterView cluster, NodeView node, IReadOnlyList<RaftEvent> events)
    {
        var journal = _journals[node];
        if (!node.State.IsRunning) journal.CountsWhileDown.Add(journal.Events.Count);
        journal.Events.AddRange(events);
    }

    /// <inheritdoc/>
    public override void OnRpcDelivered(ClusterView cluster, NodeView receiver, NodeId sender, RaftRpc rpc)
    {
        if (!receiver.State.IsRunning) _journals[receiver].HasRpcWaiting = true;
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (change.IsSameIncarnation || !change.After.IsRunning) return;
        Examine();
        var journal = _journals[change.Node];
        if (!journal.HasRpcWaiting) CompareVolatile(change.Node);
        var difference = Difference(change.Node, change.Node.Disk, journal.HasRpcWaiting);
        if (difference is (var fact, var contradiction) && !WasReadEarlier(change.Node, journal))
            throw Violated(fact, contradiction);
        journal.CountsWhileDown.Clear();
        journal.HasRpcWaiting = false;
    }

    private void CompareVolatile(NodeView node)
    {
        var state = node.State;
        var committed = LogIndex.Max(node.Disk.Committed, node.StoredIndex);
        if (state.Role != RaftRole.Follower || state.CommitIndex > committed || state.LastApplied > committed)
            throw Violated(
                $"{node} started again",
                $"it began as {state.Role} with commit index {state.CommitIndex} and last applied index {state.LastApplied}");
        if (state.DurableIndex != state.LastIndex)
            throw Violated(
                $"{node} read entries up to {state.LastIndex} from its disk",
                $"it believes only those up to {state.DurableIndex} to be there");
    }

    /// <param name="node">The node that started.</param>
    /// <param name="disk">The contents of its disk.</param>
    /// <param name="hasHandledRpc">Whether the node may have handled an RPC since.</param>
    private static (string Fact, string Contradiction)? Difference(NodeView node, DiskView disk, bool hasHandledRpc)
    {
        var state = node.State;
        var (term, vote, log) = (disk.Term, disk.VotedFor, disk.Log);
        var isKept = hasHandledRpc
            ? state.Term > term || (state.Term == term && (vote is null || state.VotedFor == vote))
            : state.Term == term && state.VotedFor == vote;
        if (!isKept)
            return (
                $"the disk of {node} had term {term} and {Show(vote)}",
                $"it started with term {state.Term} and {Show(state.VotedFor)}");

        var last = hasHandledRpc ? state.DurableIndex : node.Log.LastIndex;
        if (hasHandledRpc ? last > log.LastIndex : last != log.LastIndex)
            return ($"the disk of {node} had entries up to {log.LastIndex}", $"it started with entries up to {last}");
        for (var index = log.FirstIndex; index <= last; index = index.Next())
        {
            if (!node.Log[index].Equals(log[index]))
                return (
                    $"the disk of {node} had entry {index} of term {log[index].Term}",
                    $"it started with another entry {index} of term {node.Log[index].Term}");
        }

        return null;
    }

    private static bool WasReadEarlier(NodeView node, Journal journal)
    {
        foreach (var count in journal.CountsWhileDown)
        {
            var disk = new DiskView();
            foreach (var e in journal.Events.Take(count)) disk.Replay(e, Restart);
            if (Difference(node, disk, journal.HasRpcWaiting) is null) return true;
        }

        return false;
    }

    private static LogIndex Restart(RaftLog log, LogPoint start)
    {
        log.Restart(start);
        return start.Index;
    }

    private static string Show(NodeId? vote) => vote is { } candidate ? $"a vote for {candidate}" : "no vote";

    private sealed class Journal
    {
        public List<RaftEvent> Events { get; } = [];

        /// <summary>The number of events before each write that was done while the node was not running.</summary>
        public List<int> CountsWhileDown { get; } = [];

        public bool HasRpcWaiting { get; set; }
    }
}
