using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A leader appends what its state machine decides in place of a command.</summary>
public sealed class DecisionTests : DecidingScenario
{
    private const string Begin = "begin after 0";

    [Fact]
    public void Decisions_and_own_entries_enter_the_log_in_the_order_of_the_calls()
    {
        Leader(members: 1);
        var (first, second, passed) = (Client.Proposes("slow 1"), Client.Proposes("slow 2"), Client.Proposes("slow 3"));
        Client.ExpectsApplied(Client.Proposes("a"), "2:A");

        OnTurn(() =>
        {
            Decider.Commands[1].Append(TextMachine.Bytes("B"));
            Decider.Leader.Append(TextMachine.Bytes("own"));
            Decider.Commands[0].Append(TextMachine.Bytes("C"));
            Decider.Commands[2].Pass();
        });

        Client.ExpectsApplied(second, "3:B");
        Client.ExpectsApplied(first, "5:C");
        Client.ExpectsApplied(passed, "6:slow 3");
        Assert.Equal(["2:A", "3:B", "4:own", "5:C", "6:slow 3"], Applied);
    }

    [Fact]
    public void A_command_that_the_leader_gives_up_ends_for_good()
    {
        EstablishedLeader();
        Client.Proposes(new Proposal(1, TextMachine.Bytes("slow")) { WasSent = true });

        OnTurn(() => Decider.Commands[0].GiveUp("Too late."));

        Assert.Equal(new OutcomeUnknown(1, "Too late.") { IsFinal = true }, Client.Expects<OutcomeUnknown>());
    }

    [Fact]
    public void A_leader_decides_nothing_before_it_has_applied_the_first_entry_of_its_term()
    {
        var term = Leader(Terms(1, 1));
        Client.Proposes("a");
        Assert.Empty(Calls);

        N2.Accepts(term, match: 3);

        Assert.Equal(["begin after 2", "a"], Calls);
    }

    [Fact]
    public void A_deposed_leader_redirects_undecided_commands_and_appends_none_of_their_decisions()
    {
        var term = EstablishedLeader();
        var slow = Client.Proposes("slow");
        Idle();

        N2.Heartbeats(term + 1);
        Assert.Equal(slow, Client.Expects<OutcomeUnknown>().RequestId);
        var next = WinElection();
        N2.Accepts(next, Status().LastLogIndex.Value);
        Decides(0, "late");

        Assert.Equal([Begin, "slow", "end", Begin], Calls);
        Assert.All(Log, entry => Assert.Equal(EntryKind.NoOp, entry.Kind));
        Client.ExpectsNothing();
    }

    /// <summary>Each leader numbers its decisions from 1, so it would take those of its successor for its own.</summary>
    [Fact]
    public void A_deposed_leader_stops_deciding_before_it_applies_an_entry_of_its_successor()
    {
        var term = EstablishedLeader();
        Client.Proposes("own");
        Idle();
        N2.Accepts(term, match: 2);
        Idle();

        N3.Appends(term + 1, previous: (2, term), [Entry(3, term + 1, "NEXT")], commit: 3);

        Assert.Equal(["2:OWN", "3:NEXT"], Applied);
        Assert.Equal(["2:OWN"], Decider.AppliedAtEnd);
    }

    [Fact]
    public void A_decision_that_reaches_the_leader_of_a_later_term_is_dropped()
    {
        var term = EstablishedLeader(term: 4);

        N2.Sends(new Decided(new Term(term - 1), [new Resolution(Resolution.NoTicket, TextMachine.Bytes("late"), null, null)]));

        Assert.All(Log, entry => Assert.Equal(EntryKind.NoOp, entry.Kind));
    }

    [Fact]
    public void A_repetition_waits_for_the_attempt_that_is_pending()
    {
        Leader(members: 1);
        var origin = FirstOfSession() with { Sequence = 2 };
        var first = Client.Proposes("slow", origin);
        var again = Client.Proposes("slow", origin with { Acknowledged = 1 }, isRepeated: true);

        Decides(0, "A");

        Client.ExpectsApplied(first, "3:A");
        Client.ExpectsApplied(again, "3:A");
        Assert.Equal([Begin, "slow"], Calls);
        Assert.Equal(3, Status().LastLogIndex.Value);
    }

    [Fact]
    public void A_repetition_shares_a_refusal_and_another_command_with_the_key_gets_its_own_turn()
    {
        Leader(members: 1);
        var (first, again, other) = (Client.Proposes("slow", Key), Client.Proposes("slow", Key), Client.Proposes("b", Key));

        OnTurn(() => Decider.Commands[0].Refuse("No."));

        Assert.Equal(new RequestRefused(first, "No."), Client.ExpectsReply());
        Assert.Equal(new RequestRefused(again, "No."), Client.ExpectsReply());
        Client.ExpectsApplied(other, "3:B");
    }

    [Fact]
    public void After_a_restart_a_repetition_gets_its_first_answer_and_the_key_belongs_to_the_original_command()
    {
        Leader(members: 1);
        var origin = FirstOfSession();
        Client.ExpectsApplied(Client.Proposes("a", origin), "3:A");
        Client.ExpectsApplied(Client.Proposes("b", Key), "5:B");
        CrashAndRestart();
        WinElection(members: 1);

        Client.ExpectsApplied(Client.Proposes("a", origin, isRepeated: true), "3:A");
        Client.ExpectsApplied(Client.Proposes("b", Key), "5:B");
        Assert.Equal(Client.Proposes("B", Key), Client.Expects<RequestRefused>().RequestId);
        Assert.Equal(["begin after 2"], Calls);
    }

    [Fact]
    public void A_key_that_an_earlier_release_has_stored_gets_its_first_answer()
    {
        Leader([Entry(1, 1, "a") with { Origin = Key }], members: 1);

        Client.ExpectsApplied(Client.Proposes("a", Key), "1:a");
        Assert.Equal(["begin after 1"], Calls);
    }

    [Fact]
    public void A_void_decision_is_not_remembered_and_its_client_sends_the_command_again()
    {
        Leader(members: 1);
        var origin = FirstOfSession();
        Assert.Equal(Client.Proposes(DecidingMachine.Unfit, origin), Client.Expects<NotLeader>().RequestId);
        Assert.Equal(Client.Proposes(DecidingMachine.Unfit, Key), Client.Expects<NotLeader>().RequestId);

        Client.ExpectsApplied(Client.Proposes("a", origin), "6:A");
        Client.ExpectsApplied(Client.Proposes("b", Key), "7:B");
    }

    [Fact]
    public void The_state_machine_learns_of_a_decision_whose_session_has_ended_and_gets_no_more_of_its_commands()
    {
        Leader(members: 1, settings: "raft.max-sessions = 1");
        var origin = FirstOfSession();
        var slow = Client.Proposes("slow", origin);
        Idle();
        FirstOfSession();

        Decides(0, "A");

        Assert.Equal(slow, Client.Expects<OutcomeUnknown>().RequestId);
        Assert.Equal(Client.Proposes("b", origin with { Sequence = 2 }), Client.Expects<SessionExpired>().RequestId);
        Assert.Equal([Begin, "slow", "lost A"], Calls);
    }

    [Fact]
    public void A_command_whose_key_finds_no_room_during_an_upgrade_is_not_decided()
    {
        var term = EstablishedLeader(settings: "raft.max-sessions = 1");
        var first = Client.Proposes("a", Key);
        Idle();
        N2.Accepts(term, match: 3);
        Client.ExpectsApplied(first, "3:A");

        Assert.Equal(Client.Proposes("b", new KeyedCommand(new IdempotencyKey("other"))), Client.Expects<Overloaded>().RequestId);
        Assert.Equal([Begin, "a"], Calls);
    }

    [Fact]
    public void Another_caller_with_the_same_key_does_not_share_the_refusal_of_the_attempt_that_is_pending()
    {
        Leader(members: 1);
        var first = Client.Proposes("slow", new KeyedCommand(Key.Key.OwnedBy("ann")));
        Client.Proposes("slow", new KeyedCommand(Key.Key.OwnedBy("bob")));
        Idle();

        OnTurn(() => Decider.Commands[0].Refuse("This is for Ann."));

        Assert.Equal(first, Client.Expects<RequestRefused>().RequestId);
        Client.ExpectsNothing();
        Assert.Equal([Begin, "slow", "slow"], Calls);
    }

    [Fact]
    public void An_undecided_command_takes_room_until_it_is_answered()
    {
        Leader(members: 1, settings: "raft.max-pending-proposals = 1");
        var slow = Client.Proposes("slow");
        Assert.Equal(Client.Proposes("a"), Client.Expects<Overloaded>().RequestId);

        OnTurn(() => Decider.Commands[0].Overload());

        Assert.Equal(slow, Client.Expects<Overloaded>().RequestId);
        Client.ExpectsApplied(Client.Proposes("b"), "2:B");
    }

    [Fact]
    public void During_a_transfer_commands_wait_undecided_until_it_has_failed()
    {
        EstablishedLeader();
        N3.Sends(new TransferLeadership(N2.Id));
        Client.Proposes("a");
        Assert.Equal([Begin], Calls);

        Advance(2 * ElectionTimeout);
        HeartbeatIntervalPasses();

        Assert.Equal([Begin, "a"], Calls);
    }

    [Fact]
    public void An_outvoted_leader_neither_decides_nor_appends_a_decision()
    {
        var term = EstablishedLeader();
        Client.Proposes("slow");
        Idle();
        var other = new Fingerprint(new LogIndex(1), Version: 1, LogIndex.Zero, Results: 7, Skips: 0, LogIndex.Zero, State: 0);
        for (var i = 0; i < 4; i++)
        {
            foreach (var peer in new[] { N2, N3 })
                peer.Sends(Accepted(peer, term) with { Report = new ReplicaReport(peer.Id, other, HasAlarm: false) });
            HeartbeatIntervalPasses();
        }

        Assert.True(Status().HasDiverged);
        Client.Proposes("a");
        Decides(0, "wrong");

        Assert.Equal([Begin, "slow"], Calls);
        Assert.Equal(1, Status().LastLogIndex.Value);
    }

    [Fact]
    public void An_entry_of_the_state_machine_wakes_a_hibernating_group()
    {
        Node(term: 1, settings: "raft { pre-vote = on, hibernate-after = 1s }");
        N2.Heartbeats(term: 1);
        N2.Sends(new TimeoutNow(Cluster, N2.Id, new Term(1)));
        var term = Status().Term.Value;
        N2.Votes(term);
        foreach (var peer in new[] { N2, N3 })
        {
            peer.Accepts(term, match: 1);
            peer.TakeAll();
            Signals.OnSignal(new ProcessSignal(peer.Id, Epoch: 1), Sys.Scheduler.MonotonicClock);
        }

        HeartbeatIntervalPasses();
        foreach (var peer in new[] { N2, N3 })
            peer.Sends(Accepted(peer, term) with { Round = peer.Expects<AppendEntries>().Round, HibernationEpoch = 1 });
        Assert.True(Status().IsHibernating);

        OnTurn(() => Decider.Leader.Append(TextMachine.Bytes("own")));

        Assert.False(Status().IsHibernating);
        Assert.Equal(2, Status().LastLogIndex.Value);
    }

    [Fact]
    public void The_state_machine_learns_the_newest_format_that_all_members_apply()
    {
        var accepted = Accepted(N2, EstablishedLeader());

        N2.Sends(accepted with { Features = new(Features.Decisions, 2) });
        Assert.Equal([Begin], Calls);
        N3.Sends(accepted with { From = N3.Id, Features = new(Features.Decisions, 1) });
        N3.Sends(accepted with { From = N3.Id, Features = new(Features.Decisions, 4) });

        Assert.Equal([Begin, "format 1", "format 2"], Calls);
    }

    [Fact]
    public void A_follower_says_that_it_reads_decisions()
    {
        Node();
        N2.Heartbeats(term: 1);

        Assert.True(N2.ExpectsAccepted(match: 0).Features?.Has(Features.Decisions));
    }

    [Fact]
    public void A_state_machine_gets_the_snapshot_that_it_wants_which_keeps_no_earlier_entry()
    {
        Leader(members: 1);
        Client.ExpectsApplied(Client.Proposes("a"), "2:A");

        OnTurn(() => Decider.WantsSnapshot = true);

        Assert.Equal((2, 3), (Status().SnapshotIndex.Value, Status().FirstLogIndex.Value));
    }

    private static AppendAccepted Accepted(Peer peer, long term) => new(Cluster, peer.Id, new Term(term), new LogIndex(1), 0);
}
