using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A node with a slow state machine takes no more than it can hold (hazard 30; docs/design/node.md).</summary>
public sealed class BackPressureTests : RaftScenario
{
    /// <summary>An entry has 41 bytes and more, so the limit is reached with the eighth.</summary>
    private const string Limits = "raft { max-command-bytes = 100, max-pending-bytes = 300 }";

    [Fact]
    public void A_follower_that_lags_acknowledges_nothing_beyond_the_entry_at_which_it_began_to_and_all_when_it_has_caught_up()
    {
        Node(settings: Limits);
        N2.Appends(term: 1, previous: (0, 0), [Entry(1, 1, TextMachine.Wait), .. Terms(1, 1, 1, 1, 1, 1, 1, 1)[1..]]);
        N2.ExpectsAccepted(match: 8);
        N2.Heartbeats(term: 1, (8, 1), commit: 8);
        N2.ExpectsAccepted(match: 8);

        N2.Appends(term: 1, previous: (8, 1), [Entry(9, 1)], commit: 9, round: 5);
        Assert.Equal(5, N2.ExpectsAccepted(match: 8).Round);
        N2.Heartbeats(term: 1, (9, 1), commit: 9);
        N2.ExpectsAccepted(match: 8);

        Machine.GoOn();
        Settle();
        N2.Heartbeats(term: 1, (9, 1), commit: 9);
        N2.ExpectsAccepted(match: 9);
        Assert.Equal(9, Applied.Count);
    }

    [Fact]
    public void A_leader_that_lags_is_overloaded_until_it_has_caught_up()
    {
        var term = EstablishedLeader(settings: Limits);
        Client.Proposes(TextMachine.Wait, "c", "c", "c", "c", "c", "c", "c");
        N2.Accepts(term, match: 9);
        N3.Accepts(term, match: 9);

        var command = Client.Proposes("x");
        Assert.Equal(command, Client.Expects<Overloaded>().RequestId);

        Machine.GoOn();
        Settle();
        Client.Proposes("y");
        Assert.Equal(10, Status().LastLogIndex.Value);
    }
}
