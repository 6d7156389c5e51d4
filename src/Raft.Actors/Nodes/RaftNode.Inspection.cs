using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Nodes;

/// <summary>
/// The node's state, for messages that request it and for the simulation, which reads it between two messages on the same thread.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>Whether the node belongs to a cluster.</summary>
    public bool TakesPart => _members.IsFormed;

    public RaftRole Role => _current.Role;

    public Term Term => _term;

    public NodeId? VotedFor => _votedFor;

    public NodeId? Leader => _leader;

    public LogIndex CommitIndex => _commitIndex;

    public LogIndex LastApplied => _machine.LastApplied;

    public LogIndex DurableIndex => _journal.DurableIndex;

    public LogIndex SnapshotIndex => _snapshots.Index;

    public long StateBytes => _machine.Quota.StateBytes;

    public RaftLog Entries => _log;

    public ClusterConfiguration Members => _members.Current;

    public Incarnation Incarnation => _members.Self;

    public bool AwaitsReadmission => _members.AwaitsReadmission;

    /// <summary>Proposals that are not in the log yet.</summary>
    public int PendingProposals => _current.PendingProposals();

    /// <summary>Whether a write to the journal is under way.</summary>
    public bool IsWriting => _journal.IsWriting;

    /// <summary>Whether the journal is deleting events that a snapshot replaces.</summary>
    public bool IsDeleting => _journal.IsDeleting;

    /// <summary>Whether a snapshot is due and has not begun yet.</summary>
    public bool IsTakingSnapshot => _snapshots.IsTaking;

    /// <summary>Whether a leadership transfer is under way.</summary>
    public bool IsTransferring => _transfer.IsUnderWay;

    /// <summary>Whether the node hibernates, see <c>RaftNode.Hibernation.cs</c>.</summary>
    public bool IsHibernating => _election.IsSuspended || _current.IsHibernating();

    private NodeStatus Status() => new(
        Id,
        Cluster,
        _settings.Group,
        Role,
        _term,
        _votedFor,
        _leader,
        _commitIndex,
        _machine.LastApplied,
        _log.LastIndex,
        _log.LastTerm,
        _snapshots.Index,
        _journal.DurableIndex,
        [.. _members.Current.All.Where(m => _members.Current.IsVoter(m.Node)).Select(VoterStatus)],
        _log.FirstIndex,
        Role == RaftRole.Leader || _election.IsSuspended ? null : _election.Timeout,
        Role == RaftRole.Leader || _election.IsSuspended ? null : _election.Left(Now),
        _members.AwaitsReadmission)
    {
        Learners =
        [
            .. _members.Current.Learners.Select(l => new LearnerStatus(l.Node, _peers.AddressOf(l.Node))
            {
                WillVote = l.WillVote,
                Replaces = l.Replaces,
            }),
        ],
        IsChangingMembers = _members.Current.IsChanging || _members.History.ChangedAt > _commitIndex,
        SnapshotProblem = _snapshots.Failure,
        IsRemoved = _leader is null && _members.IsRemoved(_commitIndex),
        WhyReadOnly = _settings.WhyReadOnly(),
        SpaceAlarm = _machine.Quota.Alarm,
        TamperAlarm = Findings.Count == 0 ? null : string.Join(' ', Findings.Select(finding => finding.Text)),
        Preference = _transfer.Preference,
        IsHibernating = IsHibernating,
        Host = _settings.Host,
        RoleReason = _current.Reason,
        PreVoteRounds = _current.PreVoteRounds,
    };

    private NodeStatus LeaderStatus(LeaderState leader)
    {
        var status = Status();
        return status with
        {
            Followers = leader.FollowerStatuses(_commitIndex, Now),
            Learners = [.. status.Learners.Select(l => leader.WithProgress(l, _commitIndex, Now))],
        };
    }

    private MemberStatus VoterStatus(ConfiguredMember voter)
    {
        var members = _members.Current;
        return new MemberStatus(voter.Node, _peers.AddressOf(voter.Node))
        {
            Phase = !members.IsJoint || (members.VoterIds.Contains(voter.Node) && members.OutgoingIds.Contains(voter.Node))
                ? MemberPhase.Stable
                : members.VoterIds.Contains(voter.Node) ? MemberPhase.Joining : MemberPhase.Leaving,
        };
    }

    private NodeReading Reading() => new(
        Role, _term, _commitIndex, _machine.LastApplied, _log.LastIndex, _journal.Unwritten, _machine.Unanswered)
    {
        StateBytes = StateBytes,
        LacksSpace = _machine.Quota.IsShort,
        FoundTampering = Findings.Count > 0,
    };

    private void OnGetLog(GetLog page)
    {
        const int MaxEntries = 1000;
        var (requester, limit) = (Sender, Math.Clamp(page.Limit, 1, MaxEntries));
        var from = LogIndex.Max(page.From, _log.FirstIndex);
        void Reply(IReadOnlyList<LogEntry> entries) => requester.Tell(
            new LogPage(entries, _commitIndex, _machine.LastApplied, _log.LastIndex)
            {
                FirstIndex = _log.FirstIndex,
                Receipt = ReceiptOf(entries),
                WithoutChanges = _machine.WithoutChanges(entries),
            },
            Self);
        if (from <= _log.InMemoryAfter.Index) ReadEntries(from, entries => Reply([.. Fitting(entries).Take(limit)]));
        else Reply(_log.Slice(from, limit, _settings.MaxAppendBytes));
    }
}
