using Akka.Actor;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Nodes;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>The heap has room for two results, and five commands come from one caller.</summary>
public sealed class LargeResultTests : RaftScenario
{
    private static readonly ReadOnlyMemory<byte> Command = TextMachine.Bytes(new string('a', 9_000));

    private readonly HeapBudget _heap = new(heapBytes: 3 * 20_000);
    private readonly RecordingRef _caller = new("caller");

    private ClientReply[] Replies => [.. _caller.Received.Cast<ClientReplies>().SelectMany(batch => batch.Replies)];

    [Fact]
    public void Commands_and_queries_wait_in_order_until_a_result_without_room_is_taken()
    {
        using var memory = new AnswerMemory(_heap);
        using var telemetry = new NodeTelemetry(new GroupId("default"), N1, Sys.Scheduler);
        var machine = ApplyFive(memory, telemetry);
        for (var id = 6; id <= 8; id++) machine.Tell(new AnswerQueries(_caller, [new Query(id, default) { IsBarrier = true }]));
        Assert.Equal([1, 2, 3], Replies.Select(reply => reply.RequestId));

        memory.Clear();

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8], Replies.Select(reply => reply.RequestId));
        Assert.All(Replies[..5], reply => Assert.IsType<CommandApplied>(reply));
        Assert.All(Replies[5..], reply => Assert.Equal(5, Assert.IsType<QueryAnswered>(reply).AppliedIndex.Value));
    }

    [Fact]
    public void A_caller_that_takes_nothing_holds_up_the_group_once_and_may_then_repeat_its_commands()
    {
        using var memory = new AnswerMemory(_heap);
        using var telemetry = new NodeTelemetry(new GroupId("default"), N1, Sys.Scheduler);
        ApplyFive(memory, telemetry);

        AdvanceUnwatched(ResultPause.Limit);

        Assert.Equal([false, false], Replies[3..].Select(reply => Assert.IsType<OutcomeUnknown>(reply).IsFinal));
        Assert.InRange(_heap[HeapHolder.Pages], 27_000, 28_000);
    }

    [Fact]
    public void A_result_counts_for_its_caller_and_is_dropped_once_that_has_left()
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

        Assert.True(Client.Expects<OutcomeUnknown>().IsFinal);
        Assert.Equal(0, _heap[HeapHolder.Pages]);
    }

    /// <returns>A state machine's actor that runs on the thread of its senders.</returns>
    private IActorRef ApplyFive(AnswerMemory memory, NodeTelemetry telemetry)
    {
        var props = StateMachineActor.Props(
            new TextMachine(), new GroupId("default"), TestActor, maxReplyBytes: 100_000, partBytes: 1, telemetry,
            new ChangeLog(maxBytes: 1000), new TestGuards().Integrity.Guards);
        IActorRef machine = ActorOfAsTestActorRef<StateMachineActor>(props, TestActor);
        LogIndex[] indexes = [.. Enumerable.Range(1, 5).Select(index => new LogIndex(index))];
        machine.Tell(new ApplyCommitted(
            [.. indexes.Select(index => new LogEntry(index, new Term(1), EntryKind.Command, Command))],
            [.. indexes.Select(index => new WaitingClient(index, _caller, index.Value, Command.Length) { Memory = memory })]));
        return machine;
    }
}
