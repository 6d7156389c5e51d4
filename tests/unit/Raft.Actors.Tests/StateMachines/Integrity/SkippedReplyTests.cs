using System.Buffers;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Integrity;

public sealed class SkippedReplyTests
{
    [Fact]
    public void A_repetition_of_a_skipped_command_gets_the_same_refusal_also_from_a_snapshot()
    {
        var entry = new LogEntry(new LogIndex(1), new Term(1), EntryKind.Command, default)
        {
            Origin = new KeyedCommand(new IdempotencyKey("order 17")),
        };
        var table = new SessionTable(Explode) { Skips = skipped => skipped.Index == entry.Index };
        var refusal = new RequestRefused(
            0, "An operator had the command at index 1 skipped, so it had no effect. Don't repeat it.");
        Assert.Equal(refusal, table.Apply(entry));

        var snapshot = new ArrayBufferWriter<byte>();
        JoinedCapture.Drain(WholeSnapshot.CaptureOf(table), snapshot);
        var bytes = new ReadOnlySequence<byte>(snapshot.WrittenMemory);
        var restored = new SessionTable(Explode);
        WholeSnapshot.ReadSessions(restored, ref bytes);

        Assert.Equal(refusal, restored.Apply(entry with { Index = new LogIndex(2) }));
    }

    private static ReadOnlyMemory<byte> Explode(LogEntry entry) => throw new InvalidOperationException("It was applied.");
}
