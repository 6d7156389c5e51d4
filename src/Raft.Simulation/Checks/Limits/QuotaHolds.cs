using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Limits;

/// <summary>A leader whose state exceeds the quota accepts no command that adds to it, and refuses nothing else.</summary>
internal sealed class QuotaHolds() : Check("the quota holds", "docs/design/node.md")
{
    private readonly Dictionary<(string Client, long Request), (Proposal Proposal, bool WasExceeded)> _proposals = [];

    /// <summary>What has arrived since a node's state last had room, if its log has decisions instead of commands.</summary>
    private readonly PerNode<List<Proposal>> _withoutRoom = new();

    /// <summary>If no proposal waited before a step, the leader has accepted its new entries in that step.</summary>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (change.Node.Decides)
        {
            if (!IsExceeded(cluster, change.Node)) _withoutRoom[change.Node].Clear();
            return;
        }

        if (change is not { Before: { Role: RaftRole.Leader, PendingProposals: 0 }, After.Role: RaftRole.Leader }) return;
        Examine();
        var node = change.Node;
        if (!IsExceeded(cluster, node)) return;
        foreach (var entry in node.Log.Range(change.Before.LastIndex.Next(), change.After.LastIndex))
        {
            if (NeedsSpace(node, entry.Kind, entry.Command)
                && !node.Weightless.Any(one => one.Span.SequenceEqual(entry.Command.Span)))
                throw Violated(Size(cluster, node), $"{node} accepted entry {entry.Index}, which needs space");
        }
    }

    /// <inheritdoc/>
    public override void OnProposalsDelivered(
        ClusterView cluster, NodeView node, string client, IReadOnlyList<Proposal> proposals)
    {
        foreach (var proposal in proposals) _proposals[(client, proposal.RequestId)] = (proposal, IsExceeded(cluster, node));
        if (node.Decides && IsExceeded(cluster, node)) _withoutRoom[node].AddRange(proposals);
    }

    /// <inheritdoc/>
    public override void OnDeciding(ClusterView cluster, NodeView node, Term term, Proposal proposal)
    {
        Examine();
        if (_withoutRoom[node].Exists(one => ReferenceEquals(one, proposal)) && NeedsSpace(node, proposal.Kind, proposal.Command))
            throw Violated(Size(cluster, node), $"{node} decides request {proposal.RequestId}, which needs space");
    }

    /// <inheritdoc/>
    public override void OnReplySent(ClusterView cluster, NodeView node, string client, ClientReply reply)
    {
        if (!_proposals.Remove((client, reply.RequestId), out var asked) || reply is not ReadOnly { LacksSpace: true }) return;

        // A state store looks at a full disk only once a second.
        if (node.MayAvoidLeading && node.StoredIndex > LogIndex.Zero) return;

        // The refusal of a possible repetition is sent later than it is decided.
        var (proposal, wasExceeded) = asked;
        var isDelayed = proposal.IsRepeated || proposal.Origin is KeyedCommand;
        if (!(IsExceeded(cluster, node) || (isDelayed && wasExceeded)) || !NeedsSpace(node, proposal.Kind, proposal.Command))
            throw Violated(Size(cluster, node), $"{node} told {client} that there is no space for a request that fits");
    }

    private static bool IsExceeded(ClusterView cluster, NodeView node) =>
        cluster.Settings.MaxStateBytes is > 0 and var quota && node.StateBytes > quota;

    private static bool NeedsSpace(NodeView node, EntryKind kind, ReadOnlyMemory<byte> command) =>
        kind == EntryKind.Command && node.Machine!.NeedsSpace(command);

    private static string Size(ClusterView cluster, NodeView node) =>
        $"the state of {node} has {node.StateBytes} bytes, and the quota is {cluster.Settings.MaxStateBytes}";
}
