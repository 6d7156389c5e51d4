using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Runtime;
using Raft.Actors.SignedLogs;
using Raft.Actors.Signing;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.Storage;
using Raft.Actors.Telemetry;
using Raft.Actors.Transfers;

namespace Raft.Actors.Inspection;

/// <summary>Describes a node's state: for messages that request it, and for the gauges. It changes nothing.</summary>
internal sealed class NodeInspector(
    NodeContext node, IRaftState state, DurableJournal journal, StateMachineLink machine, ElectionTimer election,
    NodeSnapshots snapshots, LogReader reader, LeadershipTransfer transfer, SignedLog? signed)
{
    /// <summary>The tampering that this node has found.</summary>
    public IReadOnlyList<Tampering> Findings => signed?.Findings ?? [];

    public bool IsHibernating => election.IsSuspended || state.Current.IsHibernating();

    /// <inheritdoc cref="NodeStatus.Backup"/>
    public required Func<BackupStatus?> Backup { private get; init; }

    /// <summary>Returns why a sole node waits for the further members that its settings name; null if it does not.</summary>
    public required Func<string?> WhyGrowthWaits { get; init; }

    public NodeStatus Status() => machine.Integrity.AddTo(StatusOfRaft());

    private NodeStatus StatusOfRaft() => new(
        node.Id,
        state.Cluster,
        node.Settings.Group,
        state.Role,
        state.Term,
        state.VotedFor,
        state.Leader,
        state.CommitIndex,
        machine.LastApplied,
        state.Log.LastIndex,
        state.Log.LastTerm,
        snapshots.Index,
        journal.DurableIndex,
        [.. state.Members.Current.All.Where(m => state.Members.Current.IsVoter(m.Node)).Select(VoterStatus)],
        state.Log.FirstIndex,
        state.Role == RaftRole.Leader || election.IsSuspended ? null : election.Timeout,
        state.Role == RaftRole.Leader || election.IsSuspended ? null : election.Left(node.Now),
        state.Members.AwaitsReadmission)
    {
        WasAlwaysAlone = state.Members.WasAlwaysAlone,
        Learners =
        [
            .. state.Members.Current.Learners.Select(l => new LearnerStatus(l.Node, node.Peers.AddressOf(l.Node))
            {
                WillVote = l.WillVote,
                Replaces = l.Replaces,
            }),
        ],
        IsChangingMembers = state.Members.Current.IsChanging || state.Members.History.ChangedAt > state.CommitIndex,
        Backlog = state.Startup.BacklogAt(machine.LastApplied, journal.DurableIndex, node.Now),
        SnapshotProblem = snapshots.Problem,
        HasFirstMembers = !state.Members.Current.IsChanged,
        HasLostState = machine.IsLost,
        Backup = Backup(),
        Successor = state.Members.Successor,
        StoreAhead = machine.Store.Ahead?.Last,
        WhyNoCampaign = WhyNoCampaign(),
        IsRemoved = state.Leader is null && state.Members.IsRemoved(state.CommitIndex),
        WhyReadOnly = node.Settings.WhyReadOnly(),
        SpaceAlarm = machine.Quota.Alarm,
        Room = machine.Quota.MeasureRoom(),
        Limits = node.Telemetry.Limits.NearlyFull(),
        StateBytes = machine.Quota.Machine is null ? snapshots.Newest?.Length ?? 0 : machine.Quota.MachineBytes,
        TamperAlarm = Findings.Count == 0 ? null : string.Join(' ', Findings.Select(finding => finding.Text)),
        LeaderWorkAlarm = node.Settings.Attached.Jobs?.Alarm,
        Preference = transfer.Preference,
        IsHibernating = IsHibernating,
        Host = node.Settings.Attached.Host,
        RoleReason = state.Current.Reason,
        PreVoteRounds = state.Current.PreVoteRounds,
    };

    private string? WhyNoCampaign() =>
        state.Members.AwaitsReadmission ? "it has lost journal data"
        : !state.Members.MayCampaign(state.CommitIndex) ? "it has no vote"
        : machine.IsLost ? "it has lost its state"
        : WhyGrowthWaits() is { } why ? why
        : !node.Settings.Attached.MayCampaign(state.Cluster)
            ? "its process waits to learn whether a recovery has replaced its cluster"
        : journal.IsStalled ? node.Settings.WhyReadOnly() ?? "its disk is stalled"
        : null;

    public NodeStatus LeaderStatus(LeaderState leader)
    {
        var status = Status();
        return status with
        {
            CommitDurations = leader.Telemetry.CommitDurations,
            Followers = leader.FollowerStatuses(state.CommitIndex, node.Now),
            Learners = [.. status.Learners.Select(l => leader.WithProgress(l, state.CommitIndex, node.Now))],
        };
    }

    public NodeReading Reading() => new(
        state.Role, state.Term, state.CommitIndex, machine.LastApplied, state.Log.LastIndex, journal.Unwritten,
        machine.Unanswered)
    {
        KnowsLeader = state.Leader is not null,
        StateBytes = machine.Quota.StateBytes,
        LacksSpace = machine.Quota.IsShort,
        FoundTampering = Findings.Count > 0,
        Jobs = node.Settings.Attached.Jobs,
        BackupAge = Backup() is { } backup ? TimeSince(node.Now - backup.Age) : null,
        HasBackupAlarm = Backup() is { Problem: not null } or { Warning: not null },
    };

    private Func<TimeSpan> TimeSince(TimeSpan moment) => () => node.Now - moment;

    public void OnGetLog(GetLog page)
    {
        const int MaxEntries = 1000;
        var (requester, limit) = (node.Sender, Math.Clamp(page.Limit, 1, MaxEntries));
        var from = LogIndex.Max(page.From, state.Log.FirstIndex);
        void Reply(IReadOnlyList<LogEntry> entries) => requester.Tell(
            new LogPage(entries, state.CommitIndex, machine.LastApplied, state.Log.LastIndex)
            {
                FirstIndex = state.Log.FirstIndex,
                Receipt = signed?.ReceiptOf(entries),
                WithoutChanges = machine.WithoutChanges(entries),
                HasJsonCommands = machine.HasJsonCommands,
            },
            node.Self);
        if (from <= state.Log.InMemoryAfter.Index) reader.Read(from, entries => Reply([.. reader.Fitting(entries).Take(limit)]));
        else Reply(state.Log.Slice(from, limit, node.Settings.MaxAppendBytes));
    }

    /// <summary>What a node that only verifies its journal has found there.</summary>
    /// <param name="snapshot">The journal's newest snapshot, if it has one.</param>
    public object Verification(StoredSnapshot? snapshot)
    {
        var newest = state.Log.Last == (snapshot?.Last ?? LogPoint.Zero) ? null : signed?.Newest;
        var signers = new[] { snapshot?.Signature, newest }.OfType<SignedHead>().Select(s => s.Head);
        return state.Members.IsFormed
            ? Status() with { Verified = [.. signers] }
            : new NodeDown(node.Id, "its journal belongs to no cluster yet.", IsHalted: true);
    }

    private MemberStatus VoterStatus(ConfiguredMember voter)
    {
        var members = state.Members.Current;
        return new MemberStatus(voter.Node, node.Peers.AddressOf(voter.Node))
        {
            Phase = !members.IsJoint || (members.VoterIds.Contains(voter.Node) && members.OutgoingIds.Contains(voter.Node))
                ? MemberPhase.Stable
                : members.VoterIds.Contains(voter.Node) ? MemberPhase.Joining : MemberPhase.Leaving,
        };
    }
}
