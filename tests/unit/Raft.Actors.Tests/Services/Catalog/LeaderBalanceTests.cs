using Raft.Actors.Catalog;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Catalog;

/// <summary>
/// Which leadership is transferred next. A row names the groups of each leader; <c>a*200</c> is a group with 200 writes per
/// second.
/// </summary>
public sealed class LeaderBalanceTests
{
    private const double Tolerance = 0.2;

    [Theory]
    [InlineData("n1: a b c | n2: | n3:", "a from n1 to n2")]
    [InlineData("n1: a b | n2: c | n3:", "a from n1 to n3")]
    [InlineData("n1: a b | n2: c | n3: d", null)]
    [InlineData("n1: a | n2: | n3:", null)]
    [InlineData("n1: a b c d | n2: e f g h | n3: i j", "a from n1 to n3")]
    [InlineData("n1: a b c | n2: d e f | n3: g h", null)]
    public void Each_node_gets_as_many_groups_as_the_others(string leaders, string? expected) =>
        Assert.Equal(expected, Next(leaders));

    [Theory]
    [InlineData("n1: a*200 b*200 | n2: c | n3: d e", "a from n1 to n2")]
    [InlineData("n1: a*200 | n2: c | n3: d", null)]
    [InlineData("n1: a*200 b | n2: c | n3: d", "b from n1 to n2")]
    [InlineData("n1: a*1000 b c | n2: d e | n3: f g", "b from n1 to n2")]
    [InlineData("n1: a*5 b | n2: c d | n3: e f", null)]
    [InlineData("n1: a*400 b*300 | n2: c*400 | n3: d*390", null)]
    public void Groups_with_many_writes_count_more(string leaders, string? expected) =>
        Assert.Equal(expected, Next(leaders));

    [Fact]
    public void Nothing_moves_while_a_member_does_not_answer_or_a_group_has_no_leader_or_changes_its_members()
    {
        var groups = Parse("n1: a b c | n2: | n3:");
        var nodes = Nodes();

        Assert.Null(LeaderBalance.Next(groups, Nodes("n3"), Tolerance));
        Assert.Null(LeaderBalance.Next([.. groups, groups[0] with { Leader = null }], nodes, Tolerance));
        Assert.Null(LeaderBalance.Next([.. groups, groups[0] with { IsChanging = true }], nodes, Tolerance));
    }

    [Fact]
    public void No_leadership_goes_to_a_node_that_wants_it_less_or_more()
    {
        var groups = Parse("n1: a b c | n2: | n3:");
        var nodes = Nodes();
        nodes[new NodeId("n2")] = LeadershipPreference.Avoid;
        Assert.Equal("n3", LeaderBalance.Next(groups, nodes, Tolerance)!.To.Value);

        nodes[new NodeId("n1")] = LeadershipPreference.Prefer;
        Assert.Null(LeaderBalance.Next(groups, nodes, Tolerance));
    }

    [Fact]
    public void A_group_whose_transfer_failed_stays_and_another_one_moves()
    {
        var groups = Parse("n1: a b c | n2: | n3:");
        groups[0] = groups[0] with { IsFixed = true };

        Assert.Equal("b", LeaderBalance.Next(groups, Nodes(), Tolerance)!.Group.Value);
    }

    /// <summary>Random loads, and a process that leads all groups after the others have restarted.</summary>
    [Fact]
    public void The_transfers_end_and_leave_all_nodes_with_about_the_same()
    {
        var random = new Random(1);
        for (var run = 0; run < 50; run++)
        {
            var groups = Enumerable.Range(0, 60).Select(i => new LedGroup(
                new GroupId($"g{i}"), new NodeId("n1"), [.. Nodes().Keys], random.Next(0, 100))).ToArray();
            var moves = 0;
            while (LeaderBalance.Next(groups, Nodes(), Tolerance) is { } move)
            {
                groups = [.. groups.Select(g => g.Id == move.Group ? g with { Leader = move.To } : g)];
                Assert.InRange(++moves, 1, 60);
            }

            var loads = groups.GroupBy(g => g.Leader).Select(led => led.Sum(g => 1 + (g.WritesPerSecond / 20))).ToArray();
            Assert.Equal(3, loads.Length);
            Assert.InRange(loads.Max() - loads.Min(), 0, Tolerance * loads.Sum() / 3);
        }
    }

    private static string? Next(string leaders) => LeaderBalance.Next(Parse(leaders), Nodes(), Tolerance) is { } move
        ? $"{move.Group} from {move.From} to {move.To}"
        : null;

    private static LedGroup[] Parse(string leaders) =>
    [
        .. from row in leaders.Split('|', StringSplitOptions.TrimEntries)
           let parts = row.Split(':', StringSplitOptions.TrimEntries)
           from @group in parts[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)
           let writes = @group.Split('*') is [_, var rate] ? int.Parse(rate) : 0
           select new LedGroup(new GroupId(@group.Split('*')[0]), new NodeId(parts[0]), [.. Nodes().Keys], writes),
    ];

    private static Dictionary<NodeId, LeadershipPreference> Nodes(string? silent = null) =>
        Enumerable.Range(1, 3).Select(i => $"n{i}").Where(node => node != silent)
            .ToDictionary(node => new NodeId(node), _ => LeadershipPreference.Neutral);
}
