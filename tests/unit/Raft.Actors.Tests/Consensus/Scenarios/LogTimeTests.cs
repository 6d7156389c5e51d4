using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Transfers;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>Log time goes on while a group has a leader, also if the group is idle and its leader changes.</summary>
public sealed class LogTimeTests : RaftScenario
{
    private const string Checkpoints = "raft.timer-checkpoint-interval = 3s";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_new_leader_counts_the_time_for_which_it_heard_its_predecessor_and_not_the_election()
    {
        Node();
        N2.Appends(term: 1, previous: (0, 0), [Entry(1, 1) with { Time = 5 * Second }], commit: 1);
        HearLeader(times: 7, last: 1);

        WinElection();

        Assert.Equal((5 * Second) + (7 * HeartbeatInterval), Log[^1].Time);
    }

    /// <summary>Otherwise a timer that this entry sets would fire early.</summary>
    [Fact]
    public void The_time_before_the_last_entry_is_not_counted_again()
    {
        Node();
        N2.Appends(term: 1, previous: (0, 0), [Entry(1, 1)], commit: 1);
        HearLeader(times: 7, last: 1);
        N2.Appends(term: 1, previous: (1, 1), [Entry(2, 1)], commit: 2);
        HearLeader(times: 2, last: 2);

        WinElection();

        Assert.Equal(2 * HeartbeatInterval, Log[^1].Time);
    }

    [Fact]
    public void A_leader_that_is_elected_again_counts_its_former_term()
    {
        var term = EstablishedLeader();
        Advance(20 * Second);
        N2.Sends(new AppendOutdated(Cluster, N2.Id, new Term(term + 1)));

        WinElection();

        Assert.Equal(20 * Second, Log[^1].Time);
    }

    [Fact]
    public void While_a_timer_waits_a_crash_of_all_nodes_loses_less_time_than_the_checkpoint_interval()
    {
        EstablishedLeader(members: 1, settings: Checkpoints);
        Client.Proposes("emit later reminder");
        for (var i = 0; i < 7; i++) Advance(Second);

        CrashAndRestart();
        WinElection(members: 1);

        Assert.Equal(6 * Second, Log[^1].Time);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void While_a_timer_waits_a_leader_that_is_shut_down_writes_the_time_to_the_log(int members)
    {
        var term = EstablishedLeader(members: members);
        Client.Proposes("emit later reminder");
        Advance(7 * Second);
        if (members > 1) N2.Accepts(term, match: 2);
        Settle();

        Tell(TransferOnShutdown.Instance, N3.Ref);

        Assert.Equal((EntryKind.NoOp, 7 * Second), (Log[^1].Kind, Log[^1].Time));
    }

    [Fact]
    public void Without_a_timer_an_idle_leader_appends_nothing()
    {
        EstablishedLeader(members: 1, settings: Checkpoints);
        Client.Proposes("emit later reminder", "withdraw");
        var entries = Log.Count;

        for (var i = 0; i < 7; i++) Advance(Second);
        Tell(TransferOnShutdown.Instance, N3.Ref);

        Assert.Equal(entries, Log.Count);
    }

    private void HearLeader(int times, long last)
    {
        for (var i = 0; i < times; i++)
        {
            HeartbeatIntervalPasses();
            N2.Heartbeats(term: 1, previous: (last, 1), commit: last);
        }
    }
}
