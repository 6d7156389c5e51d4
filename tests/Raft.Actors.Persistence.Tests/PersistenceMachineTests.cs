using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.State;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class PersistenceMachineTests : IDisposable
{
    private readonly PersistenceMachine _machine = new("");
    private long _index;

    public void Dispose() => _machine.Dispose();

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

    [Fact]
    public void Events_after_a_restored_backup_come_after_the_offsets_of_lost_ones()
    {
        Apply(Append(0));
        _index += 1L << 33;

        Assert.InRange(Apply(Append(1)).Value, 1L << 33, long.MaxValue);
    }

    [Fact]
    public void The_parts_of_an_abandoned_upload_expire()
    {
        Apply(new Operation { Part = new Part { Upload = "u", Number = 1, Data = ByteString.CopyFromUtf8("part") } });
        Assert.NotEqual(0, _machine.StateBytes);

        var late = Apply(new Operation { UploadedAppend = new Upload { Id = "u", Parts = 1 } }, 2 * Uploads.Lifetime);

        Assert.Equal((Outcome.PartsMissing, 0), (late.Outcome, _machine.StateBytes));
    }

    private static Operation Append(long after) => new()
    {
        Append = new()
        {
            PersistenceId = "a",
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
}
