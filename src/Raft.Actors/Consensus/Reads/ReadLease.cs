using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Reads;

/// <summary>
/// A follower's read lease (docs/design/reads.md). While it lasts, whatever is committed anywhere is within the granted index or
/// among the entries that this follower has received. It ends with the role, and so with the term.
/// </summary>
internal sealed class ReadLease(NodeContext node, IRaftState state, DurableSender send)
{
    /// <summary>The requests under way that ask for a lease, with the time of their first sending.</summary>
    private readonly List<(long ReadId, TimeSpan SentAt)> _requests = [];

    private readonly Suspensions _suspensions = new(node);
    private (TimeSpan From, TimeSpan Until, LogIndex Index)? _lease;

    /// <summary>Who has granted a lease to <see cref="_holder"/>, and until when it may wait for receipts.</summary>
    private (NodeId Leader, Term Term, TimeSpan Until)? _grantor;

    private (LogIndex Index, TimeSpan At) _receipt;
    private TimeSpan _renewAt;
    private long _holder;

    /// <summary>The last entry of the log that is known to be the leader's.</summary>
    public LogIndex Received { get; private set; }

    /// <summary>Whether the lease lasts, and the state machine has been sent all entries up to its index.</summary>
    public bool IsHeld => _lease is var (from, until, index) && index <= state.CommitIndex && node.Now is var now && now < until
        && _suspensions.NoneSince(from, now);

    /// <summary>Only reads renew a lease, so writes wait for no replica that serves none.</summary>
    public bool IsRenewalDue => node.Now >= _renewAt;

    /// <summary>The end of the lease, and the last entry that may be committed meanwhile; null if there is none.</summary>
    public (TimeSpan Until, LogIndex Covers)? Promise =>
        _lease is var (_, until, index) ? (until, LogIndex.Max(index, Received)) : null;

    /// <summary>Lets a new request ask for a lease.</summary>
    public void Request(long readId)
    {
        var now = node.Now;
        if (_holder == 0) _holder = node.Numbers.Next() + 1;
        _requests.Add((readId, now));
        if (_lease?.Until > now) _renewAt = now + ((_lease.Value.Until - now) / 2);
    }

    /// <summary>Returns the <see cref="RequestReadIndex.Holder"/> of the newest request.</summary>
    public long HolderOf(long readId) => _requests is [.., var newest] && newest.ReadId == readId ? _holder : 0;

    /// <summary>
    /// The lease counts from the request's first sending, because the leader may have answered that one, however late the answer
    /// arrives.
    /// </summary>
    public void OnGranted(ReadIndexGranted granted)
    {
        TimeSpan? sentAt = null;
        while (_requests is [var oldest, ..] && oldest.ReadId <= granted.ReadId)
        {
            if (oldest.ReadId == granted.ReadId) sentAt = oldest.SentAt;
            _requests.RemoveAt(0);
        }

        if (sentAt is not { } from || granted.Lease == TimeSpan.Zero) return;
        var time = node.Settings.LessDrift(granted.Lease);
        (_lease, _renewAt) = ((from, from + time, granted.Index), from + (time / 2));
        _grantor = (granted.From, granted.Term, node.Now + (2 * ReadLeaseLimit.Longest));
        if (Received > LogIndex.Max(_receipt.Index, granted.Index)) SendReceipt(Received);
    }

    /// <summary>The receipt does not wait for the disk. A later heartbeat repairs a lost one.</summary>
    public void OnAppended(AppendEntries append)
    {
        if (!node.Settings.HasReadLeases || !state.Log.Fits(append.PreviousIndex, append.PreviousTerm)) return;
        Received = LogIndex.Max(Received, append.PreviousIndex + append.Entries.Count);
        if (Received <= append.LeaderCommit || _grantor?.Until is not { } until || node.Now >= until) return;
        if (Received > _receipt.Index || node.Now - _receipt.At >= node.Settings.HeartbeatInterval / 4) SendReceipt(Received);
    }

    /// <summary>Any other number may be that of a clone, which still has its lease.</summary>
    public void OnRevoked(RevokeLease revoked)
    {
        if (revoked.Holder != _holder) return;
        _grantor ??= (revoked.From, revoked.Term, node.Now);
        GiveUp();
    }

    /// <summary>Ends the lease, and those that are requested. The leader need not wait them out.</summary>
    public void GiveUp()
    {
        if (_grantor is not null) SendReceipt(LogIndex.Limit);
        _lease = null;
        (_grantor, _receipt, _holder) = (null, default, 0);
        _requests.Clear();
    }

    private void SendReceipt(LogIndex received)
    {
        var (leader, term, _) = _grantor!.Value;
        _receipt = (received, node.Now);
        node.Peers[leader].Tell(new LeaseReceipt(state.Cluster, node.Id, term, _holder, received) { Journal = send.Stamp });
    }
}
