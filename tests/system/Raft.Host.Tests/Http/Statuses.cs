using Raft.Actors.Protocol;

namespace Raft.Host.Tests.Http;

/// <summary>What the leader n1 reports of its members.</summary>
internal static class Statuses
{
    /// <summary>The status of n1, which leads.</summary>
    /// <param name="voters">The voters.</param>
    public static NodeStatus Leader(params string[] voters) => new(
        new NodeId("n1"),
        new ClusterId("c"),
        new GroupId("default"),
        RaftRole.Leader,
        new Term(7),
        new NodeId("n1"),
        new NodeId("n1"),
        new LogIndex(9),
        new LogIndex(9),
        new LogIndex(9),
        new Term(7),
        LogIndex.Zero,
        new LogIndex(9),
        [.. voters.Select(v => Member(v))],
        new LogIndex(1));

    public static MemberStatus Member(string node, MemberPhase phase = MemberPhase.Stable) =>
        new(new NodeId(node), $"10.0.0.{node[1]}:4053") { Phase = phase };

    /// <summary>A learner that is to get a vote.</summary>
    public static LearnerStatus Learner(string node, int percent) => new(new NodeId(node), $"10.0.0.{node[1]}:4053")
    {
        WillVote = true,
        IsReached = true,
        CaughtUpPercent = percent,
    };
}
