namespace Raft.Actors.Protocol;

/// <summary>A change of a group's members (Raft §6, dissertation ch. 4).</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Node">The node that is added, promoted, removed, or that replaces another.</param>
public sealed record MembersChange(MembersChangeKind Kind, NodeId Node)
{
    /// <summary>For <see cref="MembersChangeKind.Replace"/>: the voter whose place <see cref="Node"/> takes.</summary>
    public NodeId? Replaced { get; init; }

    /// <summary>Whether the change is made even if the remaining voters that answer do not form a quorum.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether no operator asked for it. A node that is added so takes the place of a voter that is gone.</summary>
    internal bool IsByItself { get; init; }

    /// <summary>
    /// For a change that was planned: the voters that the planner saw, by <see cref="NamesOf"/>. If the group has others by now,
    /// it refuses, because the request may come late from a planner that was replaced. Null for an operator's change.
    /// </summary>
    internal string? IfVoters { get; init; }

    /// <summary>Returns a text that is the same for the same voters.</summary>
    internal static string NamesOf(IEnumerable<NodeId> voters) =>
        string.Join(", ", voters.Select(voter => voter.Value).Order(StringComparer.Ordinal));

    /// <summary>Adds a node. It follows without a vote until it has caught up, and then gets one.</summary>
    /// <param name="node">A running node without a cluster, which has contacted the members.</param>
    public static MembersChange Add(NodeId node) => new(MembersChangeKind.Add, node);

    /// <summary>Adds a node that gets no vote until it is promoted.</summary>
    /// <param name="node">A running node without a cluster, which has contacted the members.</param>
    public static MembersChange AddLearner(NodeId node) => new(MembersChangeKind.AddLearner, node);

    /// <summary>Gives a learner a vote as soon as it has caught up.</summary>
    /// <param name="node">The learner.</param>
    public static MembersChange Promote(NodeId node) => new(MembersChangeKind.Promote, node);

    /// <summary>Removes a member. For a node that is still catching up this cancels its addition.</summary>
    /// <param name="node">A voter or a learner.</param>
    public static MembersChange Remove(NodeId node) => new(MembersChangeKind.Remove, node);

    /// <summary>Puts a node in a voter's place as soon as the node has caught up.</summary>
    /// <param name="replaced">The voter that is removed; it may already be gone.</param>
    /// <param name="by">A learner, or a node as for <see cref="Add"/>.</param>
    public static MembersChange Replace(NodeId replaced, NodeId by) =>
        new(MembersChangeKind.Replace, by) { Replaced = replaced };
}

/// <summary>The kinds of <see cref="MembersChange"/>.</summary>
public enum MembersChangeKind
{
    /// <summary>A node is added and gets a vote once it has caught up.</summary>
    Add = 0,

    /// <summary>A node is added as a learner.</summary>
    AddLearner = 1,

    /// <summary>A learner gets a vote once it has caught up.</summary>
    Promote = 2,

    /// <summary>A voter or learner is removed.</summary>
    Remove = 3,

    /// <summary>A node takes a voter's place once it has caught up.</summary>
    Replace = 4,
}

/// <summary>Why the members were not changed.</summary>
public enum MembersRefusal
{
    /// <summary>The change is never possible, for example because it removes the last voter.</summary>
    Invalid = 0,

    /// <summary>The group has no such member, or the node to add has not contacted the leader.</summary>
    NoSuchNode = 1,

    /// <summary>Not possible now, for example because another change is in progress.</summary>
    Conflict = 2,

    /// <summary>
    /// The remaining voters that answer would not form a quorum. <see cref="MembersChange.IsForced"/> overrides this.
    /// </summary>
    NoQuorum = 3,

    /// <summary>No leader is known.</summary>
    NoLeader = 4,

    /// <summary>The leader lost leadership before the change was committed. The next leader may still make it.</summary>
    Undecided = 5,
}

/// <summary>
/// Requests a change of the members. Any node forwards it to the leader. It is answered by the leader's <see cref="NodeStatus"/>
/// when the first entry of the change is committed, or by <see cref="MembersRefused"/>.
/// </summary>
/// <param name="Change">The change.</param>
internal sealed record ChangeMembers(MembersChange Change) : IClusterRequest
{
    /// <inheritdoc/>
    public ClusterId? Cluster { get; init; }
}

/// <summary>The members were not changed.</summary>
/// <param name="Refusal">The kind of reason.</param>
/// <param name="Reason">Why, and what to do, as a sentence.</param>
internal sealed record MembersRefused(MembersRefusal Refusal, string Reason);
