using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Replication;

namespace Raft.Actors.Nodes;

/// <summary>
/// Who of the followers decides. While the voters change, a majority of the old and of the new ones does (Raft §6).
/// </summary>
internal sealed partial class LeaderState
{
    /// <summary>
    /// How long the leader remembers nodes that wait outside and tells removed ones that they are removed, in election timeouts.
    /// </summary>
    private const int PatienceTimeouts = 10;

    private bool _isVoter;
    private bool _isOutgoing;
    private bool _isJoint;
    private bool _hasRemoved;

    /// <summary>The members have changed; the newest entry of the log counts, committed or not.</summary>
    /// <param name="members">The members from now on.</param>
    /// <param name="lastIndex">The log's last index.</param>
    /// <param name="now">The current time.</param>
    public void OnMembers(ClusterConfiguration members, LogIndex lastIndex, TimeSpan now)
    {
        var self = _settings.NodeId;
        _isJoint = members.IsJoint;
        (_isVoter, _isOutgoing) = (members.VoterIds.Contains(self), members.OutgoingIds.Contains(self));
        foreach (var member in members.All)
        {
            Changes.OnAdded(member.Node);
            if (member.Node != self && !Followers.ContainsKey(member.Node)) Followers[member.Node] = NewProgress(lastIndex, now);
        }

        foreach (var (id, progress) in Followers)
        {
            (progress.IsVoter, progress.IsOutgoing) = (members.VoterIds.Contains(id), members.OutgoingIds.Contains(id));
            progress.CatchUp = members.Find(id) is { WillVote: true }
                ? progress.CatchUp ?? new CatchUp(_settings.ElectionTimeoutMin, lastIndex, now)
                : null;
            progress.Removed = members.Contains(id) ? null : progress.Removed ?? (now, null);
        }

        _hasRemoved = Followers.Values.Any(progress => progress.Removed is not null);
        Lease.Forget();
    }

    /// <summary>The progress of a follower applies to one journal. With another journal it starts over.</summary>
    public Progress StartOver(NodeId follower, LogIndex lastIndex, TimeSpan now)
    {
        var former = Followers[follower];
        var fresh = NewProgress(lastIndex, now);
        (fresh.IsVoter, fresh.IsOutgoing) = (former.IsVoter, former.IsOutgoing);
        (fresh.ReadsMembers, fresh.Removed) = (former.ReadsMembers, former.Removed);
        if (former.CatchUp is not null) fresh.CatchUp = new CatchUp(_settings.ElectionTimeoutMin, lastIndex, now);
        return Followers[follower] = fresh;
    }

    /// <summary>
    /// Stops sending to removed nodes that know that their removal is committed, and to those that have been silent for long.
    /// </summary>
    /// <param name="changedAt">Index of the entry that removed them.</param>
    /// <param name="commitIndex">The leader's commit index.</param>
    /// <param name="now">The current time.</param>
    public void ForgetRemoved(LogIndex changedAt, LogIndex commitIndex, TimeSpan now)
    {
        if (!_hasRemoved || changedAt > commitIndex) return;
        foreach (var (id, progress) in Followers)
        {
            if (progress.Removed is not { } removed) continue;
            if (progress.Match >= changedAt) removed.ToldIn ??= Rounds.Newest + 1;
            progress.Removed = removed;
            if (progress.Round >= removed.ToldIn || now - removed.At > PatienceTimeouts * _settings.ElectionTimeoutMax)
                Followers.Remove(id);
        }
    }

    /// <summary>The highest index that a quorum has on disk (Raft §5.3).</summary>
    /// <param name="ownDurableIndex">The last index on the leader's own disk.</param>
    public LogIndex MajorityMatch(LogIndex ownDurableIndex) =>
        new(ReachedByQuorum(ownDurableIndex.Value, static progress => progress.Match.Value));

    /// <summary>The newest heartbeat round that a quorum has answered; the leader itself answers every round.</summary>
    public long MajorityRound() => ReachedByQuorum(long.MaxValue, static progress => progress.Round);

    /// <summary>The newest heartbeat round after which a quorum keeps the leader for as long as the lease assumes.</summary>
    public long LeaseRound() => ReachedByQuorum(long.MaxValue, static progress => progress.LeaseRound);

    /// <summary>
    /// Whether work has a lease from the former voters, within which the new ones could elect another leader. They have heard
    /// this one since the lease began, so only hasty ones can.
    /// </summary>
    public bool NeedsFormerVoters(TimeSpan now) =>
        now < LeasedUntil && Lease.ConfirmedAt is null && Followers.Values.Any(p => p is { IsVoter: true, IsHasty: true });

    /// <summary>Whether a majority of these voters answers the leader, so that they could go on without the others.</summary>
    public bool HasQuorum(ClusterConfiguration members, TimeSpan now) =>
        members.VoterIds.Count(v => v == _settings.NodeId || IsReachable(v, now)) >= Majority.Of(members.VoterIds.Length);

    /// <summary>Whether a learner can get its vote without delaying anybody (dissertation §4.2.1).</summary>
    public bool HasCaughtUp(NodeId learner, TimeSpan now) =>
        Followers[learner].CatchUp is { IsDone: true } && IsReachable(learner, now);

    /// <summary>The first learner that is to get a vote and can get it now; null if there is none.</summary>
    public ConfiguredMember? FirstCaughtUp(IReadOnlyList<ConfiguredMember> learners, TimeSpan now)
    {
        foreach (var learner in learners)
        {
            if (HasCaughtUp(learner.Node, now)) return learner;
        }

        return null;
    }

    /// <summary>A follower that answers and has not said that it can read changes of the members; null if none.</summary>
    public NodeId? FirstOutdated(TimeSpan now)
    {
        foreach (var (id, progress) in Followers)
        {
            if (!progress.ReadsMembers && IsHeard(id, now)) return id;
        }

        return null;
    }

    /// <summary>A learner's status with the leader's knowledge of it.</summary>
    public LearnerStatus WithProgress(LearnerStatus learner, LogIndex commitIndex, TimeSpan now)
    {
        const int All = 100;
        var progress = Followers[learner.NodeId];
        var percent = progress.Transfer is { Length: > 0 } transfer ? All * transfer.Offset / transfer.Length
            : progress.Match >= commitIndex ? All
            : All * progress.Match.Value / commitIndex.Value;
        return learner with { IsReached = IsHeard(learner.NodeId, now), CaughtUpPercent = (int)percent };
    }

    /// <summary>How long a member has been silent; at most since the election.</summary>
    public TimeSpan SilenceOf(NodeId member, TimeSpan now) =>
        Followers.TryGetValue(member, out var progress) ? now - progress.HeardAt : TimeSpan.Zero;

    /// <summary>Whether the follower has answered in this term, and recently, and counts.</summary>
    public bool IsReachable(NodeId follower, TimeSpan now) =>
        Followers.TryGetValue(follower, out var progress) && progress is { Round: > 0, Counts: true } && IsHeard(follower, now);

    private Progress NewProgress(LogIndex lastIndex, TimeSpan now) =>
        new(lastIndex, _settings.MaxInflightAppends, _settings.MaxInflightBytes, now);

    private long ReachedByQuorum(long own, Func<Progress, long> reached)
    {
        var byVoters = ReachedByMajority(own, reached, isOutgoing: false);
        return _isJoint ? Math.Min(byVoters, ReachedByMajority(own, reached, isOutgoing: true)) : byVoters;
    }

    private long ReachedByMajority(long own, Func<Progress, long> reached, bool isOutgoing)
    {
        Span<long> values = stackalloc long[Followers.Count + 1];
        var count = 0;
        if (isOutgoing ? _isOutgoing : _isVoter) values[count++] = own;
        foreach (var progress in Followers.Values)
        {
            if (isOutgoing ? progress.IsOutgoing : progress.IsVoter) values[count++] = progress.Counts ? reached(progress) : 0;
        }

        return Majority.Reached(values[..count]);
    }
}
