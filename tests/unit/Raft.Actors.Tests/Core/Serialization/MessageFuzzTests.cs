using Google.Protobuf;
using Raft.Actors.Serialization;
using Xunit;

namespace Raft.Actors.Tests.Serialization;

/// <summary>Damaged messages and events of all types.</summary>
public sealed class MessageFuzzTests
{
    private const int MaxAllocatedBytes = 4 * 1024 * 1024;

    [Fact]
    public void The_decoder_reads_or_refuses_any_bytes_and_needs_little_memory_for_them()
    {
        var (read, failures) = (0, new Dictionary<string, string>());

        foreach (var (sample, bytes) in Fuzzer.Inputs([.. Samples.All.Select(m => RaftCodec.ToProto(m).ToByteArray())]))
        {
            var manifest = RaftCodec.Manifest(Samples.All[sample]);
            var before = GC.GetAllocatedBytesForCurrentThread();
            var thrown = Record.Exception(() => RaftCodec.Decode(bytes, manifest));
            if (thrown is null) read++;
            if (thrown is not (null or FormatException) || GC.GetAllocatedBytesForCurrentThread() - before > MaxAllocatedBytes)
                failures.TryAdd(manifest, $"{manifest} {Convert.ToHexString(bytes)}\n{thrown}");
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures.Values));
        Assert.InRange(read, Fuzzer.Count / 20, Fuzzer.Count - (Fuzzer.Count / 20));
    }
}
