using Akka.Actor;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Nodes;

/// <summary>A follower answers leaders and candidates. If it hears from neither, it starts an election (Raft §5.2).</summary>
internal sealed partial class RaftNode
{
    /// <returns>The behaviour, for the message that ended the previous role: <c>Become</c> applies from the next one.</returns>
    private UntypedReceive BecomeFollower(NodeId? leader, string? why)
    {
        var reads = _handlers.NewFollowerReader();
        Become(FollowerBehaviour(reads));
        Enter(new RoleState(RaftRole.Follower) { Leave = _ => reads.RefuseReads(), ReadLease = reads.Lease }, leader, why);
        return FollowerBehaviour(reads);
    }

    private UntypedReceive FollowerBehaviour(FollowerReader reads) => InRole(message => Following(reads, message));

    private bool Following(FollowerReader reads, object message)
    {
        switch (message)
        {
            case AppendEntries append when append.Term == Term:
                if (!_handlers.Admission.IsFromLeader(append)) return true;
                OnAppendEntries(append);
                reads.OnAppended(append);
                return true;
            case InstallSnapshot part when part.Term == Term:
                if (_handlers.Admission.IsFromLeader(part)) OnInstallSnapshot(part);
                reads.OnSnapshotPart();
                return true;
            case ElectionTimeout: OnElectionTimeout(); return true;
            case TimeoutNow now when now.Term == Term: OnTimeoutNow(now); return true;
            default: return reads.Receive(message);
        }
    }

    /// <summary>Handles AppendEntries (Raft §5.3, Figure 2: AppendEntries RPC, receiver).</summary>
    private void OnAppendEntries(AppendEntries append)
    {
        AcceptLeader(append);
        if (!_state.Startup.IsDone) CatchUpTo(append.LeaderCommit);
        if (!_log.Fits(append.PreviousIndex, append.PreviousTerm))
        {
            var conflict = _log.ConflictAt(append.PreviousIndex);
            _send.WhenDurable(Sender, new AppendRejected(
                Cluster, Id, Term, append.PreviousIndex, conflict.Term, conflict.Index, append.Round));
            return;
        }

        _context.Telemetry.Journal.Follow(append, _log.LastIndex);
        Merge(append.Entries, append.Head);
        _log.Idle.OnLeaderHeard(Term, Now);
        var verified = append.PreviousIndex + append.Entries.Count;
        Commit(LogIndex.Min(append.LeaderCommit, verified), waiting: []);
        if (append.Entries.Count == 0) _machine.OnHeartbeat(append, _state.Members.History.ChangedAt);
        Acknowledge(append, verified);
    }

    /// <summary>A message from the leader resets the election timer (Raft §5.2).</summary>
    private void AcceptLeader(RaftRpc rpc)
    {
        ResetElectionTimer();
        _election.OnLeaderHeard(Now);
        _members.IsToldRemoved = false;
        _handlers.Names.OnLeaderHeard();
        if (Leader is null) Follow(rpc.From);
    }

    private void Follow(NodeId leader)
    {
        _state.Leader = leader;
        Log.Info("{Node} term {Term}: follows {Leader}", Id, Term.Value, leader);
        _handlers.TransferHandler.EndTransfer();
        _handlers.Announcer.Publish();
    }

    private void Merge(IReadOnlyList<LogEntry> entries, SignedHead? head)
    {
        var difference = _log.Compare(entries);
        if (difference.TruncateFrom is { } from)
        {
            var committed = LogIndex.Max(CommitIndex, _state.CommittedOnDisk);
            if (from <= committed)
                throw new NodeHaltedException(
                    $"the leader of term {Term} contradicts entry {from}, but entries up to {committed} are committed. The "
                    + "members that elected the leader have lost them. Keep this node's data, which contains them, and find out "
                    + "what happened to the data of the others.");
            Log.Info("{Node} deletes its entries {From} to {To}, which were never committed.", Id, from, _log.LastIndex);
            _state.Truncate(from);
        }

        if (difference.Missing.Count == 0) return;
        _handlers.Signed?.Keep(head);
        if (_state.Append(difference.Missing, head)) _handlers.Readmission.CheckOwnIncarnation();
    }

    /// <summary>
    /// An append is acknowledged when it is on disk. A heartbeat is answered at once, for what is on disk already, so that a
    /// follower with a slow disk does not look dead and reads need not wait for the disk.
    /// </summary>
    private void Acknowledge(AppendEntries append, LogIndex verified)
    {
        if (append.Entries.Count > 0)
            _send.WhenDurable(Sender, Accepted(verified, append));
        else
            _send.WhenTermDurable(Sender, Accepted(LogIndex.Min(verified, _journal.DurableIndex), append) with
            {
                HibernationEpoch = _handlers.Hibernation.HibernateWith(append),
                Report = _machine.Integrity.Comparison.Answer(append.Comparison, _members.Current),
            });
    }

    private AppendAccepted Accepted(LogIndex match, AppendEntries append) =>
        new(Cluster, Id, Term, _handlers.Store.Acknowledgeable(match), append.Round, _handlers.Transfer.Preference)
        {
            Features = _machine.Features,
            NeedsStateAt = _machine.NeedsStateAt(CommitIndex),
            KeepsLeaderFor = _settings.IsPreVoteOn ? _settings.ElectionTimeoutMin : TimeSpan.Zero,
        };

    /// <summary>
    /// Handles a part of the leader's snapshot, which the leader sends when it has compacted entries that this follower lacks
    /// (Raft §7, Figure 13: InstallSnapshot RPC, receiver).
    /// </summary>
    private void OnInstallSnapshot(InstallSnapshot part)
    {
        AcceptLeader(part);
        if (_log.Contains(part.Last.Index, part.Last.Term)) Commit(part.Last.Index, waiting: []);
        if (_handlers.Installer.Needs(part.Last.Index)) _handlers.Installer.OnPart(part);
        else if (!_machine.IsLost) AcknowledgeCommitted(part);
    }

    /// <summary>A node that knows a leader leaves a member without a state to that one.</summary>
    private bool MayLend => Leader is null && !_machine.IsLost;

    /// <summary>A log that has a committed entry has the same entries before it as any other (Raft §5.3).</summary>
    private void OnRequestState(RequestState request)
    {
        foreach (var committed in (LogPoint[])[request.Start, request.Committed])
        {
            if (_log.Contains(committed.Index, committed.Term)) Commit(committed.Index, waiting: []);
        }

        _handlers.Borrower.OfferAhead(request);
        _handlers.Lender.OnRequestState(request);
    }

    /// <summary>Takes committed entries of a node that does not lead. Every later leader has them, too (Raft §5.4).</summary>
    private void OnEntriesLent(AppendEntries lent)
    {
        if (lent.PreviousIndex != CommitIndex || lent.Entries.Count == 0 || !_log.Fits(lent.PreviousIndex, lent.PreviousTerm))
            return;
        Merge(lent.Entries, head: null);
        Commit(lent.Entries[^1].Index, waiting: []);
        if (CommitIndex < lent.LeaderCommit) _handlers.Lender.RequestCommitted();
    }

    private void AcknowledgeCommitted(InstallSnapshot part)
    {
        _log.Idle.OnLeaderHeard(Term, Now);
        if (_machine.IsRestoring) return;
        _send.WhenDurable(
            Sender, new AppendAccepted(Cluster, Id, Term, part.Last.Index, part.Round, _handlers.Transfer.Preference));
    }
}
