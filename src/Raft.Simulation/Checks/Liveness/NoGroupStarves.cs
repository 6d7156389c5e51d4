using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Liveness;

/// <summary>
/// A leader that has applied its whole log accepts the next command, however many commands of other groups wait in its process.
/// </summary>
internal sealed class NoGroupStarves() : Check(Property, Decision)
{
    public const string Property = "no group starves";
    public const string Decision = "docs/design/groups.md";

    /// <summary>Whether a request was the first of each message that it came in. Others can meet the group's own limit.</summary>
    private readonly Dictionary<(string Client, long Request), bool> _isFirst = [];

    /// <summary>
    /// Possible repetitions that met a leader with work to do. Their refusal is sent later, when that work may be done.
    /// </summary>
    private readonly HashSet<(string Client, long Request)> _delayed = [];

    /// <inheritdoc/>
    public override void OnProposalsDelivered(
        ClusterView cluster, NodeView node, string client, IReadOnlyList<Proposal> proposals)
    {
        for (var i = 0; i < proposals.Count; i++)
        {
            var request = (client, proposals[i].RequestId);
            _isFirst[request] = i == 0 && _isFirst.GetValueOrDefault(request, true);
            if ((proposals[i].IsRepeated || proposals[i].Origin is KeyedCommand) && !IsIdle(node)) _delayed.Add(request);
        }
    }

    /// <inheritdoc/>
    public override void OnReplySent(ClusterView cluster, NodeView node, string client, ClientReply reply)
    {
        if (!_isFirst.GetValueOrDefault((client, reply.RequestId))) return;
        Examine();
        if (reply is Overloaded && IsIdle(node) && !_delayed.Contains((client, reply.RequestId)))
            throw Violated(
                $"{node} has applied its whole log, up to {node.State.LastIndex}, and no command of its group is waiting",
                $"{node} told {client} that it is overloaded");
    }

    private static bool IsIdle(NodeView node) =>
        node.State is { PendingProposals: 0, UndecidedCommands: 0 } && node.State.LastApplied == node.State.LastIndex;
}
