namespace Raft.Actors.Protocol;

/// <summary>
/// The members of a cluster at some entry of its log (Raft §6). While the voters change, the old and the new ones decide
/// together: every decision needs a majority of each. Learners receive the log and count for nothing. Immutable.
/// </summary>
/// <param name="voters">The voters.</param>
/// <param name="outgoing">The old voters while they still decide; otherwise empty.</param>
/// <param name="learners">The members without a vote.</param>
internal sealed class ClusterConfiguration(
    IReadOnlyList<ConfiguredMember> voters,
    IReadOnlyList<ConfiguredMember> outgoing,
    IReadOnlyList<ConfiguredMember> learners)
{
    /// <summary>The maximum number of members, a multiple of the size of any cluster.</summary>
    public const int MaxMembers = 32;

    /// <summary>The same with placement, where each process is a member of the system group.</summary>
    public const int MaxPlacedMembers = 128;

    private readonly ConfiguredMember[] _all = [.. voters.Concat(outgoing).Concat(learners).DistinctBy(m => m.Node)];

    /// <summary>The voters.</summary>
    public IReadOnlyList<ConfiguredMember> Voters { get; } = voters;

    /// <summary>The old voters while they still decide, too; otherwise empty.</summary>
    public IReadOnlyList<ConfiguredMember> Outgoing { get; } = outgoing;

    /// <summary>The members without a vote.</summary>
    public IReadOnlyList<ConfiguredMember> Learners { get; } = learners;

    /// <summary>The names of <see cref="Voters"/>.</summary>
    public NodeId[] VoterIds { get; } = [.. voters.Select(v => v.Node)];

    /// <summary>The names of <see cref="Outgoing"/>.</summary>
    public NodeId[] OutgoingIds { get; } = [.. outgoing.Select(v => v.Node)];

    /// <summary>
    /// Whether an entry of the log has changed the members since the cluster was formed. Older versions can't read such an entry.
    /// </summary>
    public bool IsChanged { get; private init; } = true;

    /// <summary>These members if an entry of the log has changed them; otherwise null.</summary>
    public ClusterConfiguration? IfChanged() => IsChanged ? this : null;

    /// <summary>Whether the old and the new voters decide together.</summary>
    public bool IsJoint => Outgoing.Count > 0;

    /// <summary>
    /// The nodes that an operator has removed, the newest last. They don't join by themselves until an operator has added them.
    /// </summary>
    public IReadOnlyList<NodeId> Removed { get; init; } = [];

    /// <summary>The first learner that gets a vote once it has caught up, or null. After a recovery there are several.</summary>
    public ConfiguredMember? Candidate { get; } = learners.FirstOrDefault(l => l.WillVote);

    /// <summary>Whether a change is under way, which the leader continues.</summary>
    public bool IsChanging => IsJoint || Candidate is not null;

    /// <summary>All members.</summary>
    public IReadOnlyList<ConfiguredMember> All => _all;

    /// <summary>The incarnations of the members whose journals are known, ordered by name.</summary>
    public IReadOnlyList<Incarnation> Incarnations =>
    [
        .. _all.Where(m => m.Journal != 0).Select(m => new Incarnation(m.Node, m.Journal))
            .OrderBy(i => i.Node.Value, StringComparer.Ordinal),
    ];

    /// <summary>The members with which a cluster was formed.</summary>
    /// <param name="voters">All members.</param>
    /// <param name="journals">Their incarnations, as far as they are known.</param>
    public static ClusterConfiguration First(IEnumerable<NodeId> voters, IReadOnlyList<Incarnation> journals) =>
        new([.. voters.Select(v => new ConfiguredMember(v, journals.FirstOrDefault(j => j.Node == v)?.Journal ?? 0, ""))], [], [])
        {
            IsChanged = false,
        };

    /// <summary>Whether a node is a member, with or without a vote.</summary>
    public bool Contains(NodeId node) => Find(node) is not null;

    /// <summary>Whether a node has a vote among the old or the new voters.</summary>
    public bool IsVoter(NodeId node) => VoterIds.AsSpan().Contains(node) || OutgoingIds.AsSpan().Contains(node);

    /// <summary>Whether a node is a member without a vote.</summary>
    public bool IsLearner(NodeId node) => Contains(node) && !IsVoter(node);

    /// <summary>Returns a member; null if the node is none.</summary>
    public ConfiguredMember? Find(NodeId node)
    {
        foreach (var member in _all)
        {
            if (member.Node == node) return member;
        }

        return null;
    }

    /// <summary>
    /// Whether a member's vote or acknowledgement counts, because its journal is the named one. If none is named, every journal
    /// counts, because the log is from before incarnations existed.
    /// </summary>
    public bool Counts(NodeId member, JournalStamp journal) =>
        !journal.AwaitsReadmission && (Find(member)?.Journal is not (> 0 and var named) || named == journal.Number);

    /// <summary>The same members, one of them with another journal.</summary>
    public ClusterConfiguration With(Incarnation incarnation)
    {
        ConfiguredMember[] Renew(IReadOnlyList<ConfiguredMember> members) =>
            [.. members.Select(m => m.Node == incarnation.Node ? m with { Journal = incarnation.Journal } : m)];
        return new(Renew(Voters), Renew(Outgoing), Renew(Learners)) { IsChanged = IsChanged, Removed = Removed };
    }

    /// <summary>The names of the voters and learners, for log lines.</summary>
    public override string ToString()
    {
        var voters = string.Join(", ", VoterIds);
        var learners = Learners.Count == 0 ? "" : $", learners {string.Join(", ", Learners.Select(l => l.Node))}";
        return IsJoint ? $"{voters} together with {string.Join(", ", OutgoingIds)}{learners}" : $"{voters}{learners}";
    }
}

/// <summary>A member as the log names it.</summary>
/// <param name="Node">The member.</param>
/// <param name="Journal">The number of its journal; 0 if every journal counts.</param>
/// <param name="Address">The address of its Akka.Remote endpoint as <c>host:port</c>; empty if other sources tell it.</param>
internal sealed record ConfiguredMember(NodeId Node, long Journal, string Address)
{
    /// <summary>For a learner: whether it gets a vote once it has caught up.</summary>
    public bool WillVote { get; init; }

    /// <summary>The voter whose place the learner takes then; null if it is an additional voter.</summary>
    public NodeId? Replaces { get; init; }

    /// <summary>For a learner: whether it joined by itself, so that the leader may give it a vote by itself.</summary>
    public bool IsSpare { get; init; }
}
