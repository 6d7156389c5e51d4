using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>When a follower agrees to hibernate, and so gives up its election timeout (docs/design/groups.md).</summary>
public sealed class FollowerHibernationTests : RaftScenario
{
    private const string Hibernating = "raft.pre-vote = on";
    private const long Epoch = 7;

    [Fact]
    public void A_follower_that_has_all_entries_hibernates_with_its_leader()
    {
        Follows(Hibernating, Epoch);

        N2.Sends(Heartbeat(previous: 2) with { HibernationEpoch = Epoch });

        Assert.Equal(Signals.Epoch, N2.Expects<AppendAccepted>().HibernationEpoch);
        Advance(ElectionTimeout);
        N3.ExpectsNothing();
    }

    [Theory]
    [InlineData("raft { pre-vote = on, hibernate-after = 0s }")]
    [InlineData("raft.pre-vote = off")]
    public void A_follower_whose_own_settings_forbid_hibernation_stays_awake(string settings)
    {
        Follows(settings, Epoch);

        N2.Sends(Heartbeat(previous: 2) with { HibernationEpoch = Epoch });

        StaysAwake();
    }

    /// <summary>Heartbeats wait for those of other groups, so the entry of a leader that has woken up can overtake one.</summary>
    [Fact]
    public void A_proposal_that_an_entry_has_overtaken_leaves_the_follower_awake()
    {
        Follows(Hibernating, Epoch);

        N2.Sends(Heartbeat(previous: 1) with { HibernationEpoch = Epoch });

        StaysAwake();
    }

    [Fact]
    public void A_plain_heartbeat_is_no_proposal_even_from_a_process_whose_epoch_is_zero()
    {
        Follows(Hibernating, epoch: 0);

        N2.Sends(Heartbeat(previous: 2));

        StaysAwake();
    }

    /// <summary>The node has committed two entries of n2, and hears the signals of its process.</summary>
    private void Follows(string settings, long epoch)
    {
        Node(Terms(1, 1), settings: settings);
        N2.Sends(Heartbeat(previous: 2));
        N2.TakeAll();
        Signals.OnSignal(new ProcessSignal(N2.Id, epoch), Sys.Scheduler.MonotonicClock);
    }

    private AppendEntries Heartbeat(long previous) =>
        new(Cluster, N2.Id, new Term(1), new LogIndex(previous), new Term(1), [], new LogIndex(previous), round: 0);

    private void StaysAwake()
    {
        Assert.Equal(0, N2.Expects<AppendAccepted>().HibernationEpoch);
        Advance(ElectionTimeout);
        Assert.Contains(N3.TakeAll(), message => message is RequestPreVote or RequestVote);
    }
}
