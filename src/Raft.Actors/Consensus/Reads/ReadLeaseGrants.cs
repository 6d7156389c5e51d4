using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Transfers;

namespace Raft.Actors.Reads;

/// <summary>
/// The leader's side of read leases (docs/design/reads.md): it passes on what is left of its own lease, and commits nothing that
/// a holder has not received. <c>commit</c> makes the node commit what it can.
/// </summary>
internal sealed class ReadLeaseGrants(
    NodeContext node, IRaftState state, LeaderState leader, LeaderLease lease, LeaderTransfer transfer, Action commit)
{
    /// <summary>How long a follower that has delayed a commit must keep up before its next lease, in election timeouts.</summary>
    private const int ProbationTimeouts = 5;

    /// <summary>A timer may ring a little early.</summary>
    private static readonly TimeSpan TimerSlack = TimeSpan.FromMilliseconds(1);

    private readonly Dictionary<NodeId, TimeSpan> _refusedUntil = [];
    private (long Round, LogIndex CommitIndex) _lastHeartbeat;

    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case LeaseReceipt receipt when receipt.Term == state.Term: OnReceipt(receipt); return true;
            case ReadLeaseEnded: commit(); return true;
            default: return false;
        }
    }

    /// <summary>Notes a holder. The answer to its request must name the commit index of this moment.</summary>
    /// <returns>How long its lease lasts; zero if it gets none.</returns>
    public TimeSpan Grant(RequestReadIndex request)
    {
        if (request.Holder == 0 || transfer.IsUnderWay || lease.ReadableUntil is not { } until || !KeepsUp(request))
            return TimeSpan.Zero;
        var now = node.Now;
        if (leader.Holders.FindOrAdd(request.From, request.Holder, now) is not { HasGivenUp: false } holder) return TimeSpan.Zero;
        Judge(holder, now);
        if (_refusedUntil.TryGetValue(request.From, out var refused) && now < refused) return TimeSpan.Zero;

        // A slow holder renews, and must not hold a commit back for longer than a dead one.
        if (holder.Delays?.Since + node.Settings.ReadLease is { } latest && latest < until) until = latest;
        if (until > holder.Until) holder.Until = until;
        return until > now ? until - now : TimeSpan.Zero;
    }

    /// <summary>Returns the part of the entries on a quorum's disks that all holders have received.</summary>
    public LogIndex Committable(LogIndex match)
    {
        var holders = leader.Holders.All;
        if (holders.Count == 0 || match <= state.CommitIndex) return match;
        var (now, received) = (node.Now, match);
        for (var i = 0; i < holders.Count; i++)
        {
            var holder = holders[i];
            Judge(holder, now);
            if (!holder.Holds(now) || holder.Received >= match) continue;
            received = LogIndex.Min(received, holder.Received);
            holder.Delays ??= (match, now);
            if (!node.Timers.IsTimerActive(ReadLeaseEnded.Instance))
                node.Schedule(ReadLeaseEnded.Instance, holder.Until - now + TimerSlack);
        }

        return received;
    }

    /// <summary>A follower that is still slow stays refused, so it delays writes only once.</summary>
    public void OnHeartbeat()
    {
        foreach (var (id, until) in _refusedUntil.Count == 0 ? [] : _refusedUntil.ToArray())
        {
            if (!leader.Followers.TryGetValue(id, out var progress) || node.Now >= until) _refusedUntil.Remove(id);
            else if (progress.Round < _lastHeartbeat.Round || progress.Match < _lastHeartbeat.CommitIndex) Refuse(id);
        }

        _lastHeartbeat = (leader.Rounds.Newest, state.CommitIndex);
    }

    public void End() => node.Timers.Cancel(ReadLeaseEnded.Instance);

    /// <summary>Writes would wait while a follower catches up.</summary>
    private bool KeepsUp(RequestReadIndex request) => leader.Followers.TryGetValue(request.From, out var progress)
        && progress is { Mode: ReplicationMode.Replicate, Removed: null, NeedsStateAt: null, LacksFeatures: false }
        && progress.Next > state.CommitIndex && !request.Journal.AwaitsReadmission;

    private void OnReceipt(LeaseReceipt receipt)
    {
        if (leader.Holders.Find(receipt.From, receipt.Holder) is not { } holder || receipt.Received <= holder.Received) return;
        var isAwaited = holder.Delays is not null;
        holder.Received = receipt.Received;
        Judge(holder, node.Now);
        if (holder.HasGivenUp) transfer.PursueTransfer();
        if (isAwaited) commit();
    }

    /// <summary>Refuses a holder that has delayed a commit by a heartbeat, and notes the end of a delay.</summary>
    private void Judge(LeaseHolder holder, TimeSpan now)
    {
        if (holder.Delays is not var (index, since)) return;
        if (now - since >= node.Settings.HeartbeatInterval) Refuse(holder.Node);
        if (holder.Received >= index || !holder.Holds(now)) holder.Delays = null;
    }

    private void Refuse(NodeId follower) =>
        _refusedUntil[follower] = node.Now + (ProbationTimeouts * node.Settings.ElectionTimeoutMax);
}

/// <summary>A read lease for which a commit has waited may have ended.</summary>
internal sealed record ReadLeaseEnded
{
    public static readonly ReadLeaseEnded Instance = new();
}
