using Raft.Actors.Catalog;
using Raft.Actors.Protocol;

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

    /// <summary>
    /// A replica with a newer log that has lost its state; null if there is none. The recovery gives that log up.
    /// </summary>
    public NodeStatus? Newer { get; private init; }

    /// <summary>Whether that replica is getting a state from another one, and will then be the better survivor.</summary>
    public bool IsPremature { get; private init; }

    /// <summary>The last entry that the recovery keeps.</summary>
    public (Term Term, LogIndex Index) Last => LastOf(Survivor);

    /// <summary>Chooses the replica with a state and the newest log (Raft §5.4.1). A later cluster has higher terms.</summary>
    /// <param name="entry">The group; null for the system group.</param>
    /// <param name="known">Its cluster, as far as this process knows it.</param>
    /// <param name="replicas">The replicas that have answered.</param>
    /// <returns>Null if none has data of the group.</returns>
    public static RecoveryChoice? Of(CatalogEntry? entry, ClusterId? known, IReadOnlyList<NodeStatus> replicas)
    {
        NodeStatus[] usable =
        [
            .. replicas.Where(r => LastOf(r).Index > LogIndex.Zero && (!r.HasLostState || r.StoreAhead is not null)
                    && (known is not { } id || id.Covers(r.ClusterId) || id.Supersedes(r.ClusterId)))
                .OrderByDescending(r => (r.ClusterId.Generation(), !r.HasDiverged, LastOf(r).Term.Value, LastOf(r).Index.Value))
                .ThenBy(r => r.NodeId.Value, StringComparer.Ordinal),
        ];
        if (usable is not [var best, ..]) return null;
        var choice = Compare(best, [.. replicas.Where(r => r.ClusterId == best.ClusterId)]) with { Entry = entry };
        var named =
            replicas.Select(r => r.Successor).Append(known).OfType<ClusterId>().Where(id => id.Supersedes(best.ClusterId));
        if (named.OrderByDescending(id => id.Generation()).ToArray() is not [var decided, ..]) return choice;

        // An earlier recovery is recorded. It stands, unless its replicas are lost as well.
        var chosen = usable.FirstOrDefault(r => entry is null
            ? r == best && decided.IsBegunAt(r.NodeId)
            : entry.Placement?.Voters is [var only] && only == r.NodeId.Value);
        return choice with
        {
            Survivor = chosen ?? best,
            Cluster = chosen is null ? decided.SuccessorAt(best.NodeId) : decided,
            HasMajority = entry is null && choice.HasMajority,
        };
    }

    /// <summary>A store that is ahead of its journal takes the place of the log.</summary>
    private static (Term Term, LogIndex Index) LastOf(NodeStatus replica) =>
        replica.StoreAhead is { } store ? (store.Term, store.Index) : (replica.LastLogTerm, replica.LastLogIndex);

    /// <summary>
    /// A replica without its state votes for one whose log is as new, or else leads once it has borrowed a state.
    /// </summary>
    private static RecoveryChoice Compare(NodeStatus best, NodeStatus[] replicas)
    {
        var stateless =
            replicas.Where(r => r.HasLostState && r.HasNewerLogThan(best) && !(best.StoreAhead?.Index >= r.LastLogIndex));
        var mendable = Electorate.Newest(stateless.Where(r => Electorate.LenderFor(r, replicas) is not null));
        var candidate = mendable ?? best;
        var voting = replicas.Where(r => !r.AwaitsReadmission && !(r.HasLostState && r.HasNewerLogThan(candidate)));
        return new(best, best.ClusterId.SuccessorAt(best.NodeId))
        {
            HasMajority = (mendable is not null || !best.HasLostState) && Electorate.Elects(candidate, voting),
            Newer = mendable ?? Electorate.Newest(stateless) ?? (best.StoreAhead?.Index <= best.LastLogIndex ? best : null),
            IsPremature = mendable is not null,
        };
    }
}
