using Raft.Actors.Protocol;

namespace Raft.Actors.Membership;

/// <summary>
/// The members of the cluster and their journals: who the members are according to the log, this node's incarnation, and the
/// journals that the other members have reported (docs/design/lost-journals.md and docs/design/members.md). Pure.
/// </summary>
/// <param name="node">This node.</param>
/// <param name="configured">The voters that the settings name; empty if the cluster has yet to be bootstrapped.</param>
/// <param name="decode">Reads the members from an entry that changes them; null if it names none.</param>
internal sealed class ClusterMembers(
    NodeId node, IEnumerable<NodeId> configured, Func<ReadOnlyMemory<byte>, ClusterConfiguration?> decode)
{
    /// <summary>
    /// The newest journal position that each member has reported. A member that reports less later has forgotten something.
    /// </summary>
    private readonly Dictionary<NodeId, JournalStamp> _heard = [];

    /// <summary>The voters with which the cluster was formed.</summary>
    private NodeId[] _first = [];

    /// <summary>Whether the event that records this node's readmission has been handed to the journal.</summary>
    private bool _isReadmissionNoted;

    /// <summary>Whether the node belongs to a cluster.</summary>
    public bool IsFormed { get; private set; }

    /// <summary>The cluster.</summary>
    public ClusterId Cluster { get; private set; }

    /// <summary>See <see cref="JournalStamp.RecoveryNumber"/>.</summary>
    public long RecoveryNumber { get; private set; }

    /// <summary>The newest cluster with which a recovery was about to replace this one; null for none.</summary>
    public ClusterId? Successor
    {
        get => field?.Supersedes(Cluster) == true ? field : null;
        set;
    }

    /// <summary>Who the members are as of each entry of the log.</summary>
    public MemberHistory History { get; } = new(ClusterConfiguration.First(configured, []), decode);

    /// <summary>The members according to the newest entry of the log, committed or not (Raft §6).</summary>
    public ClusterConfiguration Current => History.Current;

    /// <summary>The voting members; while they change, the new ones.</summary>
    public NodeId[] Voters => Current.VoterIds;

    /// <summary>The other voters, the old and the new ones while they change.</summary>
    public IEnumerable<NodeId> OtherVoters => Current.VoterIds.Union(Current.OutgoingIds).Where(v => v != node);

    /// <summary>
    /// Whether no other node can have led this cluster, so that this one need not wait before it campaigns. A voter that is alone
    /// since a change must wait: the leader that removed itself may still have a lease.
    /// </summary>
    public bool WasAlwaysAlone => !Current.IsChanged && Current.IsVoter(node) && !OtherVoters.Any();

    /// <summary>This node and its journal; the number is 0 in a journal from before incarnations existed.</summary>
    public Incarnation Self { get; private set; } = new(node, Journal: 0);

    /// <summary>
    /// Whether the journal lacks data that this node had acknowledged, and no entry has readmitted the node since.
    /// </summary>
    public bool AwaitsReadmission { get; private set; }

    /// <summary>
    /// Whether another member has said that this node was removed, and no leader has contacted the node since. Then it does not
    /// campaign.
    /// </summary>
    public bool IsToldRemoved { get; set; }

    /// <summary>
    /// Whether this node bootstrapped its cluster alone and has never added a member. Then no other node can be its leader.
    /// </summary>
    public bool IsAlone => !Current.IsChanged && Voters.Length == 1 && !AwaitsReadmission;

    /// <summary>The node belongs to a cluster from now on.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="members">The members as of the start of the log.</param>
    /// <param name="recoveryNumber">The number of the recovery with which the cluster began; 0 for none.</param>
    public void Form(ClusterId cluster, ClusterConfiguration members, long recoveryNumber = 0)
    {
        (Cluster, RecoveryNumber, IsFormed) = (cluster, recoveryNumber, true);
        if (!members.IsChanged) _first = members.VoterIds;
        History.Restart(members);
    }

    /// <summary>The node's log continues as that of a new cluster, whatever the node has lost.</summary>
    public void Recover(ClusterId cluster, long recoveryNumber) =>
        (Cluster, RecoveryNumber, IsFormed, AwaitsReadmission) = (cluster, recoveryNumber, true, false);

    /// <summary>Whether a cluster is another execution of the recovery with which this one began.</summary>
    public bool IsOfOtherRecovery(ClusterId cluster, long recoveryNumber) =>
        recoveryNumber != RecoveryNumber
        && (cluster == Cluster ? recoveryNumber != 0 && RecoveryNumber != 0 : cluster.IsRivalOf(Cluster));

    /// <summary>A snapshot replaces the whole log.</summary>
    /// <param name="changed">The members as of its last entry; null if they are those with which the cluster was formed.</param>
    /// <param name="incarnations">Their incarnations.</param>
    public void Restart(ClusterConfiguration? changed, IReadOnlyList<Incarnation> incarnations) =>
        History.Restart(changed ?? (_first.Length == 0 ? History.Start : ClusterConfiguration.First(_first, incarnations)));

    /// <summary>
    /// Whether this node may campaign: it has a vote, or an entry that may not be committed has removed it. In that case the
    /// others may lack the entry, and nobody else could commit it (dissertation §4.2.2).
    /// </summary>
    public bool MayCampaign(LogIndex commitIndex) =>
        !AwaitsReadmission && !IsToldRemoved
        && (Current.IsVoter(node)
            || (History.ChangedAt > commitIndex && History.Previous.IsVoter(node) && !Current.Contains(node)));

    /// <summary>Whether this node is no longer a member, as far as it knows.</summary>
    public bool IsRemoved(LogIndex commitIndex) =>
        IsToldRemoved || (IsFormed && !Current.Contains(node) && History.ChangedAt <= commitIndex);

    /// <summary>Sets this node's incarnation.</summary>
    public void Become(Incarnation self) => Self = self;

    /// <summary>The journal lacks acknowledged data: the node is a new incarnation that waits for readmission.</summary>
    public void SeekReadmission(Incarnation self) => (Self, AwaitsReadmission, _isReadmissionNoted) = (self, true, false);

    /// <summary>Whether the node waits for readmission after all events so far, also those that are not on disk yet.</summary>
    public bool AwaitsReadmissionInJournal => AwaitsReadmission && !_isReadmissionNoted;

    /// <summary>Restores from a snapshot in the journal whether the node waits for readmission.</summary>
    public void Restore(bool awaitsReadmission) => AwaitsReadmission = awaitsReadmission;

    /// <summary>
    /// Marks the readmission of this node as noted, once the entry that readmits it and all entries before it are committed.
    /// </summary>
    /// <returns>Whether the caller must write the event now.</returns>
    public bool TryNoteReadmission(LogIndex commitIndex)
    {
        if (!AwaitsReadmission || _isReadmissionNoted) return false;
        if (History.AsOf(commitIndex).Find(node)?.Journal != Self.Journal) return false;
        return _isReadmissionNoted = true;
    }

    /// <summary>The readmission is on disk: the node is a full member again.</summary>
    public void OnReadmitted() => AwaitsReadmission = false;

    /// <summary>The journal stamp of this node's RPCs.</summary>
    /// <param name="durableSequenceNr">Sequence number of the newest event on disk.</param>
    public JournalStamp Stamp(long durableSequenceNr) => new(Self.Journal, durableSequenceNr, AwaitsReadmission, RecoveryNumber);

    /// <summary>Whether a vote or acknowledgement counts, because its sender's journal is the one that the log names.</summary>
    public bool Counts(RaftRpc answer) => Current.Counts(answer.From, answer.Journal);

    /// <summary>The newest journal position that a member has reported.</summary>
    public JournalStamp HeardOf(NodeId member) => _heard[member];

    /// <summary>
    /// Whether the sender's journal contains everything that this node knows it had. A reordered message can report less, too.
    /// Therefore the receiver of <see cref="JournalForgot"/> decides whether it forgot, and the message that reports less is not
    /// counted.
    /// </summary>
    public bool RemembersAll(RaftRpc rpc)
    {
        var journal = rpc.Journal;
        if (journal.Position == 0) return true;
        if (_heard.TryGetValue(rpc.From, out var heard) && heard.Number == journal.Number && heard.Position > journal.Position)
            return false;
        _heard[rpc.From] = journal;
        return true;
    }

    /// <summary>
    /// The sender lacks data that it had acknowledged. From now on everything it reports for this journal counts as less than
    /// before.
    /// </summary>
    public void OnForgotten(RaftRpc rpc) => _heard[rpc.From] = rpc.Journal with { Position = long.MaxValue };
}
