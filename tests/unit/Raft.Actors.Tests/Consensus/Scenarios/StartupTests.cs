using Raft.Actors.Monitoring;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>When a node that has started is ready.</summary>
public sealed class StartupTests : RaftScenario
{
    private bool IsReady => Readiness.IsReady(Status());

    [Fact]
    public void A_follower_is_ready_once_it_has_what_was_committed_at_its_start_and_stays_so_under_load()
    {
        Node(log: Terms(1, 1));
        N2.Heartbeats(term: 1, previous: (2, 1), commit: 3);
        Assert.Equal(["n1 is catching up after its start: it has applied 2 of 3 entries."], Readiness.Reasons(Status(), []));

        N2.Appends(term: 1, previous: (2, 1), [Entry(3, 1)], commit: 500);
        Assert.True(IsReady);

        N3.Heartbeats(term: 2, previous: (3, 1), commit: 50_000);
        Assert.True(IsReady);
    }

    [Fact]
    public void A_follower_is_not_ready_if_a_long_backlog_has_grown_while_it_caught_up()
    {
        Node(log: Terms(1, 1));
        N2.Heartbeats(term: 1, previous: (2, 1), commit: 3);

        N2.Appends(term: 1, previous: (2, 1), [Entry(3, 1)], commit: 50_000);

        Assert.False(IsReady);
    }

    [Fact]
    public void A_follower_is_not_ready_before_the_entries_are_on_its_disk()
    {
        Node(log: Terms(1, 1), term: 1);
        Disk.Hold();
        N2.Appends(term: 1, previous: (2, 1), [Entry(3, 1)], commit: 3);
        Assert.False(IsReady);

        Disk.Release();
        N2.ExpectsAccepted(match: 3);

        Assert.True(IsReady);
    }

    [Fact]
    public void A_leader_is_ready_once_it_has_committed_in_its_term()
    {
        var term = Leader(Terms(1, 1));
        Assert.False(IsReady);

        N2.Accepts(term, match: 3);

        Assert.True(IsReady);
    }

    [Fact]
    public void A_deposed_leader_does_not_wait_for_entries_that_were_never_committed()
    {
        var term = Leader(Terms(1, 1, 1));

        N2.Appends(term + 1, previous: (1, 1), [Entry(2, term + 1)], commit: 2);

        Assert.True(IsReady);
    }
}
