using Raft.Actors.Protocol;
using Raft.Actors.State;

namespace Raft.Actors.Bootstrapping;

/// <summary>The message with which a member describes its cluster.</summary>
internal static class Existence
{
    /// <summary>
    /// Names the committed members, as far as this node knows them: a node that learns from it that it was added can rely on it.
    /// </summary>
    public static ClusterExists Of(IRaftState state)
    {
        var members = state.Members.History.AsOf(state.CommitIndex);
        return new ClusterExists(state.Cluster, state.Members.Self.Node, members.VoterIds)
        {
            Incarnations = state.Members.Current.Incarnations,
            Members = members.IfChanged(),
            IsFromLeader = state.Role == RaftRole.Leader,
            RecoveryNumber = state.Members.RecoveryNumber,
        };
    }
}
