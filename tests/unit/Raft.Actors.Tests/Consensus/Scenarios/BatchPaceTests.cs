using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>When a leader waits for a commit before it appends again.</summary>
public sealed class BatchPaceTests : RaftScenario
{
    [Fact]
    public void With_a_near_follower_the_proposals_after_a_large_batch_wait_for_its_commit_and_leave_together()
    {
        var term = EstablishedLeader();
        Commits(N2, term, index: 2);
        Client.Proposes("a", "b", "c", "d");
        N2.ExpectsAppend(previous: 2, 3, 4, 5, 6);

        Client.Proposes("e");
        Client.Proposes("f");
        N2.ExpectsNothing();
        N2.Accepts(term, match: 6);

        N2.ExpectsAppend(previous: 6, 7, 8);
    }

    [Fact]
    public void Nothing_waits_for_a_small_batch()
    {
        Commits(N2, EstablishedLeader(), index: 2);

        AssertPipelined(first: 3, "a", "b", "c");
    }

    [Fact]
    public void Nothing_waits_for_followers_that_are_far_away()
    {
        Commits(N2, EstablishedLeader(), index: 2, afterMilliseconds: 6);

        AssertPipelined(first: 3, "a", "b", "c", "d");
    }

    [Fact]
    public void A_node_that_one_leader_of_the_process_has_found_near_is_near_for_all_until_it_moves()
    {
        var (near, node) = (new NearNodes(), new NodeId("n2"));

        Assert.False(near.Learn(node, "here:4053", isInTime: false));
        Assert.True(near.Learn(node, "here:4053", isInTime: true));
        Assert.True(near.Learn(node, "here:4053", isInTime: false));
        Assert.False(near.Learn(node, "there:4053", isInTime: false));
    }

    [Fact]
    public void Nothing_waits_once_the_near_follower_has_fallen_behind()
    {
        var term = EstablishedLeader();
        Commits(N3, term, index: 2);
        Commits(N2, term, index: 3, afterMilliseconds: 6);

        AssertPipelined(first: 4, "a", "b", "c", "d");
    }

    [Fact]
    public void A_proposal_that_waits_when_the_leader_steps_down_had_no_effect()
    {
        var term = EstablishedLeader();
        Commits(N2, term, index: 2);
        Client.Proposes("a", "b", "c", "d");
        N2.ExpectsAppend(previous: 2, 3, 4, 5, 6);
        var waiting = Client.Proposes("e");

        N3.Heartbeats(term + 1);

        Assert.Equal(waiting, Client.Expects<NotLeader>().RequestId);
        Assert.Equal(6, Status().LastLogIndex.Value);
    }

    private void Commits(Peer follower, long term, long index, int afterMilliseconds = 0)
    {
        Client.Proposes("one");
        N2.ExpectsAppend(previous: index - 1, index);
        Advance(TimeSpan.FromMilliseconds(afterMilliseconds));
        follower.Accepts(term, match: index);
        Client.Expects<CommandApplied>();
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
