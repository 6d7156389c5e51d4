using Raft.Actors.Bootstrapping;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

/// <summary>How often the nodes of a process repeat their messages while they have no cluster.</summary>
public sealed class BootstrapPaceTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_thousand_nodes_repeat_their_messages_less_often_until_most_have_a_cluster()
    {
        var pace = new BootstrapPace();
        GroupId[] groups = [.. Enumerable.Range(0, 1000).Select(i => new GroupId($"g{i}"))];

        TimeSpan[] intervals = [.. groups.Select(group => pace.Next(group, Second))];
        foreach (var group in groups[1..]) pace.End(group);

        Assert.Equal((Second, 5 * Second), (intervals[199], intervals[999]));
        Assert.Equal(Second, pace.Next(groups[0], Second));
    }
}
