using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>A group as an <see cref="EffectsHold"/> reaches it. Failures are a <see cref="RaftGroupException"/>.</summary>
internal interface IHeldGroup
{
    GroupId Id { get; }

    /// <summary>Whether the leader calls other groups while it decides.</summary>
    bool HasCalls { get; }

    Task<(NodeId Node, Term Term)> FindLeaderAsync(CancellationToken cancellationToken);

    /// <summary>Returns whether a majority confirms the leader that was found, in the same term.</summary>
    Task<bool> StillLeadsAsync((NodeId Node, Term Term) leader, CancellationToken cancellationToken);

    Task<EffectsHeld> HoldAsync(NodeId leader, HoldEffects hold, CancellationToken cancellationToken);
}
