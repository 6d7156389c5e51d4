using Raft.Actors.Protocol;

namespace Raft.Actors.Monitoring;

/// <summary>Detects transitions between two views of a node.</summary>
internal static class TransitionDetector
{
    /// <summary>The transitions; empty if only indexes and timers moved.</summary>
    /// <param name="before">The previous view; null for a new node.</param>
    /// <param name="last">The last status that the node reported, possibly before <paramref name="before"/>.</param>
    /// <param name="now">The current view.</param>
    /// <param name="at">The current time.</param>
    public static IEnumerable<NodeTransition> Between(NodeView? before, NodeStatus? last, NodeView now, DateTimeOffset at)
    {
        var node = now.Node.NodeId;
        if (now.Status is { } status)
        {
            if (before is { IsReachable: false }) yield return Of(TransitionKind.Reachable, $"{node} answers again");
            if (before?.Down is not null) yield return Of(TransitionKind.Reachable, $"{node} is available");
            if (last is not null && status.Role != last.Role)
                yield return Of(TransitionKind.Role, $"{node} term {status.Term}: {RoleChange(last, status)}");
            if (last is not null && Asking(status) is { } asking && asking != Asking(last))
                yield return Of(TransitionKind.Election, $"{node} term {status.Term}: {asking}");
            if (before is not null && status.Role == RaftRole.Follower
                && status.LeaderId is { } leader && leader != last?.LeaderId)
                yield return Of(TransitionKind.Leader, $"{node} term {status.Term}: follows {leader}");
            if (last is not null && !Ids(status).SequenceEqual(Ids(last)))
                yield return Of(TransitionKind.Members, $"{node}: the members are now {string.Join(", ", Ids(status))}");
        }
        else if (now.Down is { } down)
        {
            if (before?.Down == down) yield break;
            yield return down.IsHalted
                ? Of(TransitionKind.Halted, $"{node} halted: {down.Reason}")
                : Of(TransitionKind.Down, $"{node} is unavailable: {down.Reason}");
        }
        else if (before is null or { IsReachable: true })
        {
            yield return Of(TransitionKind.Unreachable, $"{node} does not answer");
        }

        NodeTransition Of(TransitionKind kind, string text) =>
            new(at, node, kind, now.Status?.Term, now.Status?.Role, now.Status?.LeaderId, text);
    }

    /// <summary>Whether two views are the same, apart from the time left on a running timer.</summary>
    public static bool AreSame(NodeView? a, NodeView? b) =>
        a?.Node == b?.Node && a?.Down == b?.Down && AreSame(a?.Status, b?.Status);

    public static bool AreSame(NodeStatus? a, NodeStatus? b) =>
        a is null || b is null
            ? a == b
            : a.Members.SequenceEqual(b.Members) && a.Followers.SequenceEqual(b.Followers) && a.Learners.SequenceEqual(b.Learners)
                && a == b with
                {
                    Members = a.Members,
                    Followers = a.Followers,
                    Learners = a.Learners,
                    CommitDurations = a.CommitDurations,
                    ElectionTimeoutLeft = a.ElectionTimeoutLeft,
                    Backup = Coarse(a.Backup) == Coarse(b.Backup) ? a.Backup : b.Backup,
                };

    /// <summary>The age of healthy backups changes each second, so only a step of ten seconds is news.</summary>
    private static BackupStatus? Coarse(BackupStatus? backup) =>
        backup is null ? null : backup with { Age = TimeSpan.FromSeconds((long)backup.Age.TotalSeconds / 10 * 10) };

    private static string RoleChange(NodeStatus last, NodeStatus now) =>
        $"{last.Role.Name()} → {now.Role.Name()}{(now.RoleReason is { } reason ? $" ({reason})" : "")}";

    private static string? Asking(NodeStatus status) => status.PreVoteRounds switch
    {
        0 => null,
        1 => "asks for pre-votes (no contact with a leader)",
        _ => "keeps asking for votes (no majority agrees)",
    };

    private static IEnumerable<NodeId> Ids(NodeStatus status) => status.Members.Select(m => m.NodeId);
}
