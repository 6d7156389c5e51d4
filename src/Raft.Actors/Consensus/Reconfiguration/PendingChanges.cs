using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Reconfiguration;

/// <summary>
/// What a leader needs to change the members: the nodes that wait to be added, and the request that waits for its commit.
/// </summary>
/// <param name="timeout">How long a node counts as waiting after its last message.</param>
internal sealed class PendingChanges(TimeSpan timeout)
{
    /// <summary>The maximum number of nodes that are remembered.</summary>
    private const int MaxNonMembers = 64;

    private readonly Dictionary<NodeId, (ConfiguredMember Node, bool Joins, TimeSpan At)> _nonMembers = [];
    private (IActorRef Requester, LogIndex Index)? _request;

    /// <summary>Records a node that has no cluster or was removed from this one.</summary>
    /// <param name="nonMember">The node.</param>
    /// <param name="joins">Whether it asks to be added.</param>
    /// <param name="now">The current time.</param>
    public void OnNonMember(ConfiguredMember nonMember, bool joins, TimeSpan now)
    {
        if (nonMember.Journal <= 0) return;
        foreach (var (name, (_, _, at)) in _nonMembers)
        {
            if (now - at > timeout) _nonMembers.Remove(name);
        }

        if (_nonMembers.Count < MaxNonMembers || _nonMembers.ContainsKey(nonMember.Node))
            _nonMembers[nonMember.Node] = (nonMember, joins, now);
    }

    /// <summary>A node that asks to be added; null if there is none.</summary>
    /// <param name="removed">The nodes that only an operator may add.</param>
    /// <param name="now">The current time.</param>
    public NodeId? Joining(IReadOnlyList<NodeId> removed, TimeSpan now)
    {
        foreach (var (node, (_, joins, at)) in _nonMembers)
        {
            if (joins && now - at <= timeout && !removed.Contains(node)) return node;
        }

        return null;
    }

    /// <summary>The node is a member now.</summary>
    public void OnAdded(NodeId node) => _nonMembers.Remove(node);

    /// <summary>Returns a node that waits to be added; null if it has not contacted this leader recently.</summary>
    public ConfiguredMember? Find(NodeId node, TimeSpan now) =>
        _nonMembers.TryGetValue(node, out var nonMember) && now - nonMember.At <= timeout ? nonMember.Node : null;

    /// <summary>The first entry of a requested change is in the log.</summary>
    public void OnRequest(IActorRef requester, LogIndex index) => _request = (requester, index);

    /// <summary>Removes and returns the requester whose entry is committed; null if there is none.</summary>
    public IActorRef? DrainCommitted(LogIndex commitIndex)
    {
        if (_request is not { } request || request.Index > commitIndex) return null;
        _request = null;
        return request.Requester;
    }
}
