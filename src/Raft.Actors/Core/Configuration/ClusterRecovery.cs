using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>
/// An operator's decision to continue a group without a majority of its voters, because they are gone for good. The node with
/// this setting becomes the only voter of a new cluster, which continues the node's state with much higher indexes and terms.
/// Writes that the node lacks are lost (docs/design/lost-journals.md).
/// </summary>
/// <param name="Cluster">
/// The id of the new cluster, never used before. A node that already belongs to it does nothing. With a
/// <see cref="DecidedAt"/>, it has up to 48 characters and the node appends a random number, so that clients notice if an older
/// copy of its data repeats the recovery; <c>raft.cluster-id</c> may omit the number. If that setting still names one of the
/// <see cref="Former"/> clusters, such as <c>shop</c>, it stays valid: the group's new id then begins with <c>shop.n</c>.
/// </param>
/// <param name="Others">The nodes that get a vote as soon as they have caught up. They start with empty journals.</param>
public sealed record ClusterRecovery(ClusterId Cluster, IReadOnlyList<NodeId> Others)
{
    /// <summary>The node that continues the group; all others ignore the recovery. Null for whichever node has it.</summary>
    public NodeId? Node { get; init; }

    /// <summary>
    /// The ids of the clusters that are replaced, one for each group; a node of any other cluster ignores the recovery. So a
    /// recovery that is left in place touches no group that is created, joined or recovered later. Null for any cluster.
    /// </summary>
    public IReadOnlyCollection<ClusterId>? Former { get; init; }

    /// <summary>
    /// When the operator decided, as a constant in whole seconds. The node begins the recovery only in the hour after that, and
    /// only if no other node reports a later cluster, so an older copy of its data does not repeat it. Null for any time.
    /// </summary>
    public DateTimeOffset? DecidedAt { get; init; }

    /// <summary>
    /// The new cluster's indexes, and so its revisions and the fencing tokens of its locks, begin above this number. They follow
    /// the clock, so it is needed only if a clock is or was wrong (docs/operate/troubleshoot.md#fencing-tokens).
    /// </summary>
    public long IndexFloor { get; init; }

    /// <summary>Like <see cref="IndexFloor"/>, for terms, which are the fencing tokens of a leader's work.</summary>
    public long TermFloor { get; init; }

    /// <summary>
    /// The ids of groups that the service gives up if the node has no replica of them. A recovery that would lose any other
    /// group is refused.
    /// </summary>
    public IReadOnlyCollection<GroupId> Abandoned { get; init; } = [];

    internal HistoryFloor Floor => new(IndexFloor, TermFloor);

    /// <summary>Returns which groups the service would lose, as a clause, or null. Null outside of a service.</summary>
    internal Func<Task<string?>>? WhyIncomplete { get; init; }

    /// <summary>Why the node must not begin the recovery at this start, as a clause; null if it may.</summary>
    internal string? Refusal { get; init; }

    /// <summary>Whether a node without a cluster begins it too, with an empty state, because its group was abandoned.</summary>
    internal bool BeginsEmpty { get; init; }

    /// <summary>Returns the recovery of one placed group, whose planner adds the other nodes.</summary>
    internal static ClusterRecovery Online(ClusterId cluster, ClusterId former, HistoryFloor floor) =>
        new(cluster, []) { Former = [former], IndexFloor = floor.Index, TermFloor = floor.Term };

    /// <summary>Returns whether a node that belongs to a cluster has yet to do the recovery.</summary>
    internal bool IsDue(NodeId node, ClusterId cluster) =>
        (Node ?? node) == node && Replaces(cluster);

    /// <summary>Returns whether a cluster is one from before the recovery.</summary>
    internal bool Replaces(ClusterId cluster) => Former?.Any(former => former.IsNameOf(cluster)) != false && !HasBegun(cluster);

    /// <summary>Returns whether a cluster is the result of this recovery.</summary>
    internal bool HasBegun(ClusterId cluster) => Cluster.IsNameOf(cluster) || Cluster.Inheriting([cluster]).IsNameOf(cluster);

    /// <summary>Returns the recovery for a node of a cluster, named so that its <c>raft.cluster-id</c> stays valid.</summary>
    internal ClusterRecovery Keeping(ClusterId? configured, ClusterId cluster) =>
        DecidedAt is not null && Former is not null && configured is { } name && (name.Covers(cluster) || BeginsEmpty)
            ? this with { Cluster = Cluster.Inheriting([name]) }
            : this;

    /// <summary>Returns the id of one execution. Programs of release 0.2 set no date, and rely on their own id.</summary>
    internal ClusterId IdOf(long number) => DecidedAt is null ? Cluster : RecoveryIds.Of(Cluster, number);

    /// <summary>Returns why a service must not keep this recovery in its options, as a sentence; null if it may.</summary>
    internal string? WhyUnsafe() =>
        Node is null || Former is not { Count: > 0 }
            ? "Recovery needs Node, which continues the group, and Former, the ids of the clusters that it replaces. Without "
                + "them it would apply again, or on every node."
        : !NameRule.IsValid(Cluster.Value) || !Others.Append(Node.Value).All(node => NameRule.IsValid(node.Value))
            ? "Recovery has an invalid name: use 1 to 64 letters, digits, dots, dashes and underscores."
        : Cluster.Value.Length > RecoveryIds.MaxNameLength
            ? $"Recovery needs an id of at most {RecoveryIds.MaxNameLength} characters."
        : Former.Any(HasBegun)
            ? $"Recovery needs a new id, but {Cluster} is that of a cluster that it replaces."
        : Others.Distinct().Count() < Others.Count || Others.Count >= ClusterConfiguration.MaxMembers
            ? $"Recovery needs fewer than {ClusterConfiguration.MaxMembers} other nodes, each named once."
        : DecidedAt is not { } date || date.Ticks % TimeSpan.TicksPerSecond != 0
            ? "Recovery needs DecidedAt, the time of your decision, as a constant in whole seconds. With the time of each start, "
                + "it would never expire."
        : Floor.Problem;
}
