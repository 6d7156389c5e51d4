namespace Raft.Actors.AspNetCore.Answers;

/// <summary>
/// Copies what anybody may see from the answers of the API: names, roles, terms and indexes. A field that is not named here stays
/// empty. No sentence is copied, because a reason can name a file, a setting or a key.
/// </summary>
internal static class StatusViewAnswers
{
    private const string Details = "Log in for the details.";

    /// <summary>Reduces the data of an event.</summary>
    public static object OfEvent(object data) => data switch
    {
        ClusterEventAnswer all => new ClusterEventAnswer(
            all.SeenFrom, [.. all.Nodes.Select(Of)], [.. all.History.Select(Of)], [.. all.Events.Select(Of)]),
        ClusterNodeAnswer node => Of(node),
        TransitionAnswer transition => Of(transition),
        SampleAnswer sample => Of(sample),
        _ => throw new InvalidOperationException($"{data.GetType()} is not an event of the status view."),
    };

    public static ClusterNodeAnswer Of(ClusterNodeAnswer node) => new(
        node.NodeId,
        Address: "",
        node.Reachable,
        node.Status is { } status ? Of(status) : null,
        node.Problem is null ? null : $"it is {(node.Halted ? "halted" : "starting, or unavailable")}. {Details}",
        node.Halted)
    {
        Host = node.Host,
    };

    public static StatusAnswer Of(StatusAnswer status) => new(
        status.NodeId,
        ClusterId: "",
        GroupId: "",
        status.Role,
        status.Term,
        status.LeaderId,
        status.CommitIndex,
        status.LastApplied,
        status.LastLogIndex,
        status.LastLogTerm,
        status.DurableIndex,
        status.SnapshotIndex,
        status.VotedFor,
        [.. status.Members.Select(m => new MemberAnswer(m.NodeId, Address: "", m.Phase))],
        status.FirstLogIndex,
        status.ElectionTimeoutMs,
        status.ElectionTimeoutLeftMs,
        [.. status.Followers.Select(f => new FollowerAnswer(f.NodeId, f.Reached, f.MatchIndex, f.StalledSeconds))],
        status.AwaitsReadmission,
        [.. status.Learners.Select(Of)],
        status.ChangingMembers,
        status.Removed,
        status.SnapshotProblem is null ? null : $"{status.NodeId} can't take a snapshot.")
    {
        SpaceAlarm = status.SpaceAlarm is null ? null : $"The cluster is short of space. {Details}",
        TamperAlarm = status.TamperAlarm is null ? null : Details,
        LeaderWorkAlarm = status.LeaderWorkAlarm is null ? null : $"Work for the leader fails. {Details}",
        ApplyAlarm = status.ApplyAlarm is null ? null : $"The state machine of {status.NodeId} hangs. {Details}",
        DivergenceAlarm = status.DivergenceAlarm is null ? null : $"Replicas have diverged. {Details}",
        Diverged = status.Diverged,
        PreVoteRounds = status.PreVoteRounds,
    };

    /// <summary>The size of a command is left out, too: it tells the length of a value.</summary>
    public static LogAnswer Of(LogAnswer log) => new(
        [.. log.Entries.Select(e => new LogEntryAnswer(e.Index, e.Term, e.Kind, Bytes: 0, null, e.Committed, e.Applied))],
        log.CommitIndex,
        log.LastApplied,
        log.LastIndex,
        log.FirstIndex);

    private static LearnerAnswer Of(LearnerAnswer learner) =>
        new(learner.NodeId, Address: "", learner.WillVote, learner.Replaces, learner.Reached, learner.CaughtUpPercent);

    private static SampleAnswer Of(SampleAnswer sample) =>
        new(sample.At, sample.WritesPerSecond, sample.CommitP50Ms, sample.CommitP99Ms);

    private static TransitionAnswer Of(TransitionAnswer t) => new(t.At, t.NodeId, t.Kind, t.Term, t.Role, t.LeaderId, TextOf(t));

    private static string TextOf(TransitionAnswer t) => t.Kind switch
    {
        "role" => $"{t.NodeId} term {t.Term}: becomes {t.Role}",
        "election" => $"{t.NodeId} term {t.Term}: asks for pre-votes",
        "leader" => $"{t.NodeId} term {t.Term}: follows {t.LeaderId}",
        "members" => $"{t.NodeId}: the members have changed",
        "reachable" => $"{t.NodeId} is available",
        "unreachable" => $"{t.NodeId} does not answer",
        "down" => $"{t.NodeId} is unavailable",
        _ => $"{t.NodeId} {t.Kind}",
    };
}
