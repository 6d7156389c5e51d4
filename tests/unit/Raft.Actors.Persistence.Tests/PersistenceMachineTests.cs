using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.State;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class PersistenceMachineTests
{
    private readonly PersistenceMachine _machine = new();
    private long _index;

    [Fact]
    public void A_capture_has_the_events_that_are_deleted_while_it_is_written()
    {
        for (var i = 0; i < 5; i++) Apply(Append(i));
        var (expected, captured) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        ((IStateMachine)_machine).TakeSnapshot(expected);

        using var capture = _machine.Capture();
        Apply(new Operation { DeleteEvents = new DeleteEvents { PersistenceId = "a", To = 4 } });
        for (var i = 5; capture.WriteNext(captured, bytes: 1); i++) Apply(Append(i));

        Assert.Equal(expected.WrittenSpan.ToArray(), captured.WrittenSpan.ToArray());
    }

    [Fact]
    public void A_restored_state_has_the_highest_sequence_number_of_deleted_events()
    {
        for (var i = 0; i < 3; i++) Apply(Append(i));
        Apply(new Operation { DeleteEvents = new DeleteEvents { PersistenceId = "a", To = 3 } });
        var snapshot = new ArrayBufferWriter<byte>();
        ((IStateMachine)_machine).TakeSnapshot(snapshot);

        var bytes = new ReadOnlySequence<byte>(snapshot.WrittenMemory);
        _machine.RestoreNext(ref bytes, isFirst: true, isLast: true);

        Assert.Equal(new Result { Outcome = Outcome.Conflict, Value = 3 }, Apply(Append(0)));
        Assert.Equal(Outcome.Done, Apply(Append(3)).Outcome);
    }

    [Theory]
    [InlineData(0, 1L << 33)]
    [InlineData(200_000_000_000_000, 100_000)]
    public void Events_after_a_restored_backup_come_after_the_offsets_of_lost_ones(long index, long gap)
    {
        _index = index;
        var last = Apply(Append(0)).Value;
        _index += gap;

        Assert.InRange(Apply(Append(1)).Value, last + gap, long.MaxValue);
    }

    [Fact]
    public void The_parts_of_an_abandoned_upload_expire()
    {
        Apply(new Operation { Part = new Part { Upload = "u", Number = 1, Data = ByteString.CopyFromUtf8("part") } });
        Assert.NotEqual(0, _machine.StateBytes);

        var late = Apply(new Operation { UploadedAppend = new Upload { Id = "u", Parts = 1 } }, 2 * Uploads.Lifetime);

        Assert.Equal((Outcome.PartsMissing, 0), (late.Outcome, _machine.StateBytes));
    }

    [Fact]
    public void Each_persistence_id_has_its_own_events_after_a_deletion_and_after_a_restore()
    {
        for (var i = 0; i < 5000; i++) Apply(i % 10 == 0 ? Append(i / 10) : Append(0, $"other {i}"));
        Apply(new Operation { DeleteEvents = new DeleteEvents { PersistenceId = "a", To = 200 } });
        Apply(Append(500));
        AssertEvents();

        var snapshot = new ArrayBufferWriter<byte>();
        ((IStateMachine)_machine).TakeSnapshot(snapshot);
        var bytes = new ReadOnlySequence<byte>(snapshot.WrittenMemory);
        _machine.RestoreNext(ref bytes, isFirst: true, isLast: true);

        Assert.All(["other 1", "other 4999"], id => Assert.Equal(Outcome.Conflict, Apply(Append(0, id)).Outcome));
        AssertEvents();

        void AssertEvents()
        {
            Assert.Equal(Enumerable.Range(201, 301), NumbersOf("a", 0, long.MaxValue));
            Assert.Equal(Enumerable.Range(300, 101), NumbersOf("a", 299, 400));
            Assert.All(["other 1", "other 4999"], id => Assert.Equal([1], NumbersOf(id, 0, long.MaxValue)));
        }
    }

    [Fact]
    public void Events_that_were_written_together_are_read_in_order_and_without_those_around_them()
    {
        var written = 0;
        foreach (var together in (int[])[1, 7, 8, 9, 63, 64, 65, 200])
        {
            for (var i = 0; i < together; i++) Apply(Append(written++));
            Apply(Append(0, $"after {together}"));
        }

        Assert.Equal(Enumerable.Range(1, written), NumbersOf("a", 0, long.MaxValue));
        Assert.Equal(Enumerable.Range(31, 270), NumbersOf("a", 30, 300));
    }

    [Fact]
    public void A_read_of_the_newest_event_that_has_to_wait_gets_all_that_follow()
    {
        var waiting = Wait(new Read { Last = 1 });

        for (var i = 0; i < 3; i++) Apply(Append(i));

        Assert.Equal([1, 2, 3], waiting.Run().Rows.Select(row => row.Number));
    }

    [Fact]
    public void A_waiting_read_gets_the_events_of_an_installed_snapshot()
    {
        var leader = new PersistenceMachine();
        leader.Apply(new CommandContext(new LogIndex(1)), new Command { Operations = { Append(0) } }.ToByteArray());
        var snapshot = new ArrayBufferWriter<byte>();
        ((IStateMachine)leader).TakeSnapshot(snapshot);
        var waiting = Wait(new Read());

        var bytes = new ReadOnlySequence<byte>(snapshot.WrittenMemory);
        _machine.RestoreNext(ref bytes, isFirst: true, isLast: true);

        Assert.Single(waiting.Run().Rows);
    }

    private IEnumerable<int> NumbersOf(string id, long after, long to)
    {
        var read = new Read { Selection = Selection.ByPersistenceId, Name = id, After = after, To = to, Max = long.MaxValue };
        var page = Page.Parser.ParseFrom(_machine.Query(new Request { Read = read }.ToByteArray()).Span);
        return page.Rows.Select(row => (int)row.Number);
    }

    private Waiting Wait(Read read)
    {
        var waiting = new Waiting();
        _machine.Attach(waiting);
        (read.To, read.Max, read.Waits) = (long.MaxValue, long.MaxValue, true);
        Assert.True(_machine.TryBeginQuery(new Request { Read = read }.ToByteArray(), waiting));
        return waiting;
    }

    private static Operation Append(long after, string id = "a") => new()
    {
        Append = new()
        {
            PersistenceId = id,
            After = after,
            Through = after + 1,
            Events = { new Event { SequenceNr = after + 1 } },
        },
    };

    private Result Apply(Operation operation, TimeSpan time = default)
    {
        var command = new Command { Operations = { operation } }.ToByteArray();
        var results = _machine.Apply(new CommandContext(new LogIndex(++_index), time: time), command);
        return Results.Parser.ParseFrom(results.Span).Operations[0];
    }

    /// <summary>A query, and the turns of an actor whose clock stands still.</summary>
    private sealed class Waiting : IStateMachineTurns, IPendingQuery
    {
        private readonly List<Action> _posted = [];
        private Page? _answer;

        public TimeSpan Now => default;

        public DateTimeOffset UtcNow => default;

        public Page Run()
        {
            _posted.ForEach(action => action());
            return Assert.IsType<Page>(_answer);
        }

        public void Post(Action action) => _posted.Add(action);

        public IDisposable Schedule(TimeSpan delay, Action action) => Stream.Null;

        public void Answer(ReadOnlyMemory<byte> answer) => _answer = Page.Parser.ParseFrom(answer.Span);

        public void Refuse(string why, byte[]? redirect) => Assert.Fail(why);

        public void Overload() => Assert.Fail("The query found no room.");
    }
}
