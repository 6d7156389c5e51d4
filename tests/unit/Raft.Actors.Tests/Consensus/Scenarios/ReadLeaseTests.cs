using System.Buffers;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>With <c>raft.lease-reads = all</c>, every replica answers linearizable reads by a lease.</summary>
public sealed class ReadLeaseTests : RaftScenario
{
    private const string All = "raft { pre-vote = on, check-quorum = on, lease-reads = all, max-clock-drift = 0.1 }";
    private const long Holder = 9;

    /// <summary>A follower uses 0.9 / 1.1 of it, which is 180 ms.</summary>
    private static readonly TimeSpan Granted = Ms(220);

    private long _readId;

    [Fact]
    public void A_follower_answers_without_a_message_until_the_lease_less_drift_has_passed_since_its_first_request()
    {
        var request = Asking();
        HeartbeatIntervalPasses();
        Assert.Equal(request, N2.Expects<RequestReadIndex>());
        Grants(request);
        Client.Expects<QueryAnswered>();

        Advance(Ms(79));
        Client.ExpectsAnswer(Reads(), "1:1@1");
        Advance(Ms(2));
        Reads();
        Client.ExpectsNothing();
    }

    [Fact]
    public void A_read_in_the_second_half_of_the_lease_renews_it()
    {
        Holding();
        Client.ExpectsAnswer(Reads(), "1:1@1");
        N2.ExpectsNothing();

        Advance(Ms(100));
        Client.ExpectsAnswer(Reads(), "1:1@1");
        Grants(N2.Expects<RequestReadIndex>());
        Advance(Ms(170));
        Client.ExpectsAnswer(Reads(), "1:1@1");
    }

    [Fact]
    public void A_holder_acknowledges_an_entry_before_its_disk_has_it_and_then_asks_the_leader_about_reads()
    {
        var holder = Holding();
        Disk.Hold();
        N2.Appends(term: 1, (1, 1), [Entry(2, 1)], commit: 1);
        var receipt = N2.Expects<LeaseReceipt>();
        Assert.Equal((holder, 2), (receipt.Holder, receipt.Received.Value));

        Reads();
        N2.Expects<RequestReadIndex>();
        Client.ExpectsNothing();
    }

    [Theory]
    [InlineData("b", true)]
    [InlineData("a", false)]
    [InlineData("?", false)]
    public void An_entry_holds_up_the_reads_of_its_part_or_all_if_that_is_unknown(string written, bool isAnswered)
    {
        Holding();
        N2.Appends(term: 1, (1, 1), [Entry(2, 1, written), Entry(3, 1, "c")], commit: 1);
        N2.TakeAll();

        Reads("a");
        Assert.Equal(isAnswered, N2.TakeAll().Count == 0);
        if (isAnswered) Client.Expects<QueryAnswered>();
        Client.ExpectsNothing();

        N2.Heartbeats(term: 1, (3, 1), commit: 2);
        Assert.Equal(Reads("a"), Client.Expects<QueryAnswered>().RequestId);
    }

    [Fact]
    public void A_suspension_of_the_machine_ends_the_lease()
    {
        Holding();
        ((VirtualTime)Sys.Scheduler).Suspended = TimeSpan.FromSeconds(1);
        Reads();
        Client.ExpectsNothing();
    }

    [Fact]
    public void A_part_of_a_snapshot_ends_the_lease()
    {
        Holding();
        var last = new LogPoint(new LogIndex(5), new Term(1), TimeSpan.Zero);
        N2.Sends(new InstallSnapshot(Cluster, N2.Id, new Term(1), last, length: 10, offset: 0, new byte[1], part: 1, round: 0));
        Reads();
        Client.ExpectsNothing();
    }

    [Fact]
    public void A_holder_gives_its_lease_up_on_request_and_asks_for_the_next_with_another_number()
    {
        var holder = Holding();
        N2.Sends(new RevokeLease(Cluster, N2.Id, new Term(1), holder));
        Assert.Equal(LogIndex.Limit, N2.Expects<LeaseReceipt>().Received);

        Reads();
        Client.ExpectsNothing();
        Assert.NotEqual(holder, N2.Expects<RequestReadIndex>().Holder);
    }

    [Fact]
    public void Under_a_leader_that_grants_no_lease_a_follower_asks_for_each_read_and_sends_no_receipt()
    {
        Grants(Asking(), TimeSpan.Zero);
        Client.Expects<QueryAnswered>();
        N2.Appends(term: 1, (1, 1), [Entry(2, 1)], commit: 1);
        Assert.IsType<AppendAccepted>(Assert.Single(N2.TakeAll()));
        Reads();
        N2.Expects<RequestReadIndex>();
    }

    [Fact]
    public void A_follower_sends_a_query_on_that_only_the_leader_answers()
    {
        Holding();
        Query[] queries = [new(1, TextMachine.Bytes("!")) { HasAlternative = true }];
        N3.Sends(new ClientQuery(queries, ReadConsistency.Linearizable));
        var reply = Assert.Single(N3.Expects<ClientReplies>().Replies);
        Assert.Equal(RefusalCodes.ForLeader, Assert.IsType<RequestRefused>(reply).Code);
    }

    [Fact]
    public void A_leader_answers_a_linearizable_read_by_its_lease()
    {
        Leading();
        Client.ExpectsAnswer(Client.Asks(), "");
        N2.ExpectsNothing();
    }

    [Fact]
    public void A_commit_waits_for_the_receipt_of_the_holder_and_of_no_other_process_with_its_name()
    {
        Leading();
        Assert.InRange(LeaseOfN3(), Ms(408), Ms(410));
        Writes();

        N3.Sends(Receipt(2) with { Holder = Holder + 1 });
        Client.ExpectsNothing();
        N3.Sends(Receipt(2));
        Client.Expects<CommandApplied>();
    }

    [Fact]
    public void A_holder_delays_a_commit_for_one_lease_at_most_even_if_it_renews()
    {
        Leading();
        LeaseOfN3();
        Writes();
        for (var beat = 0; beat < 4; beat++)
        {
            Beat(match: 2, N2);
            LeaseOfN3();
        }

        Client.ExpectsNothing();
        Advance(Ms(11));
        Client.Expects<CommandApplied>();
    }

    [Fact]
    public void A_holder_that_has_delayed_a_commit_gets_no_lease_until_it_has_kept_up_for_a_while()
    {
        Leading();
        LeaseOfN3();
        Writes();
        for (var beat = 0; beat < 60; beat++) Beat(match: 2, N2);
        Assert.Equal(TimeSpan.Zero, LeaseOfN3());

        for (var beat = 0; beat < 52; beat++) Beat(match: 2, N2, N3);
        Assert.NotEqual(TimeSpan.Zero, LeaseOfN3());
    }

    [Fact]
    public void A_transfer_revokes_the_leases_and_waits_for_the_answers()
    {
        Leading();
        LeaseOfN3();
        N4.Sends(new TransferLeadership(N2.Id));
        Assert.Equal(Holder, N3.Expects<RevokeLease>().Holder);
        N2.ExpectsNothing();

        N3.Sends(Receipt(LogIndex.Limit.Value));
        N2.Expects<TimeoutNow>();
    }

    [Fact]
    public void A_restarted_voter_with_a_short_timeout_keeps_its_leader_for_the_longest_lease()
    {
        Node(Terms(1), settings: "raft { pre-vote = on, election-timeout-min = 200ms, election-timeout-max = 250ms }");
        Advance(Ms(499));
        N2.AsksForVote(term: 2, lastIndex: 1, lastTerm: 1);
        Assert.Equal(VoteDenial.LeaderIsKnown, N2.Expects<VoteDenied>().Reason);

        Advance(Ms(1));
        N2.AsksForVote(term: 2, lastIndex: 1, lastTerm: 1);
        N2.Expects<VoteGranted>();
    }

    private protected override IStateMachine Wrap(TextMachine machine) => new InParts(machine);

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private long Reads(string part = "") => Client.Asks(part, ReadConsistency.Follower);

    private RequestReadIndex Asking()
    {
        Node(Terms(1), settings: All);
        N2.Heartbeats(term: 1, (1, 1), commit: 1);
        N2.Expects<AppendAccepted>();
        Reads();
        return N2.Expects<RequestReadIndex>();
    }

    private long Holding()
    {
        var request = Asking();
        Grants(request);
        Client.Expects<QueryAnswered>();
        return request.Holder;
    }

    private void Grants(RequestReadIndex request, TimeSpan? lease = null) => N2.Sends(
        new ReadIndexGranted(Cluster, N2.Id, request.Term, request.ReadId, new LogIndex(1)) { Lease = lease ?? Granted });

    private void Leading()
    {
        Node(settings: All);
        Advance(ElectionTimeout);
        N2.Sends(new PreVoteGranted(Cluster, N2.Id, Term.Zero, N2.Expects<RequestPreVote>().Attempt));
        N2.Expects<RequestVote>();
        N2.Votes(term: 1);
        foreach (var follower in (Peer[])[N2, N3])
        {
            follower.TakeAll();
            follower.Accepts(term: 1, match: 1, round: 1);
            follower.TakeAll();
        }
    }

    private TimeSpan LeaseOfN3()
    {
        N3.Sends(new RequestReadIndex(Cluster, N3.Id, new Term(1), ++_readId) { Holder = Holder });
        return N3.TakeAll().OfType<ReadIndexGranted>().Single().Lease;
    }

    /// <summary>The entry is on the disks of a majority afterwards.</summary>
    private void Writes()
    {
        Client.Proposes("a");
        N2.TakeAll();
        N2.Accepts(term: 1, match: 2, round: 1);
    }

    private void Beat(long match, params Peer[] answering)
    {
        HeartbeatIntervalPasses();
        foreach (var follower in answering)
            follower.Accepts(term: 1, match, follower.TakeAll().OfType<AppendEntries>().Last().Round);
        Settle();
    }

    private LeaseReceipt Receipt(long received) => new(Cluster, N3.Id, new Term(1), Holder, new LogIndex(received));

    /// <summary>A letter is a part of the state. "?" may change all, and only the leader answers "!".</summary>
    private sealed class InParts(TextMachine machine) : IStateMachine, IHasCapabilities
    {
        public Capabilities Capabilities => new()
        {
            IsForAnyReplica = query => !query.Span.SequenceEqual("!"u8),
            Scopes = new(PartOf, command => PartOf(command) is { } part ? [part] : null),
        };

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
            machine.Apply(context, command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => machine.Query(query);

        public void TakeSnapshot(IBufferWriter<byte> snapshot) => machine.TakeSnapshot(snapshot);

        public void Restore(ReadOnlySequence<byte> snapshot) => machine.Restore(snapshot);

        private static string? PartOf(ReadOnlyMemory<byte> bytes) =>
            bytes.Span is [>= (byte)'a' and <= (byte)'z' and var letter] ? $"{(char)letter}" : null;
    }
}
