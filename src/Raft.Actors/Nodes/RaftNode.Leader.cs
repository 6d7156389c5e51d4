using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Nodes;

/// <summary>
/// A leader accepts requests, replicates its log, and commits entries that a majority has (Raft §5.3, §5.4.2, §8).
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>
    /// The limit of one write, in multiples of <c>raft.max-append-bytes</c>. Without it, a slow disk would look stalled under
    /// load.
    /// </summary>
    private const int MaxAppendsPerWrite = 4;

    private void BecomeLeader(string why)
    {
        var salt = _numbers.Next(SessionOpening.Salts);
        var leader = new LeaderState(_term, _members.Current, _log.LastIndex, InheritedBytes(), salt, _settings, Now)
        {
            Clock = new LogClock(_log.LastTime + _log.Idle.Elapsed, Now),
            Telemetry = new LeaderTelemetry(_telemetry),
            PendingOfProcess = _shared.Pending,
        };
        Timers.Cancel(ElectionTimeout.Instance);
        Become(LeaderBehaviour(leader));
        var role = new RoleState(RaftRole.Leader)
        {
            Leave = leaving => StepDown(leader, leaving),
            AppendBatch = () => AppendBatch(leader),
            PendingProposals = () => leader.PendingProposals,
            IsHibernating = () => leader.IsHibernating,
            OutgoingSnapshot = () => leader.Outgoing?.Snapshot,
        };
        Enter(role, Id, why);
        _snapshots.GiveUpReception();
        leader.BeginRound(Now);
        _transfer.OnElected(Now);
        AppendNoOp(leader);
        StartHeartbeatTimer();
    }

    /// <summary>
    /// The size of inherited commands that may not be committed. A node that has just started does not know its commit index, so
    /// it counts none.
    /// </summary>
    private long InheritedBytes() => _commitIndex == LogIndex.Zero
        ? 0
        : _log.Range(_commitIndex.Next(), _log.LastIndex).Sum(e => (long)e.Command.Length);

    private UntypedReceive LeaderBehaviour(LeaderState leader) => InRole(message => Leading(leader, message));

    private bool Leading(LeaderState leader, object message)
    {
        if (IsUse(message)) OnUsed(leader);
        switch (message)
        {
            case Propose propose: OnPropose(leader, propose); return true;
            case ClientQuery { Consistency: ReadConsistency.Lease } query: OnLeaseQuery(leader, query); return true;
            case ClientQuery { Consistency: not ReadConsistency.Stale } query: OnClientQuery(leader, query); return true;
            case RequestReadIndex request when request.Term == _term: OnRequestReadIndex(leader, request); return true;
            case AppendAccepted reply when reply.Term == _term: OnAccepted(leader, reply); return true;
            case AppendRejected reply when reply.Term == _term: OnRejected(leader, reply); return true;
            case SnapshotReceived reply when reply.Term == _term: OnReceived(leader, reply); return true;
            case HeartbeatDue: OnHeartbeatDue(leader); return true;
            case CheckpointDue: OnCheckpointDue(leader); return true;
            case LeaseLeadership: OnLeaseLeadership(leader); return true;
            case TakeEffects take: OnTakeEffects(leader, take); return true;
            case GetStatus: Sender.Tell(LeaderStatus(leader)); return true;
            case TransferLeadership transfer: OnTransferLeadership(leader, transfer); return true;
            case TransferOnShutdown: OnTransferOnShutdown(leader); return true;
            case ChangeMembers request: OnChangeMembers(leader, request.Change); return true;
            case BootstrapPresence presence when !_members.Current.Contains(presence.From.Node):
                OnOutsider(leader, presence);
                return false;
            case BootstrapPresence presence: WarnTwin(leader, presence.From.Node); return false;
            case RequestPreVote request: WarnTwin(leader, request.From); return false;
            case EntriesApplied applied: OnApplied(leader, applied); return false;
            case AppendEntries or InstallSnapshot when message is RaftRpc rpc && rpc.Term == _term:
                WarnOnce($"{rpc.From} claims to lead term {_term}, which {Id} leads: a defect, or a forged message.");
                return true;
            default: return false;
        }
    }

    private void StepDown(LeaderState leader, Leaving leaving)
    {
        Timers.Cancel(HeartbeatDue.Instance);
        Timers.Cancel(CheckpointDue.Instance);
        _election.OnSteppedDown(leader.LeasedUntil);
        _log.Idle.OnSteppedDown(UnrecordedTime(leader));
        leader.AnswerAll(Context.Parent, leaving);
        leader.Changes.DrainCommitted(LogIndex.Limit)?.Tell(
            new MembersRefused(
                MembersRefusal.Undecided,
                $"{Id} lost leadership before the change was committed. Check the members, and try again if necessary."),
            Context.Parent);
        if (leaving == Leaving.Node) _peers.Signals.BeginEpoch();
    }

    private void OnPropose(LeaderState leader, Propose propose)
    {
        if (_settings.WhyReadOnly() is { } why && (!_settings.IsOnReserve() || HasSuccessor(leader)))
        {
            RefuseWrites(leader, propose, why);
            return;
        }

        var noSpace = _machine.Quota.Alarm;
        ReplyBatches? refusals = null;
        void Refuse(Proposal proposal, ClientReply reply, string reason)
        {
            if (!TryHoldRefusal(leader, proposal, reply))
                (refusals ??= new ReplyBatches(Context.Parent, _settings.MaxAppendBytes)).Add(Sender, reply);
            _telemetry.Refused(reason);
        }

        foreach (var proposal in propose.Proposals)
        {
            if (ProposalGuard.Problem(proposal, _settings) is { } problem)
                Refuse(proposal, new RequestRefused(proposal.RequestId, problem), "invalid");
            else if (noSpace is not null && _machine.Quota.NeedsSpace(proposal))
                Refuse(proposal, new ReadOnly(proposal.RequestId, noSpace) { LacksSpace = true }, "no-space");
            else if (_machine.IsLagging || !leader.TryEnqueue(proposal, Sender))
                Refuse(proposal, new Overloaded(proposal.RequestId), "overloaded");
        }

        refusals?.Send();
        if (leader.Refusals.Count > 0) BeginReadRound(leader);
    }

    private bool HasSuccessor(LeaderState leader) =>
        leader.PreferredSuccessor(_transfer.Preference, _commitIndex, Now) is not null;

    /// <summary>
    /// The disk takes no commands. While another node can take over, clients look for it; otherwise they learn the reason.
    /// </summary>
    private void RefuseWrites(LeaderState leader, Propose propose, string why)
    {
        foreach (var _ in propose.Proposals) _telemetry.Refused("read-only");
        if (HasSuccessor(leader))
        {
            Redirect(propose.Proposals.Select(p => p.RequestId));
            return;
        }

        var replies = new ReplyBatches(Context.Parent, _settings.MaxAppendBytes);
        foreach (var proposal in propose.Proposals)
        {
            var refusal = new ReadOnly(proposal.RequestId, $"{Id} leads and accepts no writes: {why}.");
            if (!TryHoldRefusal(leader, proposal, refusal)) replies.Add(Sender, refusal);
        }

        replies.Send();
        if (leader.Refusals.Count > 0) BeginReadRound(leader);
    }

    /// <summary>
    /// Appends the proposals that arrived during the last write: a few batches, one disk sync. What exceeds the limit of a write
    /// waits for the next one. During a leadership transfer proposals wait, so that the target can catch up (dissertation §3.10).
    /// </summary>
    private void AppendBatch(LeaderState leader)
    {
        var room = (long)MaxAppendsPerWrite * _settings.MaxAppendBytes;
        while (room > 0 && leader.PendingProposals > 0 && !IsTransferring)
        {
            var batch = leader.DrainBatch(_log.LastIndex, Now);
            Append(leader, batch);
            room -= batch.EncodedBytes;
        }
    }

    private void AppendNoOp(LeaderState leader) =>
        Append(leader, [new LogEntry(_log.LastIndex.Next(), _term, EntryKind.NoOp, default) { Time = leader.Clock.At(Now) }]);

    private void Append(LeaderState leader, IReadOnlyList<LogEntry> entries)
    {
        if (AppendOwn(entries)) leader.OnMembers(_members.Current, _log.LastIndex, Now);
        _journal.WhenDurable(() => OnOwnWriteDurable(leader));
        foreach (var (id, progress) in leader.Followers) Replicate(leader, id, progress);
    }

    private void OnOwnWriteDurable(LeaderState leader)
    {
        if (Role != RaftRole.Leader || _term != leader.Term) return;
        CommitByCounting(leader);
    }

    /// <summary>Sends the follower the entries that it lacks, as far as its window allows.</summary>
    private void Replicate(LeaderState leader, NodeId id, Progress progress)
    {
        progress.OnCompacted(_log.FirstIndex);
        if (progress.Mode == ReplicationMode.Snapshot) SendSnapshot(leader, id, progress);
        while (progress.CanSend && progress.Next <= _log.LastIndex)
        {
            if (progress.Next <= _log.InMemoryAfter.Index)
            {
                ReadOlderEntries(leader, id, progress);
                return;
            }

            SendEntries(leader, id, progress, _log.Slice(progress.Next, _settings.MaxAppendEntries, _settings.MaxAppendBytes));
        }
    }

    private void SendEntries(LeaderState leader, NodeId id, Progress progress, IReadOnlyList<LogEntry> entries)
    {
        Send(leader, id, progress, entries, _peers[id]);
        progress.OnSent(entries[^1].Index, entries.Sum(e => e.EncodedBytes));
    }

    private void Send(
        LeaderState leader, NodeId id, Progress progress, IReadOnlyList<LogEntry> entries, IActorRef to, long hibernation = 0)
    {
        progress.OnCompacted(_log.FirstIndex);
        var previous = progress.Next.Previous();
        var previousTerm = _log.TermAt(previous)
            ?? throw new InvalidOperationException(
                $"{id} needs entry {progress.Next}, but the log has entries {_log.FirstIndex} to {_log.LastIndex}.");
        var append = new AppendEntries(
            Cluster, Id, _term, previous, previousTerm, entries, _commitIndex, leader.Rounds.Newest)
        {
            HasChangedMembers = _members.Current.IsChanged,
            HibernationEpoch = hibernation,
            Head = HeadOf(entries, previous),
            Journal = Stamp,
        };
        to.Tell(leader.Telemetry.Sending(id, append));
    }

    private void StartHeartbeatTimer() =>
        Timers.StartSingleTimer(HeartbeatDue.Instance, HeartbeatDue.Instance, _peers.UntilHeartbeat(_settings.HeartbeatInterval));

    private void OnHeartbeatDue(LeaderState leader)
    {
        if (_settings.IsCheckQuorumOn && ReasonToStepDown(leader) is { } why)
        {
            ResetElectionTimer();
            BecomeFollower(leader: null, why);
            return;
        }

        StartHeartbeatTimer();
        leader.GiveUpSnapshots(Now);
        DeleteReplaced();
        leader.ForgetRemoved(_members.History.ChangedAt, _commitIndex, Now);
        leader.BeginRound(Now);
        var hibernation = ProposeHibernation(leader);
        foreach (var (id, progress) in leader.Followers)
        {
            progress.Observe(_commitIndex, Now);
            if (progress.CanSend && progress.Next <= _log.LastIndex) Replicate(leader, id, progress);
            else Send(leader, id, progress, entries: [], _peers.Heartbeats(id), hibernation);
        }

        ConfirmRounds(leader);
        if (_telemetry.Gauges.AreRead) _telemetry.Gauges.Leader = leader.Reading(_log.LastIndex, _commitIndex, Now);
        PursueTransfer(leader);
        ShareHeads();
        TransferToPreferred(leader);
        ContinueChange(leader);
    }

    /// <summary>
    /// Check quorum (dissertation §6.2): a leader that no majority answers, or whose disk is stalled, only prevents the election
    /// of one that works.
    /// </summary>
    private string? ReasonToStepDown(LeaderState leader)
    {
        var limit = _settings.ElectionTimeoutMax;
        return _journal.IsStalled ? $"its disk has been stalled for {limit.TotalMilliseconds} ms"
            : Now - leader.Rounds.UnconfirmedSince > limit ? $"no majority answered for {limit.TotalMilliseconds} ms"
            : null;
    }

    private void OnAccepted(LeaderState leader, AppendAccepted reply)
    {
        if (IsForeign(leader, reply, reply.MatchIndex, reply.Round)) return;
        var progress = ProgressOf(leader, reply);
        var transfer = progress.Transfer;
        progress.OnAccepted(reply.MatchIndex, leader.Rounds.Newest);
        if (transfer is not null && progress.Transfer is null) _telemetry.SnapshotEnds("send", transfer.Began);
        leader.Telemetry.Accepted(reply);
        (progress.Preference, progress.ReadsMembers) = (reply.Preference, reply.ReadsMembers);
        progress.IsHasty = reply.KeepsLeaderFor < _settings.ElectionTimeoutMin;
        if (!progress.IsHasty) progress.LeaseRound = Math.Max(progress.LeaseRound, reply.Round);
        progress.CatchUp?.OnMatch(progress.Match, _log.LastIndex, Now);
        CommitByCounting(leader);
        Replicate(leader, reply.From, progress);
        OnRound(leader, progress, reply.Round);
        PursueTransfer(leader);
        if (reply.HibernationEpoch != 0) OnHibernates(leader, progress, reply);
    }

    /// <summary>Skips a whole term of conflicting entries at once (end of Raft §5.3).</summary>
    private void OnRejected(LeaderState leader, AppendRejected reply)
    {
        if (IsForeign(leader, reply, reply.RejectedIndex, reply.Round)) return;
        var progress = ProgressOf(leader, reply);
        var retryAt = reply.ConflictTerm is { } term && _log.LastIndexOf(term) is { } last && last < reply.RejectedIndex
            ? last.Next()
            : reply.ConflictIndex;
        if (progress.HasForgotten(LogIndex.Min(retryAt, reply.RejectedIndex), reply.Round))
        {
            OnForgotten(leader, reply);
            return;
        }

        leader.Telemetry.Rejected(reply);
        var isNews = progress.OnRejected(reply.RejectedIndex, retryAt);
        if (isNews && reply.RejectedIndex < _log.FirstIndex) progress.BeginSnapshot(_log.FirstIndex);
        progress.Transfer?.OnRound(reply.Round);
        if (isNews || progress.Mode == ReplicationMode.Snapshot) Replicate(leader, reply.From, progress);
        OnRound(leader, progress, reply.Round);
    }

    /// <summary>
    /// Whether an answer is about an entry or a round that this leader never sent, which no correct follower sends, or from a
    /// node that was removed.
    /// </summary>
    private bool IsForeign(LeaderState leader, RaftRpc reply, LogIndex index, long round)
    {
        if (!leader.Followers.ContainsKey(reply.From)) return true;
        if (index <= _log.LastIndex && round <= leader.Rounds.Newest) return false;
        WarnOnce($"{reply.GetType().Name} from {reply.From} refers to entry {index} and round {round}, but the log ends at "
            + $"{_log.LastIndex} and the newest round is {leader.Rounds.Newest}.");
        return true;
    }

    /// <summary>
    /// Only entries of the leader's own term are committed by counting replicas; they commit all entries before them (Raft
    /// §5.4.2).
    /// </summary>
    private void CommitByCounting(LeaderState leader)
    {
        var match = leader.MajorityMatch(_journal.DurableIndex);
        if (match <= _commitIndex || _log.TermAt(match) != _term) return;
        var isChanging = _members.History.ChangedAt > _commitIndex;
        Commit(match, leader.DrainCommitted(match));
        BeginReadRound(leader);
        if (isChanging) ContinueChange(leader);
    }
}
