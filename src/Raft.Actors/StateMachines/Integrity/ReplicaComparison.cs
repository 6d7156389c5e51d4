using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Integrity;

/// <summary>
/// A node's part in comparing the replicas, like etcd's corruption check (docs/design/node.md). The leader names an index in its
/// heartbeats, the followers report their hashes at that index in their answers, and later heartbeats bring all reports to all
/// nodes. It sends no message of its own, and nodes of earlier releases ignore it.
/// </summary>
/// <param name="self">The node.</param>
/// <param name="hashes">The hashes of its replica.</param>
/// <param name="log">Its log.</param>
internal sealed class ReplicaComparison(NodeId self, ReplicaHashes hashes, ILoggingAdapter log)
{
    /// <summary>So long a round waits for members that are down, behind, or of an earlier release.</summary>
    public const int HeartbeatsPerRound = 10;

    private readonly Verdicts _verdicts = new();
    private readonly List<ReplicaReport> _reports = [];
    private volatile Difference[] _differences = [];
    private LogIndex _appliedBefore;
    private LogIndex _judged;
    private int _heartbeats;
    private Comparison _round = new(LogIndex.Zero, [], LogIndex.Zero);

    /// <summary>Names the members that differ, and where; null if none does.</summary>
    public string? Alarm { get; private set; }

    /// <summary>Whether this node's replica differs from that of a majority.</summary>
    public bool HasDiverged { get; private set; }

    /// <summary>Why this node refuses commands and queries; null if it does not.</summary>
    public string? Refusal => hashes.IsDisputed ? Dispute.Reason : null;

    /// <summary>Requests a snapshot, which keeps the beginning or the end of a dispute; null if the group has none.</summary>
    public Action? KeepDispute { private get; set; }

    /// <summary>The newest index at which this node, as a leader, has found that no majority outvotes its state.</summary>
    public LogIndex ConfirmedAt { get; private set; }

    /// <summary>Whether this node leads, and a majority has another state, whatever their comparison versions are.</summary>
    public bool IsStateOutvoted { get; private set; }

    /// <summary>The members that differ, for any thread.</summary>
    public IReadOnlyList<Difference> Differences => _differences;

    /// <summary>The leader sends heartbeats: ends the round if it is complete or overdue, and begins the next.</summary>
    /// <returns>What the heartbeats carry; null while nothing is applied.</returns>
    public Comparison? OnHeartbeat(ClusterConfiguration members)
    {
        var (applied, sample) = hashes.Newest;
        var isIdle = applied == _appliedBefore;
        _appliedBefore = applied;
        if (_round.Index == LogIndex.Zero || _reports.Count >= members.All.Count || ++_heartbeats >= HeartbeatsPerRound)
        {
            _round = EndRound(members) with { Index = isIdle ? applied : sample };
            if (Report(_round.Index) is { } own) _reports.Add(own);
        }

        return _round.Index == LogIndex.Zero ? null : _round;
    }

    /// <summary>A follower has answered a heartbeat.</summary>
    public void OnAnswer(NodeId follower, ReplicaReport? report)
    {
        if (report is null || report.Fingerprint.Index != _round.Index) return;
        _reports.RemoveAll(earlier => earlier.Node == follower);
        _reports.Add(report with { Node = follower });
    }

    /// <summary>A follower has got a heartbeat.</summary>
    /// <returns>Its report for the answer; null if it was not asked, or has no hashes of that index.</returns>
    public ReplicaReport? Answer(Comparison? comparison, ClusterConfiguration members)
    {
        if (comparison is null) return null;

        // What it has collected as a leader is outdated when it leads again.
        if (_round.Index > LogIndex.Zero) _round = new Comparison(LogIndex.Zero, [], LogIndex.Zero);
        _reports.Clear();
        IsStateOutvoted = false;
        if (comparison.Reports.Count > 0) Judge(comparison.Reports, comparison.AgreedAt, members);
        return Report(comparison.Index);
    }

    private ReplicaReport? Report(LogIndex index) => index > LogIndex.Zero && hashes.At(index) is { } own
        ? new ReplicaReport(self, own, (Alarm ?? Refusal) is not null)
        {
            Recent = hashes.OnReported(index),
            IsDisputed = hashes.IsDisputed,
        }
        : null;

    private Comparison EndRound(ClusterConfiguration members)
    {
        ReplicaReport[] reports = [.. _reports];
        _reports.Clear();
        _heartbeats = 0;
        JudgeOwnState(reports, members);
        var isUnanimous = Array.TrueForAll(reports, report => report.Fingerprint == reports[0].Fingerprint);
        var isCalm = isUnanimous && Alarm is null && !Array.Exists(reports, report => report.HasAlarm);
        if (!isCalm) Judge(reports, _round.AgreedAt, members);
        var agreedAt = isUnanimous && reports.Length >= members.All.Count ? _round.Index : _round.AgreedAt;
        return new Comparison(_round.Index, isCalm ? [] : reports, agreedAt);
    }

    /// <summary>Without a majority for one hash, all voters must have reported: a silent one could complete one.</summary>
    private void JudgeOwnState(ReplicaReport[] reports, ClusterConfiguration members)
    {
        if (reports is not [{ Fingerprint: var own } first, ..] || first.Node != self || own.StateIndex <= ConfirmedAt) return;
        var hashed = reports.Where(report => report.Fingerprint.StateIndex == own.StateIndex)
            .Where(report => report.Fingerprint.IsOfRows == own.IsOfRows).ToArray();
        var majority = hashed.GroupBy(report => report.Fingerprint.State, report => report.Node)
            .FirstOrDefault(party => Verdicts.IsMajority(party, members));
        if (majority is null && members.VoterIds.Except(hashed.Select(report => report.Node)).Any()) return;
        IsStateOutvoted = majority is not null && majority.Key != own.State;
        if (!IsStateOutvoted) ConfirmedAt = own.StateIndex;
    }

    private void Judge(IReadOnlyList<ReplicaReport> all, LogIndex agreedAt, ClusterConfiguration members)
    {
        // A heartbeat may be late, and a report in this node's name may be that of a state which it no longer has.
        if (all is not [{ Fingerprint.Index: var index }, ..] || index < _judged) return;
        ReplicaReport[] reports =
        [
            .. all.Where(report => report.Fingerprint.Index == index && members.Contains(report.Node))
                .Where(report => report.Node != self || IsOwn(report.Fingerprint))
                .DistinctBy(report => report.Node),
        ];
        if (index <= hashes.Newest.Applied) _judged = index;
        _verdicts.Judge(reports, agreedAt, members);
        Announce();
        JudgeDispute(reports, members);
        if (!hashes.IsDisputed) AdoptOldest(reports, members);
    }

    private void JudgeDispute(ReplicaReport[] reports, ClusterConfiguration members)
    {
        if (KeepDispute is null || hashes.Version == 0) return;
        var comparable = Array.FindAll(reports, report => report.Fingerprint.Version == hashes.Version);
        var wasDisputed = hashes.IsDisputed;
        if (Dispute.After(wasDisputed, comparable, members) == wasDisputed) return;
        hashes.IsDisputed = !wasDisputed;
        KeepDispute();
        if (wasDisputed) log.Info("{Node} finds that a majority agrees, and accepts commands and queries again.", self);
        else log.Error("{Headline} {Reason}", Verdicts.Headline, Dispute.Reason);
    }

    /// <summary>A leader of an earlier release passes a report on without its hash of rows or of a typed state.</summary>
    private bool IsOwn(Fingerprint reported) =>
        hashes.At(reported.Index) is { } own && (reported == own || reported == own.Plain());

    /// <summary>
    /// After an upgrade, each hash of results begins at its node's snapshot. All continue the oldest one, but only when every
    /// voter has reported and none contradicts it; otherwise its copies could outvote a voter that is right.
    /// </summary>
    private void AdoptOldest(ReplicaReport[] reports, ClusterConfiguration members)
    {
        var all = reports.Select(report => report.Fingerprint).ToArray();
        if (!reports.Any(report => report.Node == self) || all.Any(other => other.Version != all[0].Version)) return;
        if (!members.VoterIds.All(voter => reports.Any(report => report.Node == voter))) return;
        var oldest = all.MinBy(other => other.Origin.Value)!;
        if (all.All(other => other.Origin != oldest.Origin || other.Results == oldest.Results)) hashes.Adopt(oldest);
    }

    private void Announce()
    {
        var alarm = _verdicts.Alarm;
        if (alarm == Alarm) return;
        (Alarm, HasDiverged) = (alarm, _verdicts.IsOutvoted(self));
        _differences = [.. _verdicts.Differences];
        if (alarm is null) log.Info("{Node} finds that the replicas agree again.", self);
        else log.Error("{Alarm} Keep all data, and see docs/operate/state-machine.md.", alarm);
    }
}
