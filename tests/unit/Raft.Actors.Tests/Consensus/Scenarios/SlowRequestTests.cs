using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>What a node does about requests that its state machine answers later.</summary>
public sealed class SlowRequestTests : DecidingScenario
{
    [Theory]
    [InlineData(ReadConsistency.Linearizable)]
    [InlineData(ReadConsistency.Stale)]
    [InlineData(ReadConsistency.Follower)]
    public void A_query_that_waits_leaves_the_room_for_reads_to_others(ReadConsistency consistency)
    {
        Leader(members: 1, settings: "raft.max-pending-reads = 4");
        var slow = new List<long>();
        for (var i = 0; i < 5; i++)
        {
            slow.Add(Client.Asks("slow", consistency));
            Idle();
        }

        Client.ExpectsAnswer(Client.Asks("", consistency), "");
        OnTurn(() => Decider.Queries[4].Answer(TextMachine.Bytes("late")));
        Client.ExpectsAnswer(slow[4], "late");
    }

    [Fact]
    public void A_follower_tells_its_state_machine_in_which_cluster_it_answers_a_query()
    {
        Node();

        Client.Asks("slow", ReadConsistency.Stale);
        Idle();

        Assert.Equal(Cluster, Assert.Single(Decider.Queries).Cluster);
    }

    [Fact]
    public void Queries_that_wait_have_a_limit()
    {
        Node(settings: "raft.max-pending-reads = 3");
        for (var i = 0; i < 12; i++)
        {
            Client.Asks("slow", ReadConsistency.Stale);
            Idle();
        }

        Assert.Equal(Client.Asks("slow", ReadConsistency.Stale), Client.Expects<Overloaded>().RequestId);
    }

    [Fact]
    public void A_node_that_stops_redirects_the_queries_that_wait()
    {
        Node();
        var slow = Client.Asks("slow", ReadConsistency.Stale);

        Crash();

        Assert.Equal(slow, Client.Expects<NotLeader>().RequestId);
    }

    [Fact]
    public void A_client_hears_of_its_slow_requests_within_half_of_its_patience()
    {
        Leader(members: 1);
        long[] slow = [Client.Proposes("slow", Key), Client.Proposes("slow", Key), Client.Asks("slow")];
        Idle();

        Advance(TimeSpan.FromMilliseconds(250));
        Client.ExpectsNothing();
        Advance(TimeSpan.FromMilliseconds(250));

        Assert.Equal(slow, Client.ExpectsSlow());
    }

    [Fact]
    public void A_scheduled_action_runs_after_its_delay_unless_it_is_cancelled()
    {
        Leader(members: 1);
        OnTurn(() =>
        {
            Decider.Turns.Schedule(HeartbeatInterval, () => Decider.Leader.Append(TextMachine.Bytes("due")));
            Decider.Turns.Schedule(HeartbeatInterval, () => Decider.Leader.Append(TextMachine.Bytes("cancelled"))).Dispose();
        });
        Assert.Empty(Applied);

        HeartbeatIntervalPasses();
        Idle();

        Assert.Equal(["2:due"], Applied);
    }
}
