using Akka.Actor;
using Akka.TestKit;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Nodes;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>The heap has room for two results, and all commands come from one client.</summary>
public sealed class LargeResultTests : RaftScenario
{
    private static readonly ReadOnlyMemory<byte> Command = TextMachine.Bytes(new string('a', 9_000));

    private readonly HeapBudget _heap = new(heapBytes: 3 * 20_000);
    private readonly RecordingRef _caller = new("caller");
    private NodeTelemetry? _telemetry;

    private ClientReply[] Replies => [.. _caller.Replies];

    [Fact]
    public void Commands_and_queries_wait_in_order_until_a_result_without_room_is_taken()
    {
        using var memory = new AnswerMemory(_heap);
        var machine = Start();
        Apply(machine, 1, 5, () => memory);
        for (var id = 6; id <= 8; id++) machine.Tell(new AnswerQueries(_caller, [new Query(id, default) { IsBarrier = true }]));
        Assert.Equal([1, 2, 3], Replies.Select(reply => reply.RequestId));

        memory.Clear();

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8], Replies.Select(reply => reply.RequestId));
        Assert.All(Replies[..5], reply => Assert.IsType<CommandApplied>(reply));
        Assert.All(Replies[5..], reply => Assert.Equal(5, Assert.IsType<QueryAnswered>(reply).AppliedIndex.Value));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_caller_that_takes_nothing_holds_up_the_group_once_and_may_then_repeat_its_commands(bool isRemote)
    {
        using var connection = new AnswerMemory(_heap);
        Apply(Start(), 1, 5, () => isRemote ? connection : new AnswerMemory(_heap));

        AdvanceUnwatched(ResultPause.Limit);

        Assert.Equal([false, false], Replies[3..].Select(reply => Assert.IsType<OutcomeUnknown>(reply).IsFinal));
        Assert.InRange(_heap[HeapHolder.Pages], 27_000, 28_000);
    }

    [Fact]
    public void A_caller_that_has_caught_up_is_waited_for_again()
    {
        using var memory = new AnswerMemory(_heap);
        var machine = Start();
        Apply(machine, 1, 3, () => memory);
        AdvanceUnwatched(ResultPause.Limit);
        memory.Clear();

        Apply(machine, 4, 5, () => memory);

        Assert.Equal([1, 2, 3, 4, 5, 6], Replies.Select(reply => Assert.IsType<CommandApplied>(reply).RequestId));
    }

    [Fact]
    public void A_turn_ends_after_4_MiB_of_results_and_the_next_goes_on_with_the_batch()
    {
        Apply(Start(), 1, 500, () => null);

        Assert.Equal([466, 500], [ExpectMsg<EntriesApplied>().LastApplied.Value, ExpectMsg<EntriesApplied>().LastApplied.Value]);
        Assert.Equal(500, Replies.OfType<CommandApplied>().Count());
    }

    [Fact]
    public void Messages_that_were_kept_back_get_a_turn_each()
    {
        var self = new RecordingRef("self");
        var pause = new ResultPause(self, Sys.Scheduler);
        pause.Begin(overdrawn: null, rest: null);
        Assert.All(["a", "b"], message => Assert.Null(pause.Receive(message)));

        Assert.Equal("a", pause.Receive(self.Received[^1]));
        Assert.Equal("b", pause.Receive(self.Received[^1]));
        Assert.Equal(2, self.Received.Count);
    }

    [Fact]
    public void A_stored_result_for_a_refused_repetition_counts_and_is_dropped_without_room()
    {
        using var memory = new AnswerMemory(_heap);
        var (machine, origin) = (Start(), new KeyedCommand(new IdempotencyKey("key")));
        var entry = new LogEntry(new LogIndex(1), new Term(1), EntryKind.Command, Command) { Origin = origin };
        machine.Tell(new ApplyCommitted([entry], []));
        var repeated = new RefusedCommand(origin, Digest.Of(Command.Span), new Overloaded(RequestId: 1)) { Memory = memory };

        machine.Tell(new AnswerQueries(_caller, [repeated, repeated, repeated]));

        Assert.All(Replies[..2], reply => Assert.IsType<CommandApplied>(reply));
        Assert.False(Assert.IsType<OutcomeUnknown>(Replies[2]).IsFinal);
    }

    [Fact]
    public void A_result_counts_for_its_caller_and_results_and_answers_are_dropped_once_that_has_left()
    {
        Leader(members: 1);
        var proposal = new Proposal(RequestId: 1, Command) { Memory = new AnswerMemory(_heap) };
        using (proposal.Memory)
        {
            Client.Proposes(proposal);
            Client.Expects<CommandApplied>();
            Assert.InRange(_heap[HeapHolder.Pages], 9_000, 10_000);
        }

        Client.Proposes(proposal with { RequestId = 2 });
        Tell(new ClientQuery([new Query(3, default) { Memory = proposal.Memory }], ReadConsistency.Stale), TestActor);

        Assert.True(Client.Expects<OutcomeUnknown>().IsFinal);
        Assert.IsType<Overloaded>(ExpectMsg<ClientReplies>().Replies[0]);
        Assert.Equal(0, _heap[HeapHolder.Pages]);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        _telemetry?.Dispose();
    }

    /// <returns>A state machine's actor that runs on the thread of its senders.</returns>
    private TestActorRef<StateMachineActor> Start()
    {
        _telemetry = new NodeTelemetry(new GroupId("default"), N1, Sys.Scheduler);
        var props = StateMachineActor.Props(
            new TextMachine(), new GroupId("default"), TestActor, maxReplyBytes: 100_000, partBytes: 1, _telemetry,
            new ChangeLog(maxBytes: 1000), new TestGuards().Integrity.Guards);
        return ActorOfAsTestActorRef<StateMachineActor>(props, TestActor);
    }

    private void Apply(IActorRef machine, int first, int count, Func<AnswerMemory?> memory)
    {
        LogIndex[] indexes = [.. Enumerable.Range(first, count).Select(index => new LogIndex(index))];
        machine.Tell(new ApplyCommitted(
            [.. indexes.Select(index => new LogEntry(index, new Term(1), EntryKind.Command, Command))],
            [.. indexes.Select(index => new WaitingClient(index, _caller, index.Value, Command.Length) { Memory = memory() })]));
    }
}
