using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>The versions of the store. At version 0, its results and snapshots are those of earlier releases.</summary>
internal static class StoreVersions
{
    /// <summary>The store has leases, transactions and locks, and the version and create revision of each key.</summary>
    public const int Coordinates = 1;

    private const byte PutTag = (Command.PutFieldNumber << 3) | (int)WireFormat.WireType.LengthDelimited;
    private const byte DeleteTag = (Command.DeleteFieldNumber << 3) | (int)WireFormat.WireType.LengthDelimited;
    private const int MaxLengthBytes = 5;

    /// <summary>
    /// Only a lone put or delete means the same to all releases. A further field could be a mark or another operation, which an
    /// earlier release would skip.
    /// </summary>
    public static VersionWish WishOf(ReadOnlySpan<byte> command) =>
        IsLoneWrite(command) || !KeyValueStore.TryParse(Command.Parser, command.ToArray(), out var parsed)
        || (parsed.Version == 0 && parsed.OperationCase <= Command.OperationOneofCase.Delete)
            ? default
            : new VersionWish(Coordinates, "Leases, transactions and locks");

    /// <summary>Two consecutive messages are read as one that has the fields of both.</summary>
    public static byte[] Mark(ReadOnlyMemory<byte> command, int version) =>
        [.. command.Span, .. new Command { Version = version }.ToByteArray()];

    /// <summary>Returns the number of a message's first field, if that is below 16.</summary>
    public static int FirstField(ReadOnlySpan<byte> message) => message.IsEmpty ? 0 : WireFormat.GetTagFieldNumber(message[0]);

    /// <summary>Spares puts and deletes the parser: their tag is followed by the length of all that remains.</summary>
    private static bool IsLoneWrite(ReadOnlySpan<byte> command)
    {
        if (command is not [PutTag or DeleteTag, ..]) return false;
        var length = 0L;
        for (var i = 1; i < command.Length && i <= MaxLengthBytes; i++)
        {
            length |= (long)(command[i] & 0x7F) << (7 * (i - 1));
            if (command[i] < 0x80) return length == command.Length - i - 1;
        }

        return false;
    }
}
