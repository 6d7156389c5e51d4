using System.Buffers;
using System.Text;
using Akka.Actor;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

/// <summary>A snapshot of many parts delays commands by one part at most.</summary>
public sealed class StateMachineActorTests : PatientTestKit
{
    private readonly Letters _letters = new();
    private readonly ChangeLog _changes = new(maxBytes: 1000);
    private readonly NodeTelemetry _telemetry;

    public StateMachineActorTests() => _telemetry = new NodeTelemetry(new GroupId("default"), new NodeId("n1"), Sys.Scheduler);

    [Fact]
    public void Commands_that_are_applied_between_the_parts_of_a_snapshot_do_not_change_it()
    {
        var machine = Start();
        machine.Tell(WriteSnapshot.Instance);
        var first = ExpectMsg<SnapshotPart>();
        Apply(machine, index: 1, "x");

        Assert.Equal("abc", Text(Whole(machine, first, LogIndex.Zero)));
        machine.Tell(WriteSnapshot.Instance);
        Assert.Equal("abcx", Text(Whole(machine, ExpectMsg<SnapshotPart>(), new LogIndex(1))));
        Assert.Equal(0, _letters.Captures);
    }

    [Fact]
    public void A_snapshot_that_the_node_does_not_want_any_more_makes_room_for_the_next_one()
    {
        var machine = Start();
        machine.Tell(WriteSnapshot.Instance);
        var unwanted = ExpectMsg<SnapshotPart>();
        machine.Tell(WriteSnapshot.Instance);
        var next = ExpectMsg<SnapshotPart>();
        machine.Tell(new ContinueSnapshot(unwanted.Capture, IsWanted: false));

        Assert.Equal("abc", Text(Whole(machine, next, LogIndex.Zero)));
        Assert.Equal(0, _letters.Captures);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(1000)]
    public void A_snapshot_is_restored_in_parts_wherever_they_are_cut(int partBytes)
    {
        var machine = Start();
        machine.Tell(WriteSnapshot.Instance);
        var bytes = Whole(machine, ExpectMsg<SnapshotPart>(), LogIndex.Zero);
        Apply(machine, index: 1, "x");

        for (var at = 0; at < bytes.Length; at += partBytes)
        {
            var isLast = at + partBytes >= bytes.Length;
            var part = bytes.AsMemory(at, Math.Min(partBytes, bytes.Length - at));
            machine.Tell(new RestorePart(new LogIndex(7), part, IsFirst: at == 0, isLast));
            if (isLast) Assert.Equal(new LogIndex(7), ExpectMsg<EntriesApplied>().LastApplied);
            else ExpectMsg<PartRestored>();
        }

        Assert.Equal("abc", _letters.Text);
    }

    [Fact]
    public void A_replica_that_has_diverged_tells_watches_that_changes_are_gone()
    {
        var machine = Start();
        var start = new ChangePosition(LogIndex.Zero);
        Apply(machine, index: 1, "x");
        Assert.NotNull(_changes.WatchPrefix("", start));

        var entry = new LogEntry(new LogIndex(2), new Term(1), EntryKind.Command, default);
        machine.Tell(new ApplyCommitted([entry], []) { HasDiverged = true });
        ExpectMsg<EntriesApplied>();

        Assert.Throws<ChangesGoneException>(() => _changes.WatchPrefix("", start));
    }

    /// <summary>Lets the state machine write a snapshot to its end.</summary>
    private byte[] Whole(IActorRef machine, SnapshotPart part, LogIndex index)
    {
        var bytes = new ArrayBufferWriter<byte>();
        bytes.Write(part.Bytes.Span);
        while (!part.IsLast)
        {
            machine.Tell(new ContinueSnapshot(part.Capture, IsWanted: true));
            part = ExpectMsg<SnapshotPart>();
            Assert.Equal(index, part.Index);
            bytes.Write(part.Bytes.Span);
        }

        return bytes.WrittenSpan.ToArray();
    }

    private static string Text(byte[] snapshot)
    {
        var bytes = new ReadOnlySequence<byte>(snapshot);
        SnapshotFormat.ReadSessions(ref bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    private void Apply(IActorRef machine, long index, string command)
    {
        var entry = new LogEntry(new LogIndex(index), new Term(1), EntryKind.Command, TextMachine.Bytes(command));
        machine.Tell(new ApplyCommitted([entry], []));
        Assert.Equal(entry.Index, ExpectMsg<EntriesApplied>().LastApplied);
    }

    private IActorRef Start() => Sys.ActorOf(Props.Create(() => new Parent(_letters, TestActor, _telemetry, _changes)));

    protected override void AfterAll()
    {
        base.AfterAll();
        _telemetry.Dispose();
    }

    /// <summary>Sends to the test what the state machine's actor tells the node.</summary>
    private sealed class Parent : UntypedActor
    {
        private readonly IActorRef _machine;
        private readonly IActorRef _test;

        public Parent(IStateMachine machine, IActorRef test, NodeTelemetry telemetry, ChangeLog changes) =>
            (_machine, _test) = (Context.ActorOf(Machine(machine, test, telemetry, changes)), test);

        private static Props Machine(IStateMachine machine, IActorRef test, NodeTelemetry telemetry, ChangeLog changes) =>
            StateMachineActor.Props(
                machine, new GroupId("letters"), test, 1000, partBytes: 1, telemetry, changes, new TestGuards().Integrity.Guards);

        protected override void OnReceive(object message) =>
            (message is WriteSnapshot or ContinueSnapshot or ApplyCommitted or RestorePart ? _machine : _test).Tell(message);
    }

    /// <summary>A state of letters, of which each part of a snapshot has one.</summary>
    private sealed class Letters : ICapturingStateMachine
    {
        private string _letters = "abc";

        public string Text => _letters;

        public int Captures { get; private set; }

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            _letters += Encoding.UTF8.GetString(command.Span);
            return default;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
        {
            if (isFirst) _letters = "";
            _letters += Encoding.UTF8.GetString(snapshot);
            snapshot = default;
        }

        public IStateCapture Capture()
        {
            Captures++;
            return new Captured(this, _letters);
        }

        private sealed class Captured(Letters machine, string letters) : IStateCapture
        {
            private int _written;

            public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
            {
                snapshot.Write([(byte)letters[_written++]]);
                return _written < letters.Length;
            }

            public void Dispose() => machine.Captures--;
        }
    }
}
