using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.State;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Configuration;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

public sealed class LeaderStateTests
{
    private static readonly NodeId[] FourFollowers = [new("n2"), new("n3"), new("n4"), new("n5")];

    private static readonly RaftSettings Settings = TestSettings.With("");

    private static readonly LeaderTelemetry Telemetry =
        new(new NodeTelemetry(new GroupId("default"), new NodeId("n1"), new StandingClock()));

    [Fact]
    public void A_new_leader_expects_its_no_op_after_its_last_entry_and_knows_no_follower_yet__Figure_2()
    {
        var leader = Leader(lastIndex: 10);

        Assert.Equal(new LogIndex(11), leader.FirstIndexOfTerm);
        Assert.Equal(FourFollowers, leader.Followers.Keys);
        Assert.All(leader.Followers.Values, p => Assert.Equal((11, 0), (p.Next.Value, p.Match.Value)));
    }

    /// <summary>Hazard 11.</summary>
    [Theory]
    [InlineData(20, "0 0 0 0", 0)]
    [InlineData(20, "20 0 0 0", 0)]
    [InlineData(20, "20 15 0 0", 15)]
    [InlineData(20, "20 15 12 0", 15)]
    [InlineData(20, "20 20 20 20", 20)]
    [InlineData(0, "20 15 12 0", 12)]
    public void The_commit_index_is_what_a_majority_of_all_voters_has_on_disk__5_3(long own, string matches, long expected)
    {
        var leader = Leader();
        foreach (var (follower, match) in FourFollowers.Zip(matches.Split(' ')))
            leader.Followers[follower].OnAccepted(new LogIndex(long.Parse(match)), newestRound: 0);

        Assert.Equal(new LogIndex(expected), leader.MajorityMatch(new LogIndex(own)));
    }

    [Theory]
    [InlineData("0 0 0 0", 0)]
    [InlineData("3 0 0 0", 0)]
    [InlineData("3 2 0 0", 2)]
    [InlineData("3 3 3 1", 3)]
    public void A_read_round_is_confirmed_by_the_leader_and_half_of_the_followers(string rounds, long expected)
    {
        var leader = Leader();
        foreach (var (follower, round) in FourFollowers.Zip(rounds.Split(' ')))
            leader.Followers[follower].OnRound(long.Parse(round), TimeSpan.Zero);

        Assert.Equal(expected, leader.MajorityRound());
    }

    /// <summary>
    /// n1 leads. The old voters are n1, n2 and n3; the new ones n3, n4 and n5. n1's own disk has everything up to 9.
    /// </summary>
    [Theory]
    [InlineData("9 9 0 0", 0)]
    [InlineData("0 9 9 0", 9)]
    [InlineData("5 0 7 8", 5)]
    public void While_the_voters_change_a_majority_of_both_has_to_have_an_entry__6(string matches, long expected)
    {
        ConfiguredMember[] all = [.. FourFollowers.Prepend(new NodeId("n1")).Select(id => new ConfiguredMember(id, 0, ""))];
        var leader = Leader();
        leader.OnMembers(new ClusterConfiguration(all[2..], all[..3], []), new LogIndex(10), TimeSpan.Zero);
        foreach (var (follower, match) in FourFollowers.Zip(matches.Split(' ')))
            leader.Followers[follower].OnAccepted(new LogIndex(long.Parse(match)), newestRound: 1);

        Assert.Equal(expected, leader.MajorityMatch(new LogIndex(9)).Value);
    }

    [Fact]
    public void A_learner_counts_for_nothing()
    {
        var leader = Leader();
        ConfiguredMember[] all = [.. FourFollowers.Prepend(new NodeId("n1")).Select(id => new ConfiguredMember(id, 0, ""))];
        leader.OnMembers(new ClusterConfiguration(all[..2], [], all[2..]), new LogIndex(10), TimeSpan.Zero);
        foreach (var learner in FourFollowers[1..]) leader.Followers[learner].OnAccepted(new LogIndex(9), newestRound: 1);

        Assert.Equal(LogIndex.Zero, leader.MajorityMatch(new LogIndex(9)));
    }

    [Fact]
    public void A_leader_alone_is_its_own_majority()
    {
        var leader = new LeaderState(new Term(7), Members([]), new LogIndex(10), Settings, TimeSpan.Zero)
        {
            Telemetry = Telemetry,
        };

        Assert.Equal(new LogIndex(9), leader.MajorityMatch(new LogIndex(9)));
        Assert.Equal(long.MaxValue, leader.MajorityRound());
    }

    private static LeaderState Leader(long lastIndex = 10) =>
        new(new Term(7), Members(FourFollowers), new LogIndex(lastIndex), Settings, TimeSpan.Zero) { Telemetry = Telemetry };

    private static ClusterConfiguration Members(IEnumerable<NodeId> followers) =>
        ClusterConfiguration.First([Settings.NodeId, .. followers], []);
}
