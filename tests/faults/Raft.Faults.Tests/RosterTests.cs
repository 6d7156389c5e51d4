using Raft.Faults.Cluster;
using Xunit;

namespace Raft.Faults.Tests;

public sealed class RosterTests
{
    [Fact]
    public void The_first_member_follows_the_last()
    {
        var roster = new Roster([0, 1, 2]);
        Assert.Equal((1, 0), (roster.After(0), roster.After(2)));
    }

    [Fact]
    public void A_client_moves_on_from_a_member_that_was_replaced()
    {
        var roster = new Roster([0, 1, 2]);
        roster.Add(5);
        roster.Remove(1);
        Assert.Equal([0, 2, 5], roster.Nodes);
        Assert.Equal(2, roster.After(1));
    }
}
