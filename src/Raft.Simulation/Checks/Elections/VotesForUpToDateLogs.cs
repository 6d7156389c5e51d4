using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Elections;

/// <summary>
/// A node votes only for a candidate whose log is at least as up to date as its own (Raft §5.4.1) at the time of its decision.
/// When it sends the vote, once it is durable, its log may have grown.
/// </summary>
internal sealed class VotesForUpToDateLogs() : Check("votes for up-to-date logs", "Raft §5.4.1, hazard 6")
{
    private readonly PerNode<Dictionary<(NodeId From, Term Term), RequestVote>> _asked = new();

    /// <inheritdoc/>
    public override void OnRpcDelivered(ClusterView cluster, NodeView receiver, NodeId sender, RaftRpc rpc)
    {
        if (rpc is RequestVote request) _asked[receiver][(sender, rpc.Term)] = request;
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        var (before, after) = (change.Before, change.After);
        if (!after.IsRunning || !change.IsSameIncarnation) return;
        if (after.VotedFor is not { } candidate || candidate == change.Node.Id) return;
        if (before.Term == after.Term && before.VotedFor == candidate) return;
        Examine();
        if (!_asked[change.Node].TryGetValue((candidate, after.Term), out var request))
            throw Violated(
                $"no request of {candidate} for a vote of term {after.Term} reached {change.Node}",
                $"{change.Node} voted for {candidate} in term {after.Term}");

        // Entries that remain after the step were in the log when the node voted, whatever else the step did.
        var last = change.FirstChanged is { } changed ? LogIndex.Min(before.LastIndex, changed.Previous()) : before.LastIndex;
        var lastTerm = change.Node.Log.TermAt(last) ?? Term.Zero;
        if (request.LastLogTerm > lastTerm || (request.LastLogTerm == lastTerm && request.LastLogIndex >= last)) return;
        throw Violated(
            $"the log of {change.Node} had entry {last} of term {lastTerm}",
            $"it voted in term {after.Term} for {candidate}, whose log ends with entry {request.LastLogIndex} of term "
            + request.LastLogTerm);
    }
}
