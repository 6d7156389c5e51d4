using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Transfers;

namespace Raft.Actors.Reads;

/// <summary>The leader's lease, for lease reads and for work that only the leader may do.</summary>
internal sealed class LeaderLease(NodeContext node, IRaftState state, LeaderState leader, LeaderTransfer transfer)
{
    /// <summary>Whether anything needs the lease; otherwise the leader does not look for the followers' promises.</summary>
    private bool _isUsed = node.Settings.AreLeaseReadsOn;

    private readonly Suspensions _suspensions = new(node);

    /// <summary>
    /// Lease reads (dissertation §6.4.1): after a majority heard this leader, none of those nodes votes for another one before
    /// its shortest election timeout has elapsed, so no other leader exists. Nodes with a shorter timeout than the leader, or
    /// without pre-votes, don't count. A follower that gets TimeoutNow campaigns at once, whenever the message arrives; so there
    /// is no lease in the rest of the term.
    /// </summary>
    public bool IsHeld =>
        state.CommitIndex >= leader.FirstIndexOfTerm
        && !transfer.HasSentTimeoutNow
        && leader.Lease.ConfirmedAt is { } sentAt
        && node.Now - sentAt < node.Settings.Lease;

    /// <summary>Until when any linearizable read may rest on the lease; null if none may now.</summary>
    public TimeSpan? ReadableUntil =>
        node.Settings.HasReadLeases && IsHeld && (leader.Lease.ConfirmedAt!.Value, node.Now) is var (sentAt, now)
        && now - sentAt < node.Settings.ReadLease && _suspensions.NoneSince(sentAt, now)
            ? sentAt + node.Settings.ReadLease
            : null;

    /// <summary>Whether work or read leases have to wait for a new term, which the leader may now begin.</summary>
    public bool IsNewTermDue() => HasEndedWorkInVain() || (node.Settings.HasReadLeases && NeedsNewTerm);

    /// <summary>A transfer that failed leaves no lease for the rest of the term.</summary>
    public bool NeedsNewTerm =>
        transfer.HasSentTimeoutNow && !transfer.IsUnderWay && leader.HasQuorum(state.Members.Current, node.Now);

    /// <summary>Whether a transfer that failed has ended work, which begins at most once in a term.</summary>
    private bool HasEndedWorkInVain() => !transfer.IsUnderWay && !transfer.TryResumeWork() && node.Now >= leader.LeasedUntil
        && leader.HasQuorum(state.Members.Current, node.Now);

    /// <summary>Leases the leadership to work of this process. Before that has ended, the leader makes nobody campaign.</summary>
    public LeadershipLease Grant(LogIndex applied)
    {
        _isUsed = true;
        if (!transfer.TryResumeWork() || !IsHeld) return LeadershipLease.None;
        leader.LeasedUntil = leader.Lease.ConfirmedAt!.Value + node.Settings.Lease;
        return new LeadershipLease(state.Term, leader.LeasedUntil) { IsBehind = applied < leader.FirstIndexOfTerm };
    }

    /// <summary>Extends the lease to the newest round that a quorum has answered with its promise.</summary>
    public void Confirm()
    {
        if (_isUsed) leader.Lease.Confirm(leader.LeaseRound());
    }
}
