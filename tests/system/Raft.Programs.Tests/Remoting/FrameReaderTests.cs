using System.Buffers.Binary;
using Raft.Actors.Remote.Tcp;
using Xunit;

namespace Raft.Programs.Tests.Remoting;

/// <summary>The bytes of a connection become the messages that were sent, however the network divides them.</summary>
public sealed class FrameReaderTests
{
    private const int MaxBytes = 1000;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(4096)]
    public void Messages_are_whole_whatever_the_size_of_the_parts(int part)
    {
        byte[][] sent = [[1], [2, 3, 4, 5, 6], [.. Enumerable.Repeat((byte)7, MaxBytes)], [8, 9]];
        var stream = sent.SelectMany(Frame).ToArray();
        var received = new List<byte[]>();
        var reader = new FrameReader(MaxBytes);

        foreach (var bytes in stream.Chunk(part)) reader.Read(bytes, received.Add);

        Assert.Equal(sent, received);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(MaxBytes + 1)]
    [InlineData(int.MaxValue)]
    public void A_length_that_no_message_may_have_is_an_error(int length)
    {
        var header = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(header, length);

        Assert.Throws<InvalidDataException>(() => new FrameReader(MaxBytes).Read(header, _ => { }));
    }

    private static byte[] Frame(byte[] message)
    {
        var header = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(header, message.Length);
        return [.. header, .. message];
    }
}
