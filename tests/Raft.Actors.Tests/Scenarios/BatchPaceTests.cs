using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>When a leader waits for a commit before it appends again. Its first round begins with its election.</summary>
public sealed class BatchPaceTests : RaftScenario
{
    [Fact]
    public void With_a_near_follower_the_proposals_after_a_large_batch_wait_for_its_commit_and_leave_together()
    {
        var term = EstablishedLeader();
        N2.Accepts(term, match: 1, round: 1);
        Client.Proposes("a", "b", "c", "d");
        N2.ExpectsAppend(previous: 1, 2, 3, 4, 5);

        Client.Proposes("e");
        Client.Proposes("f");
        N2.ExpectsNothing();
        N2.Accepts(term, match: 5, round: 1);

        N2.ExpectsAppend(previous: 5, 6, 7);
    }

    [Fact]
    public void Nothing_waits_for_a_small_batch()
    {
        var term = EstablishedLeader();
        N2.Accepts(term, match: 1, round: 1);

        AssertPipelined(first: 2, "a", "b", "c");
    }

    [Fact]
    public void Nothing_waits_for_followers_that_are_far_away()
    {
        var term = EstablishedLeader();
        Advance(TimeSpan.FromMilliseconds(3));
        N2.Accepts(term, match: 1, round: 1);

        AssertPipelined(first: 2, "a", "b", "c", "d");
    }

    [Fact]
    public void Nothing_waits_once_the_near_follower_has_fallen_behind()
    {
        var term = EstablishedLeader();
        N3.Accepts(term, match: 1, round: 1);
        Client.Proposes("a");
        N2.ExpectsAppend(previous: 1, 2);
        N2.Accepts(term, match: 2);

        AssertPipelined(first: 3, "b", "c", "d", "e");
    }

    [Fact]
    public void A_proposal_that_waits_when_the_leader_steps_down_had_no_effect()
    {
        var term = EstablishedLeader();
        N2.Accepts(term, match: 1, round: 1);
        Client.Proposes("a", "b", "c", "d");
        N2.ExpectsAppend(previous: 1, 2, 3, 4, 5);
        var waiting = Client.Proposes("e");

        N3.Heartbeats(term + 1);

        Assert.Equal(waiting, Client.Expects<NotLeader>().RequestId);
        Assert.Equal(5, Status().LastLogIndex.Value);
    }

    private void AssertPipelined(long first, params string[] commands)
    {
        var last = first + commands.Length - 1;
        Client.Proposes(commands);
        Assert.Equal(last, N2.Expects<AppendEntries>().Entries[^1].Index.Value);

        Client.Proposes("next");

        N2.ExpectsAppend(previous: last, last + 1);
    }
}
