using Akka.Actor;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>
/// A state machine that throws at a committed command would throw again after every restart, and its state may differ
/// from the others' (Figure 3, State Machine Safety).
/// </summary>
public sealed class StateMachineFailureTests : RaftScenario
{
    [Fact]
    public void A_follower_whose_state_machine_throws_halts_and_is_not_started_again()
    {
        Node(term: 1);
        N2.Appends(term: 1, previous: (0, 0), [Entry(1, 1, "a"), Entry(2, 1, TextMachine.Boom)], commit: 2);
        StaysDown(HaltReason());
    }

    [Fact]
    public void A_leader_whose_state_machine_throws_halts_and_is_not_started_again()
    {
        EstablishedLeader(members: 1);
        Client.Proposes(TextMachine.Boom);
        StaysDown(HaltReason());
    }

    [Fact]
    public void A_node_whose_state_machine_stops_before_it_has_a_cluster_halts()
    {
        Start();
        Settle();

        Sys.Stop(Assert.Single(((ActorRefWithCell)Disk.Reader).Children));

        Assert.Contains("the state machine failed: it stopped", HaltReason(), StringComparison.Ordinal);
    }

    /// <summary>The command is in the log: a node that is restarted by hand meets it again and halts again.</summary>
    [Fact]
    public void A_node_that_is_started_again_by_hand_halts_at_the_same_command()
    {
        Node(log: [Entry(1, 1, TextMachine.Boom)]);
        N2.Heartbeats(term: 1, previous: (1, 1), commit: 1);
        StaysDown(HaltReason());
    }

    [Fact]
    public void A_node_whose_state_machine_runs_out_of_memory_starts_again()
    {
        Node(log: [Entry(1, 1, TextMachine.Exhaust)]);
        N2.Heartbeats(term: 2, previous: (1, 1));
        N2.ExpectsAccepted(match: 1);
        N2.Heartbeats(term: 2, previous: (1, 1), commit: 1);
        NodeStops();
        N2.ExpectsAccepted(match: 1);

        Advance(RestartPause);

        Assert.Equal(1, Status().LastLogIndex.Value);
    }

    /// <summary>Each start builds the whole state again, although the journal works.</summary>
    [Fact]
    public void The_pause_before_a_restart_doubles_while_the_state_is_lost_again_and_again()
    {
        Node(log: [Entry(1, 1, TextMachine.Lose)]);
        var pause = RestartPause;
        for (var term = 2; term < 5; term++, pause *= 2)
        {
            N2.Heartbeats(term, previous: (1, 1));
            N2.ExpectsAccepted(match: 1);
            N2.Heartbeats(term, previous: (1, 1), commit: 1);
            NodeStops();
            N2.ExpectsAccepted(match: 1);
            AdvanceUnwatched(pause - TimeSpan.FromMilliseconds(1));
            Down();
            Advance(TimeSpan.FromMilliseconds(1));
        }
    }

    private void StaysDown(string reason)
    {
        Assert.Contains("the state machine failed: The command went boom.", reason);
        Assert.Matches(@"It failed at command (\d-[0-9a-f]{8}) \(index \d, 4 bytes\)\..* set raft.skip-commands to \1 ", reason);
        AdvanceUnwatched(TimeSpan.FromHours(1));
        Assert.Equal(reason, Down().Reason);
        Assert.Equal(1, Disk.Recoveries);
    }
}
