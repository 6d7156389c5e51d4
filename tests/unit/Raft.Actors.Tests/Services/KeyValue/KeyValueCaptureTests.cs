using System.Buffers;
using CsCheck;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Xunit;

namespace Raft.Actors.Tests.StateMachines.KeyValue;

/// <summary>A capture contains the store as it was, whatever commands change while it is written.</summary>
public sealed class KeyValueCaptureTests
{
    private readonly KeyValueStore _store = new();
    private long _index;

    [Fact]
    public void Whatever_changes_meanwhile_the_capture_is_the_state_of_its_moment()
    {
        var keys = Gen.Int[0, 20].Select(i => $"k{i}");
        var writes = Gen.Select(keys, Gen.Bool).List[0, 12];
        Gen.Select(writes, writes.List[1, 12], Gen.Int[1, 60]).Seeded().Sample((before, meanwhile, partBytes) =>
        {
            var run = new KeyValueCaptureTests();
            run.Write(before);
            var expected = new ArrayBufferWriter<byte>();
            ((IStateMachine)run._store).TakeSnapshot(expected);
            var actual = new ArrayBufferWriter<byte>();
            using var capture = run._store.Capture();
            var parts = 0;
            do
            {
                run.Write(meanwhile[parts++ % meanwhile.Count]);
            }
            while (capture.WriteNext(actual, partBytes));
            return expected.WrittenSpan.SequenceEqual(actual.WrittenSpan);
        });
    }

    [Fact]
    public void A_part_has_about_as_many_bytes_as_asked_for()
    {
        for (var key = 0; key < 100; key++) Put($"k{key}", new string('x', 100));
        using var capture = _store.Capture();
        var part = new ArrayBufferWriter<byte>();

        Assert.True(capture.WriteNext(part, bytes: 1000));

        Assert.InRange(part.WrittenCount, 1000, 1300);
    }

    private void Write(IEnumerable<(string Key, bool IsPut)> writes)
    {
        foreach (var (key, isPut) in writes)
        {
            if (isPut) Put(key, $"{key} at {_index}");
            else Apply(new Command { Delete = new Delete { Key = key } });
        }
    }

    private void Put(string key, string value) =>
        Apply(new Command { Put = new Put { Key = key, Value = ByteString.CopyFromUtf8(value) } });

    private void Apply(Command command) => _store.Apply(new CommandContext(new LogIndex(++_index)), command.ToByteArray());
}
