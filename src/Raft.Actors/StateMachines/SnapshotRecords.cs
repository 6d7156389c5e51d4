using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;

namespace Raft.Actors.StateMachines;

/// <summary>Consecutive messages in a snapshot, each after its length in four bytes, little-endian.</summary>
internal static class SnapshotRecords
{
    public static void Write(IBufferWriter<byte> snapshot, IMessage message)
    {
        BinaryPrimitives.WriteInt32LittleEndian(snapshot.GetSpan(sizeof(int)), message.CalculateSize());
        snapshot.Advance(sizeof(int));
        message.WriteTo(snapshot);
    }

    public static byte[] ToArray(IMessage message)
    {
        var record = new byte[sizeof(int) + message.CalculateSize()];
        BinaryPrimitives.WriteInt32LittleEndian(record, record.Length - sizeof(int));
        message.WriteTo(record.AsSpan(sizeof(int)));
        return record;
    }

    /// <summary>Reads bytes that are exactly one message, as a row of a table is.</summary>
    public static T Read<T>(MessageParser<T> parser, byte[] row)
        where T : IMessage<T> => parser.ParseFrom(row.AsSpan(sizeof(int)));

    /// <summary>Reads the first message; the bytes after it remain.</summary>
    /// <returns>False if the message is not complete; then all bytes remain.</returns>
    /// <exception cref="FormatException">The bytes are not such a message.</exception>
    public static bool TryRead<T>(
        MessageParser<T> parser, ref ReadOnlySequence<byte> snapshot, [NotNullWhen(true)] out T? message)
        where T : class, IMessage<T>
    {
        message = null;
        var reader = new SequenceReader<byte>(snapshot);
        if (!reader.TryReadLittleEndian(out int length)) return false;
        if (length < 0) throw new FormatException($"A message in a snapshot has {length} bytes.");
        if (length > reader.Remaining) return false;
        try
        {
            message = parser.ParseFrom(snapshot.Slice(sizeof(int), length));
            snapshot = snapshot.Slice(sizeof(int) + length);
            return true;
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new FormatException($"A message in a snapshot can't be read: {e.Message}", e);
        }
    }
}
