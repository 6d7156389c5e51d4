using Akka.Actor;
using CsCheck;
using Raft.Actors.Configuration;
using Raft.Actors.Proposals;
using Raft.Actors.Protocol;
using Raft.Actors.State;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Configuration;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Serialization;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

public sealed class ProposalQueueTests
{
    private static readonly RaftSettings Settings = TestSettings.With("""
        raft { max-pending-proposals = 3, max-command-bytes = 100, max-pending-bytes = 250, max-append-bytes = 5KiB }
        """);

    private static readonly RaftSettings Roomy = TestSettings.With("""
        raft { max-pending-proposals = 1000, max-command-bytes = 100, max-append-bytes = 5KiB }
        """);

    private static readonly LeaderTelemetry Telemetry =
        new(new NodeTelemetry(new GroupId("default"), new NodeId("n1"), new StandingClock()));

    private readonly PendingBytes _pending = new(HeapBudget.Ample);
    private readonly RecordingRef _self = new("self");
    private readonly RecordingRef _ann = new("ann");
    private readonly RecordingRef _bob = new("bob");

    [Fact]
    public void Proposals_are_refused_at_the_limit_of_their_number()
    {
        var leader = Leader();

        Assert.All([1L, 2, 3], id => Assert.True(leader.TryEnqueue(Proposal(id), _ann)));

        Assert.False(leader.TryEnqueue(Proposal(4), _ann));
    }

    [Fact]
    public void Commands_keep_a_quarter_of_a_budget_that_others_have_filled()
    {
        var heap = new HeapBudget(heapBytes: 3 * 4000);
        var pending = new PendingBytes(heap);
        heap.Add(HeapHolder.Bodies, heap.Max);

        Assert.Equal([true, true, false], Enumerable.Range(0, 3).Select(_ => pending.TryAdd(100, max: 10_000)));
        heap.Add(HeapHolder.Bodies, -heap.Max);

        Assert.True(pending.TryAdd(100, max: 10_000));
        Assert.Equal(new LimitUse(LimitNames.MemoryOfCommands, 1200, 4000), heap.Limits.ElementAt((int)HeapHolder.Commands));
    }

    [Fact]
    public void Undecided_commands_leave_room_for_what_they_await_and_for_its_session()
    {
        var (leader, undecided) = (Leader(), new List<PendingProposal>());
        (leader.Decide, leader.IsAwaited) = (undecided.Add, command => command.Length == 2);
        Assert.All([1L, 2, 3], id => Assert.True(leader.TryEnqueue(Proposal(id), _ann)));

        Assert.False(leader.TryEnqueue(Proposal(4), _ann));
        Assert.True(leader.TryEnqueue(Proposal(5, bytes: 0) with { Kind = EntryKind.OpenSession }, _bob));
        Assert.True(leader.TryEnqueue(Proposal(6, bytes: 2), _bob));

        leader.Release(undecided[0]);
        leader.EnqueueDecided(undecided[1], decision: default, origin: null);
        Assert.True(leader.TryEnqueue(Proposal(7, bytes: 2), _bob));
        leader.EnqueueDecided(undecided[2], decision: default, origin: null);
        Assert.False(leader.TryEnqueue(Proposal(8, bytes: 2), _bob));
    }

    [Fact]
    public void Undecided_commands_leave_room_for_the_removal_of_delivered_effects()
    {
        var leader = Leader();
        leader.Decide = _ => { };
        Assert.All([1L, 2, 3], id => Assert.True(leader.TryEnqueue(Proposal(id), _ann)));

        Assert.True(leader.TryEnqueue(Proposal(4) with { Kind = EntryKind.EffectsDelivered }, _bob));
    }

    [Fact]
    public void The_bytes_of_undecided_commands_keep_no_room_from_what_they_await()
    {
        var (leader, undecided) = (Leader(), new List<PendingProposal>());
        (leader.Decide, leader.IsAwaited) = (undecided.Add, command => command.Length == 99);
        Assert.All([1L, 2], id => Assert.True(leader.TryEnqueue(Proposal(id, bytes: 100), _ann)));

        Assert.False(leader.TryEnqueue(Proposal(3, bytes: 100), _ann));
        Assert.True(leader.TryEnqueue(Proposal(4, bytes: 99), _bob));

        leader.EnqueueDecided(undecided[0], new byte[200], origin: null);
        Assert.False(leader.TryEnqueue(Proposal(5, bytes: 99), _bob));
    }

    [Fact]
    public void Commands_that_fill_the_limit_of_a_process_keep_no_room_from_what_they_await_in_another_group()
    {
        var settings = TestSettings.With("""
            raft { max-command-bytes = 100, max-pending-bytes = 200, max-pending-bytes-of-process = 200, max-append-bytes = 5KiB }
            """);
        var (one, other) = (Leader(10, settings), Leader(10, settings));
        (other.Decide, other.IsAwaited) = (_ => { }, command => command.Length == 99);
        Assert.All([one, other], leader => Assert.True(leader.TryEnqueue(Proposal(1, bytes: 100), _ann)));

        Assert.False(other.TryEnqueue(Proposal(2, bytes: 100), _ann));
        Assert.True(other.TryEnqueue(Proposal(3, bytes: 99), _bob));
    }

    [Fact]
    public void Awaited_commands_get_half_as_much_memory_again_as_others()
    {
        var pending = new PendingBytes(new HeapBudget(heapBytes: 3 * 800));

        Assert.Equal([true, true, false], Enumerable.Range(0, 3).Select(_ => pending.TryAdd(100, max: 10_000)));

        Assert.Equal([true, false], Enumerable.Range(0, 2).Select(_ => pending.TryAddAwaited(100)));
    }

    [Fact]
    public void The_leaders_of_a_process_share_a_limit_until_they_end()
    {
        var settings = TestSettings.With("""
            raft { max-command-bytes = 100, max-pending-bytes = 200, max-pending-bytes-of-process = 250, max-append-bytes = 5KiB }
            """);
        var (one, other) = (Leader(10, settings), Leader(10, settings));

        Assert.True(one.TryEnqueue(Proposal(1, bytes: 100), _ann));
        Assert.True(other.TryEnqueue(Proposal(1, bytes: 100), _ann));
        Assert.False(one.TryEnqueue(Proposal(2, bytes: 100), _ann));
        other.AnswerAll(_self, Leaving.Role, reads: []);
        Assert.True(one.TryEnqueue(Proposal(2, bytes: 100), _ann));
    }

    [Fact]
    public void A_leader_accepts_one_command_when_other_groups_have_used_up_the_limit_of_the_process()
    {
        var settings = TestSettings.With("""
            raft { max-command-bytes = 100, max-pending-bytes = 100, max-pending-bytes-of-process = 100, max-append-bytes = 5KiB }
            """);
        var (stalled, other) = (Leader(10, settings), Leader(10, settings));

        Assert.True(stalled.TryEnqueue(Proposal(1, bytes: 100), _ann));
        Assert.True(other.TryEnqueue(Proposal(1, bytes: 10), _ann));
        Assert.False(other.TryEnqueue(Proposal(2, bytes: 10), _ann));
    }

    [Fact]
    public void Proposals_are_refused_at_the_limit_of_their_bytes()
    {
        var leader = Leader();

        Assert.True(leader.TryEnqueue(Proposal(1, bytes: 100), _ann));
        Assert.True(leader.TryEnqueue(Proposal(2, bytes: 100), _ann));
        Assert.False(leader.TryEnqueue(Proposal(3, bytes: 51), _ann));
        Assert.True(leader.TryEnqueue(Proposal(4, bytes: 50), _ann));
    }

    [Fact]
    public void A_refused_proposal_is_forgotten()
    {
        var leader = Leader();
        foreach (var id in new long[] { 1, 2, 3, 4 }) leader.TryEnqueue(Proposal(id), _ann);

        leader.DrainBatch(LogIndex.Zero, TimeSpan.Zero);
        var waiting = leader.DrainCommitted(new LogIndex(99));

        Assert.Equal([1L, 2, 3], waiting.Select(w => w.RequestId));
    }

    [Fact]
    public void Gathered_proposals_become_entries_of_the_leaders_term_in_their_order()
    {
        var leader = Leader();
        leader.TryEnqueue(Proposal(1, bytes: 5), _ann);
        leader.TryEnqueue(Proposal(2, bytes: 6), _bob);

        var entries = leader.DrainBatch(new LogIndex(11), TimeSpan.Zero);

        Assert.Equal([12L, 13], entries.Select(e => e.Index.Value));
        Assert.Equal([5, 6], entries.Select(e => e.Command.Length));
        Assert.All(entries, e => Assert.Equal((new Term(7), EntryKind.Command), (e.Term, e.Kind)));
        Assert.Empty(leader.DrainBatch(new LogIndex(13), TimeSpan.Zero));
    }

    [Fact]
    public void A_batch_has_as_many_entries_and_bytes_as_one_append_carries()
    {
        var leader = Leader(lastIndex: 0, Roomy);
        for (var i = 0; i < 100; i++) leader.TryEnqueue(Proposal(i, bytes: 500), _ann);

        var sizes = new List<long>();
        for (var last = LogIndex.Zero; leader.PendingProposals > 0;)
        {
            var batch = leader.DrainBatch(last, TimeSpan.Zero);
            sizes.Add(batch.EncodedBytes);
            Assert.InRange(batch.Count, 1, Roomy.MaxAppendEntries);
            last += batch.Count;
        }

        Assert.All(sizes, bytes => Assert.InRange(bytes, 1, Roomy.MaxAppendBytes));
        Assert.InRange(sizes.Count, 2, 1 + (int)(2 * sizes.Sum() / Roomy.MaxAppendBytes));
    }

    [Fact]
    public void Sessions_have_a_salt()
    {
        var leader = QueueOf(State(lastIndex: 10, Settings), Settings);

        leader.TryEnqueue(new Proposal(1, default) { Kind = EntryKind.OpenSession }, _ann);

        Assert.Equal(EntryKind.OpenSaltedSession, Assert.Single(leader.DrainBatch(new LogIndex(11), TimeSpan.Zero)).Kind);
    }

    /// <summary>Hazard 20: a reply that goes to the client of another entry.</summary>
    [Fact]
    public void Committed_entries_take_with_them_the_clients_that_wait_for_them_and_no_other()
    {
        var leader = Leader();
        leader.TryEnqueue(Proposal(1), _ann);
        leader.TryEnqueue(Proposal(1), _bob);
        leader.TryEnqueue(Proposal(2), _ann);
        leader.DrainBatch(new LogIndex(11), TimeSpan.Zero);

        Assert.Empty(leader.DrainCommitted(new LogIndex(11)));
        Assert.Equal(
            [(12L, _ann, 1L), (13, _bob, 1)],
            leader.DrainCommitted(new LogIndex(13)).Select(w => (w.Index.Value, (RecordingRef)w.Client, w.RequestId)));
        Assert.Equal(
            [(14L, _ann, 2L)],
            leader.DrainCommitted(new LogIndex(20)).Select(w => (w.Index.Value, (RecordingRef)w.Client, w.RequestId)));
    }

    [Fact]
    public void Room_comes_back_when_entries_are_applied_and_not_when_they_are_only_appended_or_committed()
    {
        var leader = Leader();
        foreach (var id in new long[] { 1, 2, 3 }) leader.TryEnqueue(Proposal(id, bytes: 80), _ann);

        leader.DrainBatch(new LogIndex(11), TimeSpan.Zero);
        Assert.False(leader.TryEnqueue(Proposal(4), _ann));
        leader.DrainCommitted(new LogIndex(14));
        Assert.False(leader.TryEnqueue(Proposal(4), _ann));

        leader.OnApplied(new LogIndex(11));
        Assert.False(leader.TryEnqueue(Proposal(4), _ann));
        leader.OnApplied(new LogIndex(12));
        Assert.True(leader.TryEnqueue(Proposal(4, bytes: 90), _ann));
        Assert.False(leader.TryEnqueue(Proposal(5), _ann));

        leader.OnApplied(new LogIndex(14));
        Assert.True(leader.TryEnqueue(Proposal(5, bytes: 100), _ann));
        Assert.False(leader.TryEnqueue(Proposal(6, bytes: 100), _ann));
        Assert.True(leader.TryEnqueue(Proposal(6, bytes: 60), _ann));
    }

    [Fact]
    public void At_the_end_each_waiting_client_gets_the_outcome_of_its_request()
    {
        var leader = Leader();
        foreach (var id in new long[] { 1, 2 }) leader.TryEnqueue(Proposal(id), _ann);
        leader.DrainBatch(new LogIndex(11), TimeSpan.Zero);
        leader.DrainCommitted(new LogIndex(12));
        leader.TryEnqueue(Proposal(3), _ann);

        leader.AnswerAll(_self, Leaving.Role, reads: [(_ann, 4), (_bob, 1)]);

        Assert.Equal(
            [new NotLeader(3), new NotLeader(4)],
            _ann.Replies.OfType<NotLeader>());
        var unknown = Assert.Single(_ann.Replies.OfType<OutcomeUnknown>());
        Assert.Equal(2, unknown.RequestId);
        Assert.Contains("term 7", unknown.Reason, StringComparison.Ordinal);
        Assert.Contains("entry 13", unknown.Reason, StringComparison.Ordinal);
        Assert.Equal([new NotLeader(1)], _bob.Replies);
        Assert.All(_ann.Messages, m => Assert.Same(_self, m.Sender));
    }

    /// <summary>The state machine that would have answered stops with the node.</summary>
    [Fact]
    public void When_the_node_stops_the_client_of_a_committed_command_is_answered_too()
    {
        var leader = Leader();
        foreach (var id in new long[] { 1, 2 }) leader.TryEnqueue(Proposal(id), _ann);
        leader.DrainBatch(new LogIndex(11), TimeSpan.Zero);
        leader.DrainCommitted(new LogIndex(13));
        leader.OnApplied(new LogIndex(12));

        leader.AnswerAll(_self, Leaving.Node, reads: []);

        var unknown = Assert.IsType<OutcomeUnknown>(Assert.Single(_ann.Replies));
        Assert.Equal(2, unknown.RequestId);
        Assert.Contains("entry 13 is committed", unknown.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_client_that_waits_for_nothing_gets_no_message()
    {
        Leader().AnswerAll(_self, Leaving.Role, reads: []);

        Assert.Empty(_ann.Messages);
    }

    [Fact]
    public void However_many_wait_each_is_answered_once_in_messages_that_can_be_sent() =>
        Gen.Select(Gen.Int[0, 150], Gen.Int[0, 150], Gen.Int[0, 150], Gen.Int[0, 150]).Seeded().Sample(
            (gathered, appended, committed, queries) =>
            {
                var (ann, leader) = (new RecordingRef("ann"), Leader(lastIndex: 0, Roomy));
                var id = 0L;
                for (var i = 0; i < committed + appended; i++) leader.TryEnqueue(Proposal(id++, bytes: 0), ann);
                for (var last = LogIndex.Zero; leader.PendingProposals > 0;)
                    last += leader.DrainBatch(last, TimeSpan.Zero).Count;
                var byStateMachine = leader.DrainCommitted(new LogIndex(committed)).Select(w => w.RequestId);
                for (var i = 0; i < gathered; i++) leader.TryEnqueue(Proposal(id++, bytes: 0), ann);
                List<(IActorRef, long)> reads = [];
                for (var i = 0; i < queries; i++) reads.Add((ann, id++));

                leader.AnswerAll(new RecordingRef("self"), Leaving.Role, reads);

                Assert.Equal(
                    Enumerable.Range(0, (int)id).Select(i => (long)i),
                    ann.Replies.Select(r => r.RequestId).Concat(byStateMachine).Order());
                Assert.Equal(appended, ann.Replies.OfType<OutcomeUnknown>().Count());
                Assert.Equal(gathered + queries, ann.Replies.OfType<NotLeader>().Count());
                Assert.All(ann.Messages, m => Assert.InRange(Bytes.Of(m.Replies).Length, 1, Settings.MaxAppendBytes));
            },
            iter: 30);

    private ProposalQueue Leader(long lastIndex = 10) => Leader(lastIndex, Settings);

    private ProposalQueue Leader(long lastIndex, RaftSettings settings) => QueueOf(State(lastIndex, settings), settings);

    private ProposalQueue QueueOf(LeaderState state, RaftSettings settings) =>
        new(state, inheritedBytes: 0, salt: 0, settings, _pending);

    private static LeaderState State(long lastIndex, RaftSettings settings)
    {
        var members = ClusterConfiguration.First([Settings.NodeId, new("n2"), new("n3")], []);
        return new(new Term(7), members, new LogIndex(lastIndex), settings, TimeSpan.Zero) { Telemetry = Telemetry };
    }

    private static Proposal Proposal(long requestId, int bytes = 1) => new(requestId, new byte[bytes]);
}
