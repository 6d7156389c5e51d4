using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>The versions of the store. At version 0, its results and snapshots are those of earlier releases.</summary>
internal static class StoreVersions
{
    /// <summary>The store has leases, transactions and locks, and the version and create revision of each key.</summary>
    public const int Coordinates = 1;

    /// <summary>A put can have a time to live, and the store of a service has tokens.</summary>
    public const int ExpiresKeys = 2;

    public const int Latest = ExpiresKeys;

    private const int MaxVarintBytes = 9;

    /// <summary>
    /// Only a lone put or delete means the same to all releases. A further field could be a mark or another operation, which an
    /// earlier release would skip. A group can stay below the latest version for good, so the usual commands are not parsed.
    /// </summary>
    public static int WishOf(ReadOnlySpan<byte> command)
    {
        var (field, length) = (FirstField(command), LengthOfFirstField(command));
        var rest = command[length..];
        if (rest.IsEmpty && field < Command.TxnFieldNumber) return 0;
        var isAlone = rest.IsEmpty || (FirstField(rest) == Command.ScopeFieldNumber && LengthOfFirstField(rest) == rest.Length);
        if (isAlone && field is >= Command.TxnFieldNumber and <= Command.ProclaimFieldNumber) return Coordinates;
        if (Command.Parser.ParseOrNull(command) is not { } parsed) return 0;
        if (parsed.HasAccess || parsed.ExpiringTxn is not null || parsed.Version >= ExpiresKeys) return ExpiresKeys;
        return parsed.Version == 0 && parsed.OperationCase <= Command.OperationOneofCase.Delete ? 0 : Coordinates;
    }

    /// <summary>Two consecutive messages are read as one that has the fields of both.</summary>
    public static byte[] Mark(ReadOnlyMemory<byte> command, int version) =>
        [.. command.Span, .. new Command { Version = version }.ToByteArray()];

    /// <summary>Returns the number of a message's first field, if that is below 16.</summary>
    public static int FirstField(ReadOnlySpan<byte> message) => message.IsEmpty ? 0 : WireFormat.GetTagFieldNumber(message[0]);

    /// <summary>Returns the bytes of a command's first field with its tag; 0 if only the parser can tell.</summary>
    private static int LengthOfFirstField(ReadOnlySpan<byte> command)
    {
        var isNumber = FirstField(command) is >= Command.GrantLeaseFieldNumber and <= Command.RevokeLeaseFieldNumber;
        var type = isNumber ? WireFormat.WireType.Varint : WireFormat.WireType.LengthDelimited;
        if (command is not [< 0x80 and var tag, ..] || WireFormat.GetTagWireType(tag) != type) return 0;
        var number = 0L;
        for (var i = 1; i < command.Length && i <= MaxVarintBytes; i++)
        {
            number |= (long)(command[i] & 0x7F) << (7 * (i - 1));
            if (command[i] < 0x80) return isNumber ? i + 1 : number < command.Length - i ? i + 1 + (int)number : 0;
        }

        return 0;
    }
}
