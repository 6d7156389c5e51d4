using Raft.Actors.Catalog;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;

namespace Raft.Actors.Planning;

/// <summary>How a group without a majority continues (docs/design/group-recovery.md). Pure.</summary>
/// <param name="Survivor">The replica that becomes the only voter.</param>
/// <param name="Cluster">The cluster that it begins.</param>
internal sealed record RecoveryChoice(NodeStatus Survivor, ClusterId Cluster)
{
    /// <summary>The group, with the placement that the choice rests on; null for the system group.</summary>
    public CatalogEntry? Entry { get; init; }

    public string Name => Entry?.Name ?? Survivor.GroupId.Value;

    /// <summary>Whether its cluster can elect a leader, so that the group needs no recovery.</summary>
    public bool HasMajority { get; private init; }

    /// <summary>Chooses the replica with the newest log (Raft §5.4.1). A later cluster has higher terms.</summary>
    /// <param name="entry">The group; null for the system group.</param>
    /// <param name="known">Its cluster, as far as this process knows it.</param>
    /// <param name="replicas">The replicas that have answered.</param>
    /// <returns>Null if none has data of the group.</returns>
    public static RecoveryChoice? Of(CatalogEntry? entry, ClusterId? known, IReadOnlyList<NodeStatus> replicas)
    {
        NodeStatus[] usable =
        [
            .. replicas.Where(r => r.LastLogIndex > LogIndex.Zero && !r.HasLostState
                    && (known is not { } id || id.Covers(r.ClusterId) || id.Supersedes(r.ClusterId)))
                .OrderByDescending(r => (r.ClusterId.Generation(), !r.HasDiverged, r.LastLogTerm.Value, r.LastLogIndex.Value))
                .ThenBy(r => r.NodeId.Value, StringComparer.Ordinal),
        ];
        if (usable is not [var best, ..]) return null;

        // A replica without its state can't be the survivor, but it votes for one whose log is as new.
        var stateless = replicas.Where(r => r.HasLostState
            && (r.LastLogTerm.Value, r.LastLogIndex.Value).CompareTo((best.LastLogTerm.Value, best.LastLogIndex.Value)) <= 0);
        if (known is not { } decided || !decided.Supersedes(best.ClusterId))
            return new(best, best.ClusterId.SuccessorAt(best.NodeId))
            {
                Entry = entry,
                HasMajority = CanElect(best, [.. usable, .. stateless]),
            };

        // An earlier recovery is recorded. It stands, unless its replicas are lost as well.
        return usable.FirstOrDefault(r => entry?.Placement?.Voters is [var only] && only == r.NodeId.Value) is { } chosen
            ? new(chosen, decided) { Entry = entry }
            : new(best, decided.SuccessorAt(best.NodeId)) { Entry = entry };
    }

    /// <summary>While the members change, both the old and the new voters need a majority (Raft §6).</summary>
    private static bool CanElect(NodeStatus best, NodeStatus[] replicas)
    {
        var voting = replicas.Where(r => r.ClusterId == best.ClusterId && !r.AwaitsReadmission).Select(r => r.NodeId).ToHashSet();
        bool HasMajorityWithout(MemberPhase phase) => best.Members.Where(m => m.Phase != phase).ToArray() is var voters
            && voters.Count(voter => voting.Contains(voter.NodeId)) >= Majority.Of(voters.Length);
        return HasMajorityWithout(MemberPhase.Joining) && HasMajorityWithout(MemberPhase.Leaving);
    }
}
