using Raft.Actors.Configuration;
using Raft.Actors.Log;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Replication;
using Raft.Actors.Telemetry;

namespace Raft.Actors.State;

/// <summary>
/// The volatile state of a leader, which ends with its term (Raft, Figure 2): how far each follower is, and what a quorum has
/// reached. While the voters change, a quorum is a majority of the old and of the new ones (Raft §6).
/// </summary>
internal sealed class LeaderState
{
    /// <summary>How long the leader tells removed nodes that they are removed, in election timeouts.</summary>
    private const int RemovalNoticeTimeouts = 10;

    private readonly RaftSettings _settings;
    private TimeSpan _workLeasedUntil = TimeSpan.MinValue;
    private bool _isVoter;
    private bool _isOutgoing;
    private bool _isJoint;
    private bool _hasRemoved;

    /// <param name="term">The leader's term.</param>
    /// <param name="members">The members.</param>
    /// <param name="lastIndex">The log's last index at the election.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="now">The time of the election.</param>
    public LeaderState(Term term, ClusterConfiguration members, LogIndex lastIndex, RaftSettings settings, TimeSpan now)
    {
        _settings = settings;
        Term = term;
        FirstIndexOfTerm = lastIndex.Next();
        Rounds = new HeartbeatRounds(now);
        Lease = new HeartbeatRounds(now);
        OnMembers(members, lastIndex, now);
    }

    public Term Term { get; }

    /// <summary>
    /// Index of the no-op at the start of the term. Once it is committed, the leader knows the commit index (Raft §8).
    /// </summary>
    public LogIndex FirstIndexOfTerm { get; }

    /// <summary>All other members, and nodes that were removed until they know it.</summary>
    public Dictionary<NodeId, Progress> Followers { get; } = [];

    public HeartbeatRounds Rounds { get; }

    /// <summary>The same rounds, confirmed only by followers that keep the leader for as long as the lease assumes.</summary>
    public HeartbeatRounds Lease { get; }

    public BatchPace Pace { get; } = new();

    /// <summary>The followers that have read leases.</summary>
    public LeaseHolders Holders { get; } = new();

    /// <summary>The end of the newest lease that work of this process has, or of a later one of a follower.</summary>
    public TimeSpan LeasedUntil
    {
        get => Holders.Until is var ofReads && ofReads > _workLeasedUntil ? ofReads : _workLeasedUntil;
        set => _workLeasedUntil = value;
    }

    /// <inheritdoc cref="AppendEntries.MembersVersion"/>
    public int MembersVersion { get; set; }

    /// <inheritdoc cref="AppendEntries.MembersKeepKeys"/>
    public bool MembersKeepKeys { get; set; }

    /// <summary>Timestamps the leader's entries.</summary>
    public LogClock Clock { get; init; } = new(TimeSpan.Zero, TimeSpan.Zero);

    /// <summary>Measures proposals and appends.</summary>
    public required LeaderTelemetry Telemetry { get; init; }

    /// <summary>Whether the leader and all followers that are present hibernate.</summary>
    public bool IsHibernating { get; set; }

    /// <summary>Whether it commits nothing for a moment, while the archive reads the commit indexes of all groups.</summary>
    public bool HoldsCommits { get; set; }

    /// <summary>Whether the leader and the followers that it asks first are a quorum.</summary>
    public bool HasPromptQuorum => ReachedByQuorum(own: 1, static progress => progress.IsPrompt ? 1 : 0) > 0;

    /// <summary>Starts a heartbeat round.</summary>
    public void BeginRound(TimeSpan now)
    {
        Rounds.Begin(now);
        Lease.Begin(now);
    }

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
        fresh.Removed = former.Removed;
        if (former.CatchUp is not null) fresh.CatchUp = new CatchUp(_settings.ElectionTimeoutMin, lastIndex, now);
        return Followers[follower] = fresh;
    }

    /// <summary>
    /// Stops sending to removed nodes that know that their removal is committed, and to those that have been silent for long.
    /// After a further change their answers are refused, and heartbeats would only keep them from asking to join again.
    /// </summary>
    /// <param name="changes">The changes of the members.</param>
    /// <param name="commitIndex">The leader's commit index.</param>
    /// <param name="now">The current time.</param>
    public void ForgetRemoved(MemberHistory changes, LogIndex commitIndex, TimeSpan now)
    {
        if (!_hasRemoved || changes.ChangedAt > commitIndex) return;
        foreach (var (id, progress) in Followers)
        {
            if (progress.Removed is not { } removed) continue;
            if (progress.Match >= changes.ChangedAt) removed.ToldIn ??= Rounds.Newest + 1;
            progress.Removed = removed;
            if (progress.Round >= removed.ToldIn || !changes.Previous.Contains(id)
                || now - removed.At > RemovalNoticeTimeouts * _settings.ElectionTimeoutMax)
                Followers.Remove(id);
        }
    }

    /// <summary>The highest index that a quorum has on disk (Raft §5.3).</summary>
    /// <param name="ownDurableIndex">The last index on the leader's own disk.</param>
    public LogIndex MajorityMatch(LogIndex ownDurableIndex) =>
        new(ReachedByQuorum(ownDurableIndex.Value, static progress => progress.Match.Value));

    /// <summary>Whether the leader and the near followers that have all committed entries are a quorum.</summary>
    public bool HasNearQuorum(LogIndex commitIndex) =>
        ReachedByQuorum(long.MaxValue, static progress => progress.IsNear ? progress.Match.Value : -1) >= commitIndex.Value;

    /// <summary>The newest heartbeat round that a quorum has answered; the leader itself answers every round.</summary>
    public long MajorityRound() => ReachedByQuorum(long.MaxValue, static progress => progress.Round);

    /// <summary>Whether the leader and one follower are a quorum.</summary>
    public bool IsQuorumWith(Progress follower) => ReachedByQuorum(own: 1, progress => progress == follower ? 1 : 0) > 0;

    /// <summary>The newest heartbeat round after which a quorum keeps the leader for as long as the lease assumes.</summary>
    public long LeaseRound() => ReachedByQuorum(long.MaxValue, static progress => progress.LeaseRound);

    /// <summary>
    /// Whether a lease rests on the former voters, within which the new ones could elect another leader. They have heard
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

    /// <summary>How long a member has been silent; at most since the election.</summary>
    public TimeSpan SilenceOf(NodeId member, TimeSpan now) =>
        Followers.TryGetValue(member, out var progress) ? now - progress.HeardAt : TimeSpan.Zero;

    /// <summary>Whether a follower has answered within an election timeout.</summary>
    public bool IsHeard(NodeId follower, TimeSpan now) =>
        Followers[follower] is var progress && (progress.IsHibernating || now - progress.HeardAt <= _settings.ElectionTimeoutMax);

    /// <summary>Whether the follower has answered in this term, and recently, and counts.</summary>
    public bool IsReachable(NodeId follower, TimeSpan now) =>
        Followers.TryGetValue(follower, out var progress) && progress is { Round: > 0, Counts: true } && IsHeard(follower, now);

    /// <summary>
    /// The best successor of this leader among the reachable followers: one that has every committed entry, then the one with the
    /// highest leadership preference, then the one with the longest log.
    /// </summary>
    /// <returns>Null if no follower is reachable.</returns>
    public NodeId? BestSuccessor(LogIndex commitIndex, TimeSpan now)
    {
        var heard = Followers.Where(f => IsHeard(f.Key, now) && f.Value is { Counts: true, IsVoter: true }).ToArray();
        return heard.Length == 0
            ? null
            : heard.MaxBy(f => (f.Value.Match >= commitIndex, Eagerness(f.Value.Preference), f.Value.Match)).Key;
    }

    /// <summary>
    /// A reachable follower with a higher leadership preference than the leader and every committed entry; null if there is none.
    /// </summary>
    public NodeId? PreferredSuccessor(LeadershipPreference own, LogIndex commitIndex, TimeSpan now) =>
        BestSuccessor(commitIndex, now) is { } best && Followers[best] is var progress
        && Eagerness(progress.Preference) > Eagerness(own) && progress.Match >= commitIndex
            ? best
            : null;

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

    /// <summary>The status of each follower with a vote.</summary>
    public IReadOnlyList<FollowerStatus> FollowerStatuses(LogIndex commitIndex, TimeSpan now) =>
    [
        .. Followers.Where(f => f.Value.IsVoter || f.Value.IsOutgoing).Select(f => new FollowerStatus(
            f.Key,
            IsHeard(f.Key, now),
            f.Value.Match,
            TimeSpan.FromSeconds(Math.Floor(f.Value.Observe(commitIndex, now).TotalSeconds)))),
    ];

    /// <summary>The current numbers for the gauges.</summary>
    public LeaderReading Reading(int proposals, int reads, LogIndex lastIndex, LogIndex commitIndex, TimeSpan now) => new(
        proposals,
        reads,
        [.. Followers.Select(f => new PeerReading(
            f.Key, f.Value.Inflight, lastIndex.Value - f.Value.Match.Value, f.Value.Observe(commitIndex, now)))]);

    private static int Eagerness(LeadershipPreference preference) => preference switch
    {
        LeadershipPreference.Prefer => 1,
        LeadershipPreference.Avoid => -1,
        _ => 0,
    };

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
