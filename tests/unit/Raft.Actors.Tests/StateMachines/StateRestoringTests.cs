using System.Buffers;
using Akka.Actor;
using Akka.TestKit;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

/// <summary>A snapshot that is restored into a store, which commits after every part.</summary>
public sealed class StateRestoringTests : PatientTestKit
{
    /// <summary>A prime, so that the parts end within rows.</summary>
    private const int PartBytes = 23;

    private static readonly LogPoint Last = new(new LogIndex(7), new Term(1), TimeSpan.Zero);

    private readonly NodeTelemetry _telemetry;

    public StateRestoringTests()
    {
        _telemetry = new NodeTelemetry(new GroupId("default"), new NodeId("n1"), Sys.Scheduler);
        IgnoreMessages(message => message is not (SnapshotPart or string));
    }

    [Fact]
    public void After_a_crash_it_goes_on_from_the_last_commit_and_loses_no_row()
    {
        var snapshot = SnapshotOf(Start(new Machine(rows: 20), store: null));
        var resumed = 0;
        for (var crash = PartBytes; crash < snapshot.Length; crash += PartBytes)
        {
            var store = new FakeStore { BufferBytes = 1 };
            var crashed = Start(new Machine(rows: 0), store);
            Restore(crashed, snapshot, from: 0, to: crash);
            Sys.Stop(crashed);
            if (CommitRows.RecordIn(store) is not { } record) continue;

            var restarted = Start(new Machine(rows: 0), store);
            restarted.Tell(new OpenStore(store, record));
            Restore(restarted, snapshot, from: (int)record.RestoredBytes, to: snapshot.Length);

            Assert.Equal(RowsOf(snapshot), RowsOf(SnapshotOf(restarted)));
            resumed++;
        }

        Assert.InRange(resumed, 5, int.MaxValue);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        _telemetry.Dispose();
    }

    private static byte[] RowsOf(byte[] snapshot)
    {
        var bytes = new ReadOnlySequence<byte>(snapshot);
        SnapshotFormat.ReadSessions(ref bytes);
        return bytes.ToArray();
    }

    private static void Restore(IActorRef machine, byte[] snapshot, int from, int to)
    {
        var target = new RestoreTarget(Last, snapshot.Length, Store: 1) { Cluster = new ClusterId("c"), IsArriving = true };
        for (var at = from; at < to; at += PartBytes)
        {
            var part = snapshot.AsMemory(at, Math.Min(PartBytes, to - at));
            machine.Tell(new RestorePart(Last.Index, part, IsFirst: at == 0, IsLast: at + part.Length == snapshot.Length)
            {
                Target = target,
            });
        }
    }

    /// <summary>The actor runs on the test's thread, so whatever it has sent comes before the mark.</summary>
    private byte[] SnapshotOf(IActorRef machine)
    {
        machine.Tell(new WriteSnapshot { IsWhole = true });
        TestActor.Tell("mark");
        var bytes = new List<byte>();
        for (var message = ReceiveOne(); message is SnapshotPart part; message = ReceiveOne())
        {
            bytes.AddRange(part.Bytes.Span);
            if (part.IsLast) continue;
            ExpectMsg("mark");
            machine.Tell(new ContinueSnapshot(part.Capture, IsWanted: true));
            TestActor.Tell("mark");
        }

        return [.. bytes];
    }

    private TestActorRef<StateMachineActor> Start(Machine machine, FakeStore? store) =>
        ActorOfAsTestActorRef<StateMachineActor>(
            StateMachineActor.Props(
                machine, new GroupId("rows"), TestActor, maxReplyBytes: 1000, partBytes: 1 << 20, _telemetry,
                new ChangeLog(maxBytes: 1000), new TestGuards().Integrity.Guards,
                stores: store is null ? null : new StoreSetup(store, FirstId: 1, AfterBytes: 1)),
            TestActor);

    private sealed class Machine : StoredStateMachine
    {
        public Machine(int rows)
        {
            for (var i = 0; i < rows; i++) Table.Set($"row {i}", [1, 2, (byte)i]);
        }

        public override ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public override ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;
    }
}
