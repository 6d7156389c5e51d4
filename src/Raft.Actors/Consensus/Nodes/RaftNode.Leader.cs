using Akka.Actor;
using Raft.Actors.Log;
using Raft.Actors.Proposals;
using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Actors.Replication;
using Raft.Actors.Sessions;
using Raft.Actors.State;
using Raft.Actors.Storage;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Nodes;

/// <summary>
/// A leader accepts requests, replicates its log, and commits entries that a majority has (Raft §5.3, §5.4.2, §8).
/// </summary>
internal sealed partial class RaftNode
{
    private void BecomeLeader(string why)
    {
        var salt = _context.Numbers.Next(SessionOpening.Salts);
        var state = new LeaderState(Term, _members.Current, _log.LastIndex, _settings, Now)
        {
            Clock = new LogClock(_log.LastTime + _log.Idle.Elapsed, Now),
            Telemetry = new LeaderTelemetry(_context.Telemetry),
        };
        var proposals = new ProposalQueue(state, InheritedBytes(), salt, _settings, _handlers.Parts.Shared.Pending);
        var leader = new Leadership(state, proposals, _handlers, OnOwnWriteDurable);
        _settings.Attached.Jobs?.Open();
        Timers.Cancel(ElectionTimeout.Instance);
        Become(LeaderBehaviour(leader));
        var role = new RoleState(RaftRole.Leader)
        {
            Leave = leaving => StepDown(leader, leaving),
            AppendBatch = () => AppendBatch(leader),
            PendingProposals = () => proposals.PendingProposals,
            AwaitsCommit = () => state.Pace.Waits(CommitIndex),
            UndecidedCommands = () => leader.Decisions?.Undecided ?? 0,
            IsHibernating = () => state.IsHibernating,
            OutgoingSnapshot = () => leader.Snapshots.Outgoing?.Snapshot,
            LagsBehind = leader.Snapshots.LagsBehind,
        };
        Enter(role, Id, why);
        _handlers.Snapshots.GiveUpReception();
        state.BeginRound(Now);
        _handlers.Transfer.OnElected(Now);
        leader.Replicator.Append(EntryKind.NoOp, _machine.Announcement);
        leader.Replicator.StartHeartbeatTimer();
        CatchUpTo(state.FirstIndexOfTerm);
    }

    /// <summary>
    /// The size of inherited commands that may not be committed. A node that has just started does not know its commit index, so
    /// it counts none.
    /// </summary>
    private long InheritedBytes() => CommitIndex == LogIndex.Zero
        ? 0
        : _log.Range(CommitIndex.Next(), _log.LastIndex).Sum(e => (long)e.Command.Length);

    private UntypedReceive LeaderBehaviour(Leadership leader) => InRole(message => Leading(leader, message));

    private bool Leading(Leadership leader, object message)
    {
        if (leader.Hibernation.WakesUpFor(message)) OnHeartbeatDue(leader);
        switch (message)
        {
            case Propose propose: leader.Intake.OnPropose(propose); return true;
            case AppendAccepted reply when reply.Term == Term: OnAccepted(leader, reply); return true;
            case AppendRejected reply when reply.Term == Term: OnRejected(leader, reply); return true;
            case SnapshotReceived reply when reply.Term == Term: OnReceived(leader, reply); return true;
            case HeartbeatDue:
                OnHeartbeatDue(leader);
                ResumeWork(leader);
                return true;
            case LeaseLeadership when !Cluster.IsDrill(): OnLeaseLeadership(leader); return true;
            case GetCommitPosition { HoldMilliseconds: not 0 } get:
                _handlers.Archive.OnGetPosition(get);
                HoldCommits(leader, get.HoldMilliseconds);
                return true;
            case CommitHoldEnded: HoldCommits(leader, GetCommitPosition.Release); return true;
            case AppendEntries or InstallSnapshot when message is RaftRpc rpc && rpc.Term == Term:
                _handlers.Admission.RefuseSecondLeader(rpc);
                return true;
            default: return leader.Receive(message);
        }
    }

    private void StepDown(Leadership leader, Leaving leaving)
    {
        _election.OnSteppedDown(leader.State.LeasedUntil);
        _log.Idle.OnSteppedDown(leader.Effects.UnrecordedTime);
        leader.End(leaving);
    }

    /// <summary>
    /// Appends the proposals that arrived during the last write: a few batches, one disk sync. What exceeds the limit of a write
    /// waits for the next one. During a leadership transfer proposals wait, so that the target can catch up (dissertation §3.10).
    /// </summary>
    private void AppendBatch(Leadership leader)
    {
        if (leader.State.Pace.Waits(CommitIndex)) return;
        var room = (long)DurableJournal.MaxAppendsPerWrite * _settings.MaxAppendBytes;
        while (room > 0 && leader.Proposals.PendingProposals > 0 && !_handlers.Transfer.HoldsCommands)
        {
            var batch = leader.Proposals.DrainBatch(_log.LastIndex, Now);
            leader.Replicator.Append(batch);
            room -= batch.EncodedBytes;
            var mayWait = leader.Proposals.PendingProposals == 0 && leader.State.HasNearQuorum(CommitIndex);
            leader.State.Pace.OnAppended(batch, mayWait, Now);
        }
    }

    /// <summary>A hold can't be prolonged, so no sender can stop the group.</summary>
    private void HoldCommits(Leadership leader, int milliseconds)
    {
        if (leader.State.HoldsCommits == (milliseconds > 0)) return;
        leader.State.HoldsCommits = milliseconds > 0;
        var time = TimeSpan.FromMilliseconds(Math.Min(milliseconds, GetCommitPosition.MaxHold));
        if (leader.State.HoldsCommits) _context.Schedule(new CommitHoldEnded(), time);
        else CommitByCounting(leader);
    }

    private void OnOwnWriteDurable(Leadership leader)
    {
        if (_state.Leads(leader.State.Term)) CommitByCounting(leader);
    }

    private void OnHeartbeatDue(Leadership leader)
    {
        if (_settings.IsCheckQuorumOn && ReasonToStepDown(leader) is { } why)
        {
            WaitForLeader(why);
            return;
        }

        leader.Replicator.StartHeartbeatTimer();
        leader.BeforeHeartbeats();
        leader.State.BeginRound(Now);
        leader.Replicator.SendHeartbeats(
            leader.Hibernation.Propose(), _machine.Integrity.Comparison.OnHeartbeat(_members.Current));
        leader.AfterHeartbeats();
    }

    /// <summary>
    /// Check quorum (dissertation §6.2): a leader that no majority answers, or whose disk is stalled, only prevents the election
    /// of one that works.
    /// </summary>
    private string? ReasonToStepDown(Leadership leader)
    {
        var limit = _settings.ElectionTimeoutMax;
        var isSoleVoter = _members.Current is { IsJoint: false, VoterIds: [var sole] } && sole == _context.Id;
        if (isSoleVoter && !_journal.IsStalled) return null;
        return _journal.IsStalled ? $"its disk has been stalled for {limit.TotalMilliseconds} ms"
            : Now - leader.State.Rounds.UnconfirmedSince > limit ? $"no majority answered for {limit.TotalMilliseconds} ms"
            : null;
    }

    private void OnAccepted(Leadership leader, AppendAccepted reply)
    {
        if (_handlers.Admission.IsForeign(leader.State, reply, reply.MatchIndex, reply.Round)) return;
        var progress = leader.Readmission.ProgressOf(reply);
        var transfer = progress.Transfer;
        progress.NeedsStateAt = reply.NeedsStateAt;
        progress.OnAccepted(reply.MatchIndex, leader.State.Rounds.Newest);
        if (transfer is not null && progress.Transfer is null) _context.Telemetry.SnapshotEnds("send", transfer.Began);
        leader.State.Telemetry.Accepted(reply);
        progress.IsNear = progress.IsNear || _handlers.Parts.Shared.Near.Learn(
            reply.From, _context.Peers.AddressOf(reply.From), leader.State.Pace.IsInTime(progress, Now));
        _machine.Integrity.Comparison.OnAnswer(reply.From, reply.Report);
        progress.Preference = reply.Preference;
        if (FormatGate.Learn(progress, reply.Features)) leader.Decisions?.CheckReaders();
        progress.IsHasty = reply.KeepsLeaderFor < _settings.ElectionTimeoutMin;
        if (!progress.IsHasty) progress.LeaseRound = Math.Max(progress.LeaseRound, reply.Round);
        progress.CatchUp?.OnMatch(progress.Match, _log.LastIndex, Now);
        CommitByCounting(leader);
        leader.Snapshots.Refill(progress, reply.Round);
        leader.Replicator.Replicate(reply.From, progress);
        leader.Reads.OnRound(progress, reply.Round);
        leader.Transfer.PursueTransfer();
        if (reply.HibernationEpoch != 0) leader.Hibernation.OnHibernates(progress, reply);
    }

    /// <summary>Skips a whole term of conflicting entries at once (end of Raft §5.3).</summary>
    private void OnRejected(Leadership leader, AppendRejected reply)
    {
        if (_handlers.Admission.IsForeign(leader.State, reply, reply.RejectedIndex, reply.Round)) return;
        var progress = leader.Readmission.ProgressOf(reply);
        var retryAt = reply.ConflictTerm is { } term && _log.LastIndexOf(term) is { } last && last < reply.RejectedIndex
            ? last.Next()
            : reply.ConflictIndex;
        if (progress.HasForgotten(LogIndex.Min(retryAt, reply.RejectedIndex), reply.Round))
        {
            leader.Readmission.OnForgotten(reply);
            return;
        }

        leader.State.Telemetry.Rejected(reply);
        var isNews = progress.OnRejected(reply.RejectedIndex, retryAt);
        if (isNews && reply.RejectedIndex < _log.FirstIndex) progress.BeginSnapshot(_log.FirstIndex);
        progress.Transfer?.OnRound(reply.Round);
        if (isNews || progress.Mode == ReplicationMode.Snapshot) leader.Replicator.Replicate(reply.From, progress);
        leader.Reads.OnRound(progress, reply.Round);
    }

    private void OnReceived(Leadership leader, SnapshotReceived reply)
    {
        if (_handlers.Admission.IsForeign(leader.State, reply, reply.Index, reply.Round)) return;
        var progress = leader.Readmission.ProgressOf(reply);
        if (progress.Transfer?.OnReceived(reply.Index, reply.Part, reply.Offset) == true)
            leader.Replicator.Replicate(reply.From, progress);
        leader.Reads.OnRound(progress, reply.Round);
    }

    /// <summary>
    /// Only entries of the leader's own term are committed by counting replicas; they commit all entries before them (Raft
    /// §5.4.2).
    /// </summary>
    private void CommitByCounting(Leadership leader)
    {
        if (leader.State.HoldsCommits) return;
        var match = leader.State.MajorityMatch(_journal.DurableIndex);
        match = leader.ReadLeases.Committable(match);
        if (match <= CommitIndex || _log.TermAt(match) != Term) return;
        var isChanging = _members.History.ChangedAt > CommitIndex;
        Commit(match, leader.DrainCommitted(match));
        leader.Reads.BeginReadRound();
        if (isChanging) leader.Changes.ContinueChange();
    }

    /// <summary>
    /// Without a lease, work would wait for ever. So the leader takes the place of its successor and is elected for the next
    /// term, in which a late TimeoutNow means nothing.
    /// </summary>
    private void OnLeaseLeadership(Leadership leader)
    {
        _context.Answer(leader.Lease.Grant(_machine.LastApplied));
        if (leader.Lease.NeedsNewTerm && MayTakeOver) BecomeCandidate(isTransfer: true);
    }

    /// <summary>Scripts and reads ask for no leadership, so the leader looks for their need of it itself.</summary>
    private void ResumeWork(Leadership leader)
    {
        if (_state.Leads(leader.State.Term) && leader.Lease.IsNewTermDue() && MayTakeOver) BecomeCandidate(isTransfer: true);
    }
}
